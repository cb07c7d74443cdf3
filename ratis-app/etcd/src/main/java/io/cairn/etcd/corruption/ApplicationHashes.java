package io.cairn.etcd.corruption;

import io.cairn.api.admin.HashApplicationResponse;
import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.DaemonThreads;
import io.cairn.log.FailStop;
import io.cairn.log.peer.PeerCalls.PeerRefusalException;
import io.cairn.log.peer.PeerNetwork;
import io.cairn.log.peer.PeerService;
import io.cairn.log.proto.ApplicationHashRequest;
import io.cairn.log.proto.ApplicationHashResponse;
import io.cairn.log.proto.PeerRequest;
import io.cairn.log.proto.PeerRequest.CallCase;
import io.cairn.log.proto.PeerResponse;
import io.cairn.log.proto.Refusal;
import io.cairn.statemachine.Configuration.Participant;
import io.cairn.statemachine.FaultException;
import io.cairn.statemachine.store.ApplicationUsage;
import io.cairn.statemachine.store.Store;
import io.cairn.statemachine.store.View;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Collects the members' {@linkplain View#applicationHash hashes of logs, timers and the state machine's keys} after one
 * entry, and serves this peer's to the others. Writes nothing, and needs no leader. Thread-safe; never blocks.
 */
public final class ApplicationHashes implements PeerService.Call, AutoCloseable {
    /** For a member to respond, and again for it to catch up. Below the default timeout of the command line. */
    private static final Duration WAIT = Duration.ofSeconds(3);

    /** Allows for a slow disk that is busy with other work. */
    private static final long HASHED_BYTES_PER_SECOND_MIN = 5 << 20;

    private final Store store;
    private final PeerNetwork network;
    private final FailStop failStop;
    private final HeldViews held;
    private final ExecutorService thread = new ThreadPoolExecutor(
            1,
            1,
            0,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(HeldViews.HOLDS_MAX),
            DaemonThreads.named("application-hash"));

    /** Starts serving the other members' requests. */
    public ApplicationHashes(Store store, PeerNetwork network, FailStop failStop) {
        this.store = store;
        this.network = network;
        this.failStop = failStop;
        this.held = new HeldViews(store::view, Clock.SYSTEM);
        store.listenToPositions(held::published);
        network.service().serve(CallCase.APPLICATION_HASH, this);
    }

    /** Asks nobody if there is no such data, as at cluster version 1, where members may not know the call. */
    public CompletableFuture<HashApplicationResponse> collect() {
        ApplicationUsage usage = store.usage();
        if (usage.equals(ApplicationUsage.NONE)) {
            return CompletableFuture.completedFuture(HashApplicationResponse.getDefaultInstance());
        }
        Duration timeout = HeldViews.LIFETIME.plusSeconds(usage.bytes() / HASHED_BYTES_PER_SECOND_MIN);
        List<Long> members = network.configuration().get().current().stream()
                .map(Participant::id)
                .toList();
        Comparison comparison = new Comparison();
        return comparison.ask(members, 0, WAIT).thenCompose(holding -> comparison.hash(holding, timeout));
    }

    /** The two rounds of calls. */
    private final class Comparison {
        private final long id = ThreadLocalRandom.current().nextLong();
        private final Map<Long, String> errors = new ConcurrentHashMap<>();

        /** No member has released the state of the highest index that any of them holds. */
        CompletableFuture<HashApplicationResponse> hash(Map<Long, ApplicationHashResponse> holding, Duration timeout) {
            long index = holding.values().stream()
                    .mapToLong(ApplicationHashResponse::getIndex)
                    .reduce(1, Math::max);
            return ask(holding.keySet(), index, timeout).thenApply(responses -> {
                HashApplicationResponse.Builder all =
                        HashApplicationResponse.newBuilder().setIndex(index).putAllErrors(errors);
                responses.forEach((member, response) -> all.putHashes(member, response.getHash()));
                return all.build();
            });
        }

        CompletableFuture<Map<Long, ApplicationHashResponse>> ask(
                Collection<Long> members, long index, Duration timeout) {
            ApplicationHashRequest request = ApplicationHashRequest.newBuilder()
                    .setId(id)
                    .setIndex(index)
                    .build();
            Map<Long, ApplicationHashResponse> responses = new ConcurrentHashMap<>();
            CompletableFuture<?>[] calls = members.stream()
                    .map(member -> call(member, request, timeout)
                            .handle((response, failure) -> failure == null
                                    ? responses.put(member, response)
                                    : errors.put(member, reason(failure))))
                    .toArray(CompletableFuture[]::new);
            return CompletableFuture.allOf(calls).thenApply(done -> responses);
        }
    }

    private CompletableFuture<ApplicationHashResponse> call(
            long member, ApplicationHashRequest request, Duration timeout) {
        if (member == network.ownId()) {
            return CompletableFuture.completedFuture(request)
                    .thenCompose(this::respond)
                    .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS);
        }
        return network.calls()
                .call(member, PeerRequest.newBuilder().setApplicationHash(request), timeout)
                .thenApply(PeerResponse::getApplicationHash);
    }

    private static String reason(Throwable failure) {
        Throwable cause = failure.getCause() == null ? failure : failure.getCause();
        return cause instanceof PeerRefusalException
                ? String.valueOf(cause.getMessage())
                : "it does not respond on its peer port";
    }

    @Override
    public CompletableFuture<PeerResponse.Builder> handle(PeerRequest request) {
        return respond(request.getApplicationHash()).thenApply(PeerResponse.newBuilder()::setApplicationHash);
    }

    private CompletableFuture<ApplicationHashResponse> respond(ApplicationHashRequest request) {
        if (request.getIndex() == 0) {
            return CompletableFuture.completedFuture(ApplicationHashResponse.newBuilder()
                    .setIndex(held.hold(request.getId()))
                    .build());
        }
        held.choose(request.getId(), request.getIndex());
        return CompletableFuture.supplyAsync(() -> hash(request.getId()), thread);
    }

    private ApplicationHashResponse hash(long id) {
        try (View view = held.take(id, WAIT)) {
            return ApplicationHashResponse.newBuilder()
                    .setHash(view.applicationHash())
                    .build();
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new PeerRefusalException(Refusal.Reason.NOT_READY, "it is stopping");
        } catch (FaultException e) {
            failStop.stop("hashing the logs and the state machine", e);
            throw e;
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
        held.close();
    }
}
