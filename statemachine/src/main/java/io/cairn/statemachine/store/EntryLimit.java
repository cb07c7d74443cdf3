package io.cairn.statemachine.store;

import io.cairn.common.Bytes;
import io.cairn.statemachine.ByteReader;
import io.cairn.statemachine.ByteWriter;
import io.cairn.statemachine.Configuration;
import io.cairn.statemachine.command.Command.PublishEntryLimit;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The heap that applying one entry may take for what the entry's size does not bound: keys deleted by ranges and leases,
 * keys and values in outcomes, and user and role rows. Without it, every peer could crash at the same entry, and again on
 * each restart. It must be equal on all peers, so each member publishes what it can afford, and the smallest limit applies.
 *
 * <pre>
 * entry.limits     (member:fixed64 bytes:varint)*
 * </pre>
 *
 * @param published false until the first member has published its limit. Until then, entries are charged exactly as by
 *     the builds that had a fixed limit, which may have written them or may still be members
 */
public record EntryLimit(long bytes, boolean published) {
    /** What the smallest peer can afford, and so what is assumed of a member that has not published its limit yet. */
    public static final long BYTES_MIN = 24L << 20;

    /** Enough to delete a million keys of 80 bytes. A larger entry would hold up all other writes for too long. */
    public static final long BYTES_MAX = 512L << 20;

    /** The fixed limit of earlier builds. */
    static final long UNPUBLISHED_BYTES = 128L << 20;

    private static final Bytes ROW = Bytes.utf8("entry.limits");

    /** @param unpublishedBytes see {@link #UNPUBLISHED_BYTES} */
    static EntryLimit of(RowTable state, Configuration members, long unpublishedBytes) {
        Map<Long, Long> limits = byMember(state);
        if (limits.isEmpty()) {
            return new EntryLimit(unpublishedBytes, false);
        }
        long smallest = Stream.concat(members.current().stream(), members.previous().stream())
                .mapToLong(member -> limits.getOrDefault(member.id(), BYTES_MIN))
                .min()
                .orElse(BYTES_MIN);
        return new EntryLimit(smallest, true);
    }

    static boolean isChangedBy(TableOverlay entry) {
        return entry.changes().containsKey(ROW);
    }

    static Map<Long, Long> byMember(RowTable state) {
        byte[] row = state.row(ROW);
        return row == null ? Map.of() : MetaRows.parse(row, EntryLimit::decode);
    }

    private static Map<Long, Long> decode(ByteReader in) {
        Map<Long, Long> limits = new TreeMap<>();
        while (in.remaining() > 0) {
            limits.put(in.readFixed64(), in.readVarint());
        }
        return limits;
    }

    /** Also forgets the limits of former members. */
    static void publish(TableOverlay state, Configuration members, PublishEntryLimit command) {
        Map<Long, Long> limits = new TreeMap<>(byMember(state));
        limits.keySet().removeIf(member -> !members.includes(member));
        limits.put(command.member(), command.bytes());
        ByteWriter out = new ByteWriter();
        limits.forEach((member, bytes) -> out.writeFixed64(member).writeVarint(bytes));
        state.put(ROW, out.toArray());
    }

    /** The end of a lease takes all it may, so it must leave something to the commands after it in the entry. */
    long leaseBytes() {
        return published ? bytes - bytes / 8 : bytes;
    }
}
