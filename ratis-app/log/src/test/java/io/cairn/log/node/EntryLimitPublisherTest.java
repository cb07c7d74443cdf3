package io.cairn.log.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.log.Requester;
import io.cairn.log.peer.MemberFeatures;
import io.cairn.log.peer.PeerCalls;
import io.cairn.log.peer.PeerService;
import io.cairn.log.proto.FeaturesResponse;
import io.cairn.log.proto.PeerRequest.CallCase;
import io.cairn.log.proto.PeerResponse;
import io.cairn.statemachine.Configuration;
import io.cairn.statemachine.Configuration.Participant;
import io.cairn.statemachine.command.Command;
import io.cairn.statemachine.command.Command.PublishEntryLimit;
import io.cairn.statemachine.command.Outcome;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class EntryLimitPublisherTest {
    private static final Configuration MEMBERS =
            new Configuration(List.of(new Participant(1, "1", true), new Participant(2, "2", false)), List.of());

    private final PeerService other = new PeerService(2, () -> 0);
    private final PeerCalls calls =
            new PeerCalls((address, request, timeout, quick) -> other.handle(request), 1, () -> 0, String::valueOf);
    private final Map<Long, Long> limits = new HashMap<>();
    private final EntryLimitPublisher publisher = new EntryLimitPublisher(
            new PublishEntryLimit(1, 100),
            () -> limits,
            new MemberFeatures(1, () -> MEMBERS, calls, false),
            this::apply);

    private CompletableFuture<Outcome> apply(Command command, Requester requester) {
        PublishEntryLimit limit = (PublishEntryLimit) command;
        limits.put(limit.member(), limit.bytes());
        return CompletableFuture.completedFuture(new Outcome.Published(1));
    }

    @Test
    void shouldWaitUntilTheLastMemberIsUpgraded() throws InterruptedException {
        assertFalse(publisher.tryPublish(), "it does not respond");
        other.serve(
                CallCase.FEATURES,
                request -> CompletableFuture.completedFuture(PeerResponse.newBuilder()
                        .setFeatures(FeaturesResponse.newBuilder().setSessions(true))));
        assertFalse(publisher.tryPublish(), "it runs the previous build");
        assertEquals(Map.of(), limits);

        other.serve(CallCase.FEATURES, new MemberFeatures(2, () -> MEMBERS, calls, false));

        assertTrue(publisher.tryPublish());
    }

    @Test
    void shouldReplaceItsEarlierLimitWhileAMemberIsDown() throws InterruptedException {
        limits.put(1L, 500L);

        assertTrue(publisher.tryPublish());
        assertEquals(Map.of(1L, 100L), limits);
    }
}
