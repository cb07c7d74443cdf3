package io.cairn.consensus.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.consensus.Requester;
import io.cairn.store.cluster.PublishEntryLimit;
import io.cairn.store.command.Command;
import io.cairn.store.model.Outcome;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class EntryLimitPublisherTest {
    private final Map<Long, Long> limits = new HashMap<>();
    private final EntryLimitPublisher publisher = new EntryLimitPublisher(
            new PublishEntryLimit(1, 100), () -> limits, (sent, requester) -> apply(sent.command(), requester));

    private CompletableFuture<Outcome> apply(Command command, Requester requester) {
        PublishEntryLimit limit = (PublishEntryLimit) command;
        limits.put(limit.member(), limit.bytes());
        return CompletableFuture.completedFuture(new Outcome.Published(1));
    }

    @Test
    void shouldReplaceItsEarlierLimit() throws InterruptedException {
        limits.put(1L, 500L);

        assertTrue(publisher.tryPublish());
        assertEquals(Map.of(1L, 100L), limits);
    }
}
