package io.cairn.store.command;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.Bytes;
import io.cairn.store.command.Operation.Append;
import io.cairn.store.command.Operation.Put;
import io.cairn.store.command.Operation.Txn;
import io.cairn.store.model.Principal;
import java.util.List;
import org.junit.jupiter.api.Test;

class EntryTest {
    private static final long ORIGIN = 1;
    private static final long OTHER = 2;
    private static final Put PUT = Put.of(Bytes.utf8("k"), Bytes.EMPTY);
    private static final Append APPEND = new Append("log", Records.of(List.of(Bytes.EMPTY)), 0);

    private static Entry entry(Command... commands) {
        return new Entry(1, List.of(new Batch(ORIGIN, 1, 1, 1, List.of(commands))));
    }

    @Test
    void shouldAwaitAPutOnlyAtItsOrigin() {
        assertTrue(entry(PUT).isAwaitedAt(ORIGIN, true));
        assertFalse(entry(PUT).isAwaitedAt(OTHER, true));
    }

    @Test
    void shouldAwaitAnAppendEverywhereHoweverItIsWrapped() {
        Command once = new Command.SessionWrite(
                new Command.RequestId(1, 1, 1), new Txn(List.of(), List.of(APPEND), List.of()));

        assertTrue(entry(PUT, APPEND).isAwaitedAt(OTHER, true));
        assertTrue(
                entry(new Command.UserCommand(new Principal("alice", 1), once)).isAwaitedAt(OTHER, true));
    }

    @Test
    void shouldAwaitAnAppendOnlyAtItsOriginIfNobodyReads() {
        assertTrue(entry(APPEND).isAwaitedAt(ORIGIN, false));
        assertFalse(entry(APPEND).isAwaitedAt(OTHER, false));
    }
}
