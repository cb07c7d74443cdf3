package io.cairn.etcd.kv;

import io.cairn.log.peer.PeerCalls;
import io.cairn.log.proto.FeaturesRequest;
import io.cairn.log.proto.PeerRequest;
import io.cairn.statemachine.Configuration;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Keeps client sessions out of the log during a rolling upgrade: a peer of an older build would stop at the first one. Safe for any
 * thread.
 */
public final class SessionSupport {
    /** Enough for a new connection, and leaves a client most of its 7 s for the write. */
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(2);

    private final long ownId;
    private final Supplier<Configuration> members;
    private final PeerCalls calls;
    private final BooleanSupplier used;
    private final Set<Long> silent = ConcurrentHashMap.newKeySet();
    private volatile boolean knownUsed;

    /** @param used whether the log has had a session already */
    public SessionSupport(long ownId, Supplier<Configuration> members, PeerCalls calls, BooleanSupplier used) {
        this.ownId = ownId;
        this.members = members;
        this.calls = calls;
        this.used = used;
    }

    /** Whether a session may be opened. Before the first one, a member that does not respond counts as old. */
    public CompletableFuture<Boolean> confirm() {
        CompletableFuture<Boolean> yes = CompletableFuture.completedFuture(true);
        if (knownUsed) {
            return yes;
        }
        if (used.getAsBoolean()) {
            knownUsed = true;
            return yes;
        }
        Configuration now = members.get();
        return Stream.concat(now.current().stream(), now.previous().stream())
                .map(Configuration.Participant::id)
                .filter(id -> id != ownId)
                .map(this::supports)
                .reduce(yes, (one, other) -> one.thenCombine(other, Boolean::logicalAnd));
    }

    /** Waits only once for an unresponsive member, or clients with short deadlines could not write until it is back. */
    private CompletableFuture<Boolean> supports(long peer) {
        boolean wasSilent = silent.contains(peer);
        PeerRequest.Builder request = PeerRequest.newBuilder().setFeatures(FeaturesRequest.getDefaultInstance());
        CompletableFuture<Boolean> supported = calls.call(peer, request, REQUEST_TIMEOUT)
                .handle((response, failure) -> {
                    if (failure != null) {
                        silent.add(peer);
                        return false;
                    }
                    silent.remove(peer);
                    return response.getFeatures().getSessions();
                });
        return wasSilent ? CompletableFuture.completedFuture(supported.getNow(false)) : supported;
    }
}
