package io.cairn.store.logs;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.command.Command;
import io.cairn.store.command.Operation;
import io.cairn.store.command.Rights;
import io.cairn.store.model.CursorId;
import io.cairn.store.model.Outcome;
import java.util.function.Predicate;

/** Changes a named cursor. Requires permission to read its logs, and to write the key with the cursor's name. */
public sealed interface CursorWrite extends Command, Operation
        permits AcquireCursor, MoveCursor, ClaimCursor, DeleteCursor, ReserveCursor, TakeJobs, SettleJobs {
    CursorId cursor();

    @Override
    default boolean isAllowed(Rights rights) {
        return touches(rights::mayRead) && rights.mayWrite(KeyRange.single(Bytes.utf8(cursor().name())));
    }

    @Override
    default boolean touches(Predicate<KeyRange> ranges) {
        return ranges.test(cursor().logs().range());
    }

    @Override
    default Class<? extends Outcome> result() {
        return Outcome.Cursor.class;
    }
}
