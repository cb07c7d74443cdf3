package io.cairn.store.batch;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.Bytes;
import io.cairn.store.command.Batch;
import io.cairn.store.command.Command;
import io.cairn.store.command.Envelope;
import io.cairn.store.command.RequestId;
import io.cairn.store.keys.Put;
import io.cairn.store.keys.Txn;
import io.cairn.store.logs.Append;
import io.cairn.store.model.Principal;
import io.cairn.store.model.Records;
import java.util.List;
import org.junit.jupiter.api.Test;

class EntryTest {
    private static final long ORIGIN = 1;
    private static final long OTHER = 2;
    private static final Put PUT = Put.of(Bytes.utf8("k"), Bytes.EMPTY);
    private static final Append APPEND = new Append("log", Records.of(List.of(Bytes.EMPTY)), 0);

    private static Entry entry(Command... commands) {
        return new Entry(
                1,
                List.of(new Batch(
                        ORIGIN,
                        1,
                        1,
                        1,
                        List.of(commands).stream().map(Envelope::of).toList())));
    }

    @Test
    void shouldAwaitAPutOnlyAtItsOrigin() {
        assertTrue(entry(PUT).isAwaitedAt(ORIGIN, true));
        assertFalse(entry(PUT).isAwaitedAt(OTHER, true));
    }

    @Test
    void shouldAwaitAnAppendEverywhereHoweverItIsWrapped() {
        Envelope once =
                Envelope.of(new Txn(List.of(), List.of(APPEND), List.of())).with(new RequestId(1, 1, 1));

        assertTrue(entry(PUT, APPEND).isAwaitedAt(OTHER, true));
        assertTrue(new Entry(1, List.of(new Batch(ORIGIN, 1, 1, 1, List.of(once.with(new Principal("alice", 1))))))
                .isAwaitedAt(OTHER, true));
    }

    @Test
    void shouldAwaitAnAppendOnlyAtItsOriginIfNobodyReads() {
        assertTrue(entry(APPEND).isAwaitedAt(ORIGIN, false));
        assertFalse(entry(APPEND).isAwaitedAt(OTHER, false));
    }
}
