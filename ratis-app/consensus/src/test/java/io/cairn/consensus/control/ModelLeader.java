package io.cairn.consensus.control;

import io.cairn.consensus.raft.RefusedException;
import io.cairn.consensus.raft.ReplicationState;
import io.cairn.consensus.ratis.rpc.SimulatedLag;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Models the replication of one term. Each follower has one request in flight, and the real measure of its lag. */
final class ModelLeader {
    private static final Duration HEARTBEAT_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration APPEND_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration RETRY_AFTER = Duration.ofMillis(100);
    private static final int REQUEST_BYTES_GOAL = 4 << 20;

    final int firstIndex;
    private final ModelPeer peer;
    private final Host host;
    private final long term;
    private final Map<Long, Follower> followers = new TreeMap<>();

    /** The successor during a transfer, in which no entries are accepted; otherwise 0. */
    private long successor;

    ModelLeader(ModelPeer peer) {
        this.peer = peer;
        this.host = peer.host;
        this.term = host.term;
        this.firstIndex = host.log.size() + 1;
    }

    boolean acceptsEntries() {
        return successor == 0 && peer.leadsReady();
    }

    void append(Host.LogEntry entry) {
        peer.append(entry);
        followers.keySet().retainAll(peer.configuration().memberIds());
        for (long id : peer.configuration().memberIds()) {
            if (id != host.id) {
                followers.computeIfAbsent(id, Follower::new).replicate();
            }
        }
        peer.work();
    }

    void updateCommit() {
        for (int index = host.flushed; index > peer.commit && index >= firstIndex; index--) {
            long required = index;
            Set<Long> stored = peer.configuration().voterIds().stream()
                    .filter(id -> match(id) >= required)
                    .collect(Collectors.toSet());
            if (peer.configuration().isMajority(stored)) {
                host.log.subList(peer.commit, index).stream()
                        .map(Host.LogEntry::configuration)
                        .filter(Objects::nonNull)
                        .forEach(peer.cluster::committed);
                peer.commit = index;
                peer.work();
                followers.values().forEach(Follower::heartbeat);
            }
        }
    }

    void transfer(long target, Duration timeout, CompletableFuture<Void> done) {
        successor = target;
        awaitSuccessor(done);
        peer.process.schedule(timeout, () -> {
            successor = 0;
            done.completeExceptionally(new RefusedException(RefusedException.Reason.TOO_BUSY));
        });
    }

    private void awaitSuccessor(CompletableFuture<Void> done) {
        if (done.isDone() || !equals(peer.leading)) {
            return;
        }
        if (match(successor) < host.log.size()) {
            peer.process.schedule(Duration.ofMillis(10), () -> awaitSuccessor(done));
            return;
        }
        peer.cluster
                .call(peer, successor, 0, HEARTBEAT_TIMEOUT, callee -> {
                    if (callee.term() == term) {
                        callee.elect();
                    }
                    return CompletableFuture.completedFuture(true);
                })
                .thenRun(() -> done.complete(null));
    }

    long match(long id) {
        Follower follower = followers.get(id);
        return id == host.id ? host.flushed : follower == null ? 0 : follower.match;
    }

    long silentMillis(long id) {
        return followers.containsKey(id) ? followers.get(id).lag.silentMillis() : Long.MAX_VALUE;
    }

    ReplicationState state(long id) {
        Follower follower = followers.get(id);
        if (follower == null) {
            return id == host.id ? ReplicationState.IN_SYNC : ReplicationState.UNKNOWN;
        }
        if (!follower.reachable) {
            return ReplicationState.UNREACHABLE;
        }
        return peer.cluster.hosts.get(id).cutOff ? ReplicationState.NEEDS_SNAPSHOT : follower.lag.state(follower.match);
    }

    private final class Follower {
        private final long id;
        private final SimulatedLag lag =
                new SimulatedLag(peer.cluster.time, ModelCluster.LIMITS.electionTimeout(), host.log.size());
        private int match;
        private int previous = firstIndex - 1;
        private boolean reachable = true;

        /** Identifies the request in flight; null if there is none. */
        private Object inFlight;

        Follower(long id) {
            this.id = id;
            peer.process.execute(this::tick);
        }

        private boolean isRunning() {
            return ModelLeader.this.equals(peer.leading) && equals(followers.get(id));
        }

        private boolean maySend() {
            return isRunning() && (peer.permit == null || peer.permit.covers(term, peer.cluster.time.nanoTime()));
        }

        private void tick() {
            if (isRunning()) {
                peer.process.schedule(reachable && maySend() ? Duration.ofMillis(500) : RETRY_AFTER, this::tick);
                lag.sample(host.flushed, match);
                heartbeat();
            }
        }

        private void heartbeat() {
            if (maySend()) {
                send(Math.max(1, match), List.of(), 0, HEARTBEAT_TIMEOUT).whenComplete((reply, failure) -> {
                    reachable = failure == null;
                    // As in the real replicator, a failed heartbeat resets the connections.
                    inFlight = reachable ? inFlight : null;
                    replicate();
                });
            }
        }

        private void replicate() {
            if (inFlight != null
                    || !reachable
                    || previous == host.log.size()
                    || !maySend()
                    || peer.cluster.hosts.get(id).cutOff) {
                return;
            }
            int end = previous;
            int bytes = 0;
            while (end < host.log.size() && bytes < REQUEST_BYTES_GOAL) {
                bytes += host.log.get(end++).bytes();
            }
            Object request = new Object();
            inFlight = request;
            send(previous, List.copyOf(host.log.subList(previous, end)), bytes, APPEND_TIMEOUT)
                    .whenComplete((reply, failure) -> {
                        if (request.equals(inFlight) && isRunning()) {
                            inFlight = null;
                            if (failure == null) {
                                replied(reply);
                            }
                        }
                    });
        }

        private void replied(ModelRaft.Reply reply) {
            previous = reply.match() < 0 ? Math.max(1, previous / 2) : reply.match();
            match = Math.max(match, reply.match());
            updateCommit();
            replicate();
        }

        private CompletableFuture<ModelRaft.Reply> send(
                int after, List<Host.LogEntry> entries, int bytes, Duration timeout) {
            long afterTerm = host.log.get(after - 1).term();
            int commit = peer.commit;
            return peer.cluster
                    .call(
                            peer,
                            id,
                            bytes,
                            timeout,
                            callee -> callee.receive(host.id, term, after, afterTerm, entries, commit))
                    .thenApply(reply -> {
                        lag.responded();
                        peer.observeTerm(reply.term());
                        return reply;
                    });
        }
    }
}
