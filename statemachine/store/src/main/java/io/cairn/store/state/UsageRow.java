package io.cairn.store.state;

import io.cairn.common.Bytes;
import io.cairn.store.logs.LogView;
import io.cairn.store.machine.MachineRows;
import io.cairn.store.model.ByteReader;
import io.cairn.store.model.ByteWriter;
import io.cairn.store.model.UserDataUsage;
import io.cairn.store.row.RowTable;
import io.cairn.store.row.RowUsage;
import io.cairn.store.row.TableOverlay;
import io.cairn.store.row.UserDataRows;
import io.cairn.store.sessions.IdempotencyKeys;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The row that holds the {@link UserDataUsage}, as six or eight varints. */
public final class UsageRow {
    private static final Bytes KEY = UserDataRows.USAGE.key();

    /** The kinds of rows that are counted. The other kinds are bounded in size, or a counted row accounts for them. */
    private static final Map<UserDataRows, RowUsage> COUNTED = new EnumMap<>(UserDataRows.class);

    static {
        List.of(LogView.USAGE, MachineRows.USAGE, IdempotencyKeys.USAGE).forEach(COUNTED::putAll);
    }

    private UsageRow() {}

    public static UserDataUsage read(RowTable table) {
        byte[] row = table.row(KEY);
        return row == null ? UserDataUsage.NONE : ByteReader.parseRow(row, UsageRow::decode);
    }

    private static UserDataUsage decode(ByteReader in) {
        return new UserDataUsage(
                in.readVarint(),
                in.readVarint(),
                in.readVarint(),
                in.readVarint(),
                in.readVarint(),
                in.readVarint(),
                in.remaining() > 0 ? in.readVarint() : 0,
                in.remaining() > 0 ? in.readVarint() : 0);
    }

    private static byte[] encode(UserDataUsage usage) {
        ByteWriter out = new ByteWriter()
                .writeVarint(usage.logs())
                .writeVarint(usage.records())
                .writeVarint(usage.recordBytes());
        out.writeVarint(usage.machineKeys()).writeVarint(usage.timers()).writeVarint(usage.machineBytes());
        // The two optional fields are 0 before cluster version 7, so Cairn 1.0 can read the row until then.
        if (usage.failedTimers() != 0 || usage.idempotencyBytes() != 0) {
            out.writeVarint(usage.failedTimers()).writeVarint(usage.idempotencyBytes());
        }
        return out.toArray();
    }

    /** Updates the row at the end of an entry. Costs a lookup for each changed row that counts. */
    public static void update(TableOverlay entry, RowTable stored) {
        UserDataUsage change = UserDataUsage.NONE;
        for (Map.Entry<Bytes, Optional<byte[]>> row : entry.changes().entrySet()) {
            Bytes key = row.getKey();
            RowUsage usage = COUNTED.get(UserDataRows.of(key));
            if (usage != null) {
                change = change.plus(1, of(usage, key, row.getValue().orElse(null)))
                        .plus(-1, of(usage, key, stored.row(key)));
            }
        }
        if (!change.equals(UserDataUsage.NONE)) {
            entry.put(KEY, encode(read(stored).plus(1, change)));
        }
    }

    private static UserDataUsage of(RowUsage usage, Bytes key, byte @Nullable [] row) {
        return row == null ? UserDataUsage.NONE : usage.of(key, row);
    }
}
