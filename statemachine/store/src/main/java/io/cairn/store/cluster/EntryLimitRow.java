package io.cairn.store.cluster;

import io.cairn.common.Bytes;
import io.cairn.store.entry.EntryLimit;
import io.cairn.store.model.ByteReader;
import io.cairn.store.model.ByteWriter;
import io.cairn.store.model.Configuration;
import io.cairn.store.row.RowTable;
import io.cairn.store.row.TableOverlay;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The meta row {@code entry.limits}, which holds the {@link EntryLimit} of each member: {@code (member:fixed64 bytes:varint)*}. */
public final class EntryLimitRow {
    private static final Bytes ROW = Bytes.utf8("entry.limits");

    private EntryLimitRow() {}

    /**
     * Returns the smallest limit of any member.
     *
     * @param assumedBytes the limit of a member that has not published one; {@link EntryLimit#BYTES_MIN}, except in tests
     */
    public static EntryLimit smallest(RowTable state, Configuration members, long assumedBytes) {
        Map<Long, Long> limits = byMember(state);
        return new EntryLimit(Stream.concat(members.current().stream(), members.previous().stream())
                .mapToLong(member -> limits.getOrDefault(member.id(), assumedBytes))
                .min()
                .orElse(assumedBytes));
    }

    public static boolean isChangedBy(TableOverlay entry) {
        return entry.changes().containsKey(ROW);
    }

    public static Map<Long, Long> byMember(RowTable state) {
        byte[] row = state.row(ROW);
        return row == null ? Map.of() : ByteReader.parseRow(row, EntryLimitRow::decode);
    }

    private static Map<Long, Long> decode(ByteReader in) {
        Map<Long, Long> limits = new TreeMap<>();
        while (in.remaining() > 0) {
            limits.put(in.readFixed64(), in.readVarint());
        }
        return limits;
    }

    /** Stores a member's limit, and removes the limits of former members. */
    static void put(TableOverlay state, Configuration members, long id, long limit) {
        Map<Long, Long> limits = new TreeMap<>(byMember(state));
        limits.keySet().removeIf(member -> !members.includes(member));
        limits.put(id, limit);
        ByteWriter out = new ByteWriter();
        limits.forEach((member, bytes) -> out.writeFixed64(member).writeVarint(bytes));
        state.put(ROW, out.toArray());
    }
}
