package io.cairn.store.entry;

import io.cairn.common.Bytes;
import io.cairn.store.command.Command.PublishEntryLimit;
import io.cairn.store.engine.MetaRows;
import io.cairn.store.model.ByteReader;
import io.cairn.store.model.ByteWriter;
import io.cairn.store.model.Configuration;
import io.cairn.store.row.RowTable;
import io.cairn.store.row.TableOverlay;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The heap limit for applying one entry. It covers the data that can be far larger than the entry itself, such as the
 * keys that a range delete or a lease revocation removes, the keys and values in outcomes, and the rows of users and
 * roles. Without a limit, every peer could crash at the same entry, and again on each restart. The limit must be equal
 * on all peers, so each member publishes what it can afford, and the smallest value applies.
 *
 * <pre>
 * entry.limits     (member:fixed64 bytes:varint)*
 * </pre>
 */
public record EntryLimit(long bytes) {
    /** The limit of the smallest supported peer, which is assumed for a member that has not published its limit yet. */
    public static final long BYTES_MIN = 24L << 20;

    /**
     * The highest limit, which is enough to delete a million keys of 80 bytes. A larger entry would delay all other
     * writes for too long.
     */
    public static final long BYTES_MAX = 512L << 20;

    private static final Bytes ROW = Bytes.utf8("entry.limits");

    /**
     * Returns the smallest limit of any member.
     *
     * @param assumedBytes the limit of a member that has not published one; {@link #BYTES_MIN}, except in tests
     */
    public static EntryLimit of(RowTable state, Configuration members, long assumedBytes) {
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
        return row == null ? Map.of() : MetaRows.parse(row, EntryLimit::decode);
    }

    private static Map<Long, Long> decode(ByteReader in) {
        Map<Long, Long> limits = new TreeMap<>();
        while (in.remaining() > 0) {
            limits.put(in.readFixed64(), in.readVarint());
        }
        return limits;
    }

    /** Stores a member's limit, and removes the limits of former members. */
    public static void publish(TableOverlay state, Configuration members, PublishEntryLimit command) {
        Map<Long, Long> limits = new TreeMap<>(byMember(state));
        limits.keySet().removeIf(member -> !members.includes(member));
        limits.put(command.member(), command.bytes());
        ByteWriter out = new ByteWriter();
        limits.forEach((member, bytes) -> out.writeFixed64(member).writeVarint(bytes));
        state.put(ROW, out.toArray());
    }

    /**
     * Returns how many bytes one command or query of the state machine may read. This is a small part of the limit,
     * because a command and several queries may run concurrently, and each may hold the data in several forms.
     */
    public long readBytes() {
        return bytes / 6;
    }

    /**
     * Returns the part of the limit that the revocation or expiry of a lease may use, such as 21 MiB of 24 MiB. The
     * commands of one user who is not an administrator may together use the same amount. The rest is reserved for the
     * other commands in the entry.
     */
    public long sharedBytes() {
        return bytes - bytes / 8;
    }
}
