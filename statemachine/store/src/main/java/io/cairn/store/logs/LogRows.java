package io.cairn.store.logs;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.entry.EntryBudget;
import io.cairn.store.row.TableOverlay;
import io.cairn.store.row.UserDataRows;
import io.cairn.store.timer.Timers;
import java.nio.ByteBuffer;
import java.util.function.LongConsumer;

/** Writes the rows of logs within an entry's memory budget. */
record LogRows(TableOverlay table, LongConsumer budget) {
    void put(Bytes key, byte[] row) {
        budget.accept(EntryBudget.changeOf(key) + row.length);
        table.put(key, row);
    }

    void delete(Bytes key) {
        budget.accept(EntryBudget.changeOf(key));
        table.delete(key);
    }

    /** Returns a log's head with the retention that applies to it. */
    LogHead head(String name) {
        return PrefixRetention.resolve(table, LogHead.load(table, name));
    }

    LogHead save(LogHead log) {
        put(LogHead.key(log.name()), log.encode());
        return log;
    }

    Timers timers(UserDataRows kind) {
        return new Timers(table, kind, budget);
    }

    /** Returns the number at the end of a row's key. */
    static long suffix(Bytes key) {
        return ByteBuffer.wrap(key.unsafeArray()).getLong(key.length() - Long.BYTES);
    }

    /**
     * Returns the range of the rows whose number is above the given number, for a kind of row that is keyed by a
     * number.
     */
    static KeyRange after(UserDataRows kind, long number) {
        return kind.range(new KeyRange(UserDataRows.sortable(number + 1), null));
    }
}
