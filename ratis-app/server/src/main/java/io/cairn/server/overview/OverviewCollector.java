package io.cairn.server.overview;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.JsonFormat;
import io.cairn.api.admin.ClusterOverview;
import io.cairn.api.admin.MemberOverview;
import io.cairn.api.admin.PeerOverview;
import io.cairn.common.concurrent.DaemonThreads;
import io.cairn.consensus.UnavailableException;
import io.cairn.consensus.peer.PeerCalls.PeerRefusalException;
import io.cairn.consensus.peer.PeerNetwork;
import io.cairn.protocol.OverviewRequest;
import io.cairn.protocol.PeerRequest;
import io.cairn.protocol.PeerRequest.CallCase;
import io.cairn.protocol.PeerResponse;
import io.cairn.protocol.Refusal;
import io.cairn.server.rpc.Reads;
import io.cairn.store.View;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.model.Member;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Collects every member's overview, and serves this peer's to the others. A member that times out is reported as
 * silent. Thread-safe; never blocks the caller.
 */
public final class OverviewCollector implements Supplier<CompletableFuture<String>>, AutoCloseable {
    /**
     * The timeout for a member's overview. It matters only in a network partition, because a live peer responds in
     * milliseconds and a call to a dead peer fails immediately.
     */
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(1);

    /**
     * The queue size. Each other member sends at most one request per second, so the queue fills only when the disk
     * hangs.
     */
    private static final int WAITING_MAX = 16;

    private static final long IDLE_SECONDS = 10;

    private static final JsonFormat.Printer PRINTER = JsonFormat.printer()
            .preservingProtoFieldNames()
            .alwaysPrintFieldsWithNoPresence()
            .omittingInsignificantWhitespace();

    private final PeerNetwork network;
    private final Supplier<PeerOverview> own;
    private final Reads reads;

    /** A dedicated thread, because reading the status accesses the disk. It exits when idle. */
    private final ThreadPoolExecutor worker = new ThreadPoolExecutor(
            1,
            1,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(WAITING_MAX),
            DaemonThreads.named("cairn-overview"));

    /** Starts serving the other members' requests. */
    public OverviewCollector(PeerNetwork network, Supplier<PeerOverview> own, Reads reads) {
        this.network = network;
        this.own = own;
        this.reads = reads;
        worker.allowCoreThreadTimeOut(true);
        network.service()
                .serve(
                        CallCase.OVERVIEW,
                        request -> later(() ->
                                PeerResponse.newBuilder().setOverview(own.get().toByteString())));
    }

    private <T> CompletableFuture<T> later(Supplier<T> task) {
        try {
            return CompletableFuture.supplyAsync(task, worker);
        } catch (RejectedExecutionException busy) {
            return CompletableFuture.failedFuture(
                    new PeerRefusalException(Refusal.Reason.TOO_BUSY, "too many overview requests"));
        }
    }

    /**
     * Returns a {@link ClusterOverview} as JSON. Every call queries all members, so callers should share the result.
     */
    @Override
    public CompletableFuture<String> get() {
        return later(this::collect).thenCompose(response -> response);
    }

    private CompletableFuture<String> collect() {
        ClusterOverview.Builder cluster = ClusterOverview.newBuilder().setAskedId(network.ownId());
        Map<Long, String> names = Map.of();
        try (View view = reads.local()) {
            names = view.members().stream().collect(Collectors.toMap(Member::id, Member::name));
            view.alarms().stream().map(alarm -> alarm.type().name()).distinct().forEach(cluster::addAlarms);
        } catch (UnavailableException noState) {
            // Without a state, show the members by ID and omit the alarms.
        }
        List<CompletableFuture<MemberOverview>> overviews = new ArrayList<>();
        for (Participant member : members()) {
            overviews.add(overviewOf(
                    member.id(),
                    MemberOverview.newBuilder()
                            .setId(member.id())
                            .setName(names.getOrDefault(member.id(), ""))
                            .setVoter(member.voter())));
        }
        return CompletableFuture.allOf(overviews.toArray(CompletableFuture[]::new))
                .thenApplyAsync(
                        done -> json(cluster.addAllMembers(
                                overviews.stream().map(CompletableFuture::join).toList())),
                        worker);
    }

    /** Returns the members. The list always includes this peer, even before it belongs to a cluster. */
    private List<Participant> members() {
        List<Participant> members =
                new ArrayList<>(network.configuration().get().current());
        if (members.stream().noneMatch(member -> member.id() == network.ownId())) {
            members.add(new Participant(network.ownId(), "", false));
        }
        return members;
    }

    private CompletableFuture<MemberOverview> overviewOf(long id, MemberOverview.Builder member) {
        if (id == network.ownId()) {
            return CompletableFuture.completedFuture(withOverview(member, own.get()));
        }
        return request(network, id)
                .handle((overview, failure) -> failure == null
                        ? withOverview(member, overview)
                        : member.setSilence(reason(failure)).build());
    }

    /** Requests a member's overview through its peer port. */
    static CompletableFuture<PeerOverview> request(PeerNetwork network, long member) {
        PeerRequest.Builder request = PeerRequest.newBuilder().setOverview(OverviewRequest.getDefaultInstance());
        return network.calls()
                .call(member, request, REQUEST_TIMEOUT)
                .thenApply(response -> decode(response.getOverview()));
    }

    private static MemberOverview withOverview(MemberOverview.Builder member, PeerOverview overview) {
        return member.setName(overview.getStatus().getName())
                .setOverview(overview)
                .build();
    }

    private static String reason(Throwable failure) {
        Throwable cause = failure.getCause() == null ? failure : failure.getCause();
        return cause instanceof PeerRefusalException
                ? "is reachable, but reports no status: it is starting, busy, or older than this peer"
                : "does not respond";
    }

    private static String json(ClusterOverview.Builder cluster) {
        try {
            return PRINTER.print(cluster) + "\n";
        } catch (InvalidProtocolBufferException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    private static PeerOverview decode(ByteString encoded) {
        try {
            return PeerOverview.parseFrom(encoded);
        } catch (InvalidProtocolBufferException e) {
            return PeerOverview.getDefaultInstance();
        }
    }

    @Override
    public void close() {
        worker.shutdownNow();
    }
}
