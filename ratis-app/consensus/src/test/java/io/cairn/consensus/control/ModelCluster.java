package io.cairn.consensus.control;

import io.cairn.common.concurrent.Scheduler;
import io.cairn.common.concurrent.SimulatedTime;
import io.cairn.consensus.health.HealthLimits;
import io.cairn.store.cluster.ClusterMetadata;
import io.cairn.store.cluster.DedupTable;
import io.cairn.store.cluster.PublishMember;
import io.cairn.store.command.Command;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.model.Outcome;
import io.cairn.store.state.StoreMetadata;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Future;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/** Peers that run the real control loop on a model of Raft, on one thread and in simulated time. */
final class ModelCluster {
    static final HealthLimits LIMITS = new HealthLimits(Duration.ofSeconds(1));

    /** Shared, because filling in a stack trace for each call would take most of a run's time. */
    @SuppressWarnings("StaticAssignmentOfThrowable")
    private static final CompletionException FAILED =
            new CompletionException(new SocketTimeoutException("no response"));

    /** @param applied completes when the origin has applied the command */
    record Proposal(Command command, CompletableFuture<Outcome> applied, long origin) {}

    final SimulatedTime time = new SimulatedTime();
    final Scheduler world = time.newScheduler();
    final Random random;
    final Map<Long, Host> hosts = new TreeMap<>();
    final Configuration initialMembers;
    final List<Proposal> proposals = new ArrayList<>();
    final Clients clients = new Clients(this);

    /** What has happened to the leadership and the voters, and the responses to the operator. */
    final List<String> events = new ArrayList<>();

    private final long startNanos = time.nanoTime();
    private String voters;

    /** Starts a cluster that n1 leads. The learners follow the voters in the numbering. */
    ModelCluster(long seed, int voterCount, int learnerCount) {
        random = new Random(seed);
        Configuration members = new Configuration(
                LongStream.rangeClosed(1, voterCount + learnerCount)
                        .mapToObj(id -> new Participant(id, Long.toString(id), id <= voterCount))
                        .toList(),
                List.of());
        initialMembers = members;
        ClusterMetadata metadata = ClusterMetadata.NONE.with(members);
        for (long id : members.memberIds()) {
            metadata = new PublishMember(id, "n" + id, List.of("http://h:" + id), List.of()).change(metadata);
        }
        for (long id : members.memberIds()) {
            Host host = new Host(id);

            host.state = StoreMetadata.EMPTY.with(metadata, DedupTable.NONE);
            hosts.put(id, host);
            start(host);
        }
        voters = names(members.voterIds());
        hosts.get(1L).peer.elections.campaign();
        time.advance(Duration.ofMillis(4000 + random.nextInt(1000)));
        events.clear();
    }

    long nanos() {
        return time.nanoTime() - startNanos;
    }

    void start(Host host) {
        host.peer = new ModelPeer(host, this);
        host.peer.start();
    }

    void stop(Host host) {
        if (host.peer != null) {
            host.peer.stop();
            host.peer = null;
        }
    }

    /** Returns the leader of the highest term, if any. */
    Optional<ModelPeer> leader() {
        return hosts.values().stream()
                .map(host -> host.peer)
                .filter(peer -> peer != null && peer.leads())
                .max(Comparator.comparingLong(ModelPeer::term));
    }

    /** Records that a leader has committed a configuration. The peers that it leaves out exit. */
    void committed(Configuration members) {
        String now = names(members.voterIds());
        if (!now.equals(voters)) {
            events.add("the voters are " + now);
            voters = now;
        }
        hosts.values().stream().filter(host -> !members.includes(host.id)).forEach(this::stop);
    }

    static String names(List<Long> ids) {
        return ids.stream().sorted().map(id -> "n" + id).collect(Collectors.joining(" "));
    }

    /** Calls another peer. The response arrives on the given thread of the caller. */
    <R> CompletableFuture<R> call(
            Host caller,
            Scheduler thread,
            long to,
            int bytes,
            boolean ordered,
            Duration timeout,
            Function<ModelPeer, CompletableFuture<R>> handler) {
        Host callee = hosts.get(to);
        CompletableFuture<R> result = new CompletableFuture<>();
        Future<?> timer = thread.schedule(timeout, () -> result.completeExceptionally(FAILED));
        BiConsumer<R, Throwable> respond =
                (response, failure) -> thread.schedule(callee.transmit(caller, 0, nanos()), () -> {
                    timer.cancel(false);
                    if (failure == null) {
                        result.complete(response);
                    } else {
                        result.completeExceptionally(FAILED);
                    }
                });
        Duration there = callee.firewalled
                ? null
                : ordered ? caller.transmitInOrder(callee, bytes, nanos()) : caller.transmit(callee, bytes, nanos());
        if (there != null) {
            world.schedule(there, () -> {
                if (callee.peer == null) {
                    respond.accept(null, FAILED);
                } else {
                    handler.apply(callee.peer).whenComplete(respond);
                }
            });
        }
        return result;
    }
}
