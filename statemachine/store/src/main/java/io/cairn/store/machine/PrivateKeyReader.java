package io.cairn.store.machine;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.statemachine.Keys;
import io.cairn.store.row.RowTable;
import io.cairn.store.row.UserDataRows;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/** Reads the keys that only the state machine can reach. */
record PrivateKeyReader(RowTable table) implements Keys {
    @Override
    public @Nullable Bytes get(Bytes key) {
        byte[] row = table.row(UserDataRows.MACHINE_KEY.key(key));
        return row == null ? null : Bytes.unsafeWrap(row);
    }

    @Override
    public void scan(KeyRange range, BiPredicate<Bytes, Bytes> visitor) {
        table.scan(UserDataRows.MACHINE_KEY.range(range), ofRows(visitor));
    }

    @Override
    public void scanBackward(KeyRange range, BiPredicate<Bytes, Bytes> visitor) {
        table.scanBackward(UserDataRows.MACHINE_KEY.range(range), ofRows(visitor));
    }

    private static BiPredicate<Bytes, byte[]> ofRows(BiPredicate<Bytes, Bytes> visitor) {
        return (key, row) -> visitor.test(UserDataRows.name(key), Bytes.unsafeWrap(row));
    }
}
