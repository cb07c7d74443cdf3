package io.cairn.consensus.propose;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.Bytes;
import io.cairn.consensus.ClientId;
import io.cairn.consensus.Requester;
import io.cairn.consensus.UnavailableException;
import io.cairn.store.command.Envelope;
import io.cairn.store.keys.Put;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WaitingQueueTest {
    private static final long BYTES_MAX = 64L << 20;

    private final WaitingQueue queue = new WaitingQueue(BYTES_MAX);

    private static PendingCommand waiting(String key, int bytes, long deadline) {
        return waiting(Requester.LOCAL, key, bytes, deadline);
    }

    private static PendingCommand waiting(Requester requester, String key, int bytes, long deadline) {
        return new PendingCommand(
                Envelope.of(Put.of(Bytes.utf8(key), Bytes.utf8("v"))),
                requester,
                bytes,
                deadline,
                new CompletableFuture<>(),
                null);
    }

    private boolean offer(PendingCommand command) {
        queue.add(command);
        return !command.outcome().isDone();
    }

    private PendingCommand add(Requester requester, int bytes) {
        PendingCommand command = waiting(requester, "k", bytes, Long.MAX_VALUE);
        queue.add(command);
        return command;
    }

    private static Requester user(String name) {
        return Requester.of(new ClientId.User(name));
    }

    @Test
    void shouldHoldSoManyCommandsAndNoMore() {
        for (int i = 0; i < ProposalLimits.WAITING_MAX; i++) {
            assertTrue(offer(waiting("k", 1, 0)));
        }
        assertFalse(offer(waiting("k", 1, 0)));
        assertEquals(ProposalLimits.WAITING_MAX, queue.size());
        queue.takeBatch();
        assertTrue(offer(waiting("k", 1, 0)), "taking made room");
    }

    @Test
    void shouldHoldSoManyBytesAndNoMore() {
        int half = (int) (BYTES_MAX / 2);
        assertTrue(offer(waiting("k", half, 0)));
        assertTrue(offer(waiting("k", half, 0)));
        assertFalse(offer(waiting("k", 1, 0)));
        assertEquals(2, queue.size(), "what was refused takes no room");
        queue.takeBatch();
        assertTrue(offer(waiting("k", half, 0)));
    }

    @Test
    void shouldTakeABatchOfBoundedSizeInOrder() {
        for (int i = 0; i <= ProposalLimits.BATCH_COMMANDS_MAX; i++) {
            offer(waiting("k" + i, 1, 0));
        }
        List<PendingCommand> batch = queue.takeBatch();
        assertEquals(ProposalLimits.BATCH_COMMANDS_MAX, batch.size());
        assertEquals(Bytes.utf8("k0"), ((Put) batch.get(0).command().command()).key());
        assertEquals(Bytes.utf8("k1"), ((Put) batch.get(1).command().command()).key());
        assertEquals(1, queue.takeBatch().size());
        assertEquals(List.of(), queue.takeBatch());
    }

    @Test
    void shouldEndABatchBeforeItGetsTooLargeButLetOneLargeCommandThrough() {
        offer(waiting("a", ProposalLimits.COMMAND_BYTES_MAX, 0));
        offer(waiting("b", ProposalLimits.BATCH_BYTES_GOAL - 1, 0));
        offer(waiting("c", 1, 0));
        offer(waiting("d", 1, 0));
        assertEquals(1, queue.takeBatch().size());
        assertEquals(2, queue.takeBatch().size());
        List<PendingCommand> last = queue.takeBatch();
        assertEquals(Bytes.utf8("d"), ((Put) last.get(0).command().command()).key());
        assertEquals(0, queue.size());
    }

    @Test
    void shouldFailThoseThatWaitedTooLongAndKeepTheRest() {
        PendingCommand old = waiting("old", 1, 100);
        PendingCommand fresh = waiting("fresh", 1, 200);
        offer(old);
        offer(fresh);
        queue.expire(100, UnavailableException.Reason.TIMED_OUT);
        assertEquals(UnavailableException.Reason.TIMED_OUT, reason(old));
        assertFalse(fresh.outcome().isDone());
        assertEquals(List.of(fresh), queue.takeBatch());
    }

    @Test
    void shouldFailAllThatWait() {
        PendingCommand one = waiting("one", 1, 0);
        PendingCommand two = waiting("two", 1, 0);
        offer(one);
        offer(two);
        queue.failAll(UnavailableException.Reason.STOPPED);
        assertEquals(UnavailableException.Reason.STOPPED, reason(one));
        assertEquals(UnavailableException.Reason.STOPPED, reason(two));
        assertEquals(0, queue.size());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 16, 500})
    void shouldPutAQuietClientIntoTheNextBatchDuringAFloodFromSoManyClients(int flooders) {
        for (int i = 0; i < 2000; i++) {
            add(user("flooder" + i % flooders), 64 << 10);
        }
        for (int round = 0; round < 10; round++) {
            queue.takeBatch();
            PendingCommand quiet = add(user("quiet"), 256);
            assertTrue(queue.takeBatch().contains(quiet), "round " + round);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 64 << 10})
    void shouldRejectTheLongestBacklogWhenFullOfCommandsOfThisSize(int bytes) {
        PendingCommand newest = add(user("flooder"), bytes);
        for (PendingCommand next = newest; !next.outcome().isDone(); next = add(user("flooder"), bytes)) {
            newest = next;
        }
        assertNull(reason(add(user("quiet"), 1 << 20)));
        assertEquals(UnavailableException.Reason.TOO_MANY_REQUESTS, reason(newest));
        assertTrue(queue.size() <= ProposalLimits.WAITING_MAX && queue.bytes() <= BYTES_MAX);
    }

    @Test
    void shouldKeepBatchesShortOnlyWhileAQuietClientWrites() {
        int bytes = 16 << 10;
        Runnable flood = () -> {
            while (queue.bytes() < 2 * ProposalLimits.BATCH_BYTES_GOAL) {
                add(user("flooder"), bytes);
            }
        };
        flood.run();
        queue.takeBatch();
        flood.run();
        assertEquals(ProposalLimits.BATCH_BYTES_GOAL / bytes, queue.takeBatch().size());
        flood.run();
        add(user("quiet"), 256);
        queue.takeBatch();
        for (int i = 0; i < ProposalLimits.SHORT_BATCHES; i++) {
            flood.run();
            assertEquals(
                    ProposalLimits.SHORT_BATCH_BYTES_GOAL / bytes,
                    queue.takeBatch().size());
        }
        assertEquals(ProposalLimits.BATCH_BYTES_GOAL / bytes, queue.takeBatch().size());
    }

    @Test
    void shouldSendTheClustersOwnWorkFirstWhenClientsFillTheQueue() {
        for (int i = 0; i < ProposalLimits.WAITING_MAX; i++) {
            add(user("user" + i), 1);
        }
        List<PendingCommand> expiries =
                Stream.generate(() -> add(Requester.CLUSTER, 30)).limit(1000).toList();
        assertEquals(expiries, queue.takeBatch().subList(0, expiries.size()));
    }

    @Test
    void shouldBoundTheClustersOwnWorkToo() {
        for (int i = 0; i < ProposalLimits.WAITING_MAX; i++) {
            add(Requester.CLUSTER, 30);
        }
        assertEquals(UnavailableException.Reason.TOO_MANY_REQUESTS, reason(add(Requester.CLUSTER, 30)));
    }

    @Test
    void shouldNotSendWhatWasCancelled() {
        PendingCommand cancelled = add(new Requester(ClientId.LOCAL, () -> true), 1);
        PendingCommand wanted = add(Requester.LOCAL, 1);
        assertEquals(List.of(wanted), queue.takeBatch());
        assertEquals(UnavailableException.Reason.TIMED_OUT, reason(cancelled));
    }

    @Test
    void shouldFreeWhatWasCancelledWhileNothingIsSent() {
        PendingCommand cancelled = add(new Requester(ClientId.LOCAL, () -> true), 100);
        add(Requester.LOCAL, 1);
        assertEquals(0, queue.expire(1, UnavailableException.Reason.NOT_SENT), "it was not slow");
        assertEquals(UnavailableException.Reason.NOT_SENT, reason(cancelled));
        assertEquals(1, queue.bytes());
    }

    private static UnavailableException.Reason reason(PendingCommand waiting) {
        try {
            waiting.outcome().getNow(null);
            return null;
        } catch (CompletionException e) {
            return ((UnavailableException) e.getCause()).reason();
        }
    }
}
