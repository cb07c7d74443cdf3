package io.cairn.etcd.kv;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.log.peer.MemberFeatures;
import io.cairn.log.peer.PeerCalls;
import io.cairn.log.peer.PeerService;
import io.cairn.log.proto.PeerRequest.CallCase;
import io.cairn.statemachine.Configuration;
import io.cairn.statemachine.Configuration.Participant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class SessionSupportTest {
    private static final Configuration MEMBERS = new Configuration(
            List.of(new Participant(1, "1", true), new Participant(2, "2", true), new Participant(3, "3", false)),
            List.of());

    private final Map<String, PeerService> peers =
            Map.of("2", new PeerService(2, () -> 0), "3", new PeerService(3, () -> 0));
    private final PeerCalls calls = new PeerCalls(
            (address, request, timeout, quick) -> peers.get(address).handle(request), 1, () -> 0, String::valueOf);

    @Test
    void shouldWaitUntilTheLastMemberIsUpgraded() {
        SessionSupport support = new SessionSupport(1, () -> MEMBERS, calls, () -> false);
        peers.get("2").serve(CallCase.FEATURES, new MemberFeatures(2, () -> MEMBERS, calls, false));
        assertFalse(support.confirm().join(), "a learner applies the log, too");
        peers.get("3").serve(CallCase.FEATURES, new MemberFeatures(3, () -> MEMBERS, calls, false));
        assertTrue(support.confirm().join());
    }

    @Test
    void shouldCallNoMemberOnceTheLogHasSessions() {
        assertTrue(new SessionSupport(1, () -> MEMBERS, calls, () -> true)
                .confirm()
                .join());
    }

    @Test
    void shouldNotWaitTwiceForASilentMember() {
        List<CompletableFuture<?>> requested = new ArrayList<>();
        PeerCalls unresponsive =
                new PeerCalls((address, request, timeout, quick) -> pending(requested), 1, () -> 0, String::valueOf);
        SessionSupport support = new SessionSupport(1, () -> MEMBERS, unresponsive, () -> false);
        assertFalse(support.confirm().isDone());
        requested.forEach(call -> call.completeExceptionally(new TimeoutException()));
        assertFalse(support.confirm().getNow(true));
    }

    private static <T> CompletableFuture<T> pending(List<CompletableFuture<?>> all) {
        CompletableFuture<T> call = new CompletableFuture<>();
        all.add(call);
        return call;
    }
}
