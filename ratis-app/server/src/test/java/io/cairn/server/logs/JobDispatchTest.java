package io.cairn.server.logs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.concurrent.SimulatedTime;
import io.cairn.store.model.CursorId;
import io.cairn.store.model.LogSelector;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class JobDispatchTest {
    private static final CursorId MAILS = new CursorId(LogSelector.prefix("mail/"), "senders");
    private static final CursorId AUDIT = new CursorId(LogSelector.log("mail/1"), "audit");

    private final SimulatedTime time = new SimulatedTime();
    private final JobDispatch dispatch = new JobDispatch(time);

    @Test
    void shouldLeaveAJobToOneWorkerUntilThatSeemsDead() {
        assertTrue(dispatch.promiseNew(MAILS, 5));
        assertTrue(dispatch.promiseReturned(MAILS, 1));

        assertFalse(dispatch.promiseNew(MAILS, 5));
        assertFalse(dispatch.promiseReturned(MAILS, 1));
        assertTrue(dispatch.promiseNew(MAILS, 6));
        assertTrue(dispatch.promiseNew(AUDIT, 5));

        time.advance(Duration.ofMillis(250));
        assertTrue(dispatch.promiseNew(MAILS, 5));
        assertTrue(dispatch.promiseReturned(MAILS, 1));
    }

    @Test
    void shouldHandAnAppendToTheLongestWaitingTakeOfEachQueue() {
        List<CompletableFuture<Void>> turns =
                Stream.generate(CompletableFuture<Void>::new).limit(4).toList();
        turns.subList(0, 3).forEach(turn -> dispatch.delay(MAILS, turn));
        dispatch.delay(AUDIT, turns.getLast());
        turns.getFirst().complete(null);

        dispatch.proposed("other");
        dispatch.proposed("mail/1");

        assertEquals(
                List.of(true, true, false, true),
                turns.stream().map(CompletableFuture::isDone).toList());
    }
}
