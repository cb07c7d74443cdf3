package io.cairn.store.entry;

/**
 * The heap limit for applying one entry. It covers the data that can be far larger than the entry itself, such as the
 * keys that a range delete or a lease revocation removes, the keys and values in outcomes, and the rows of users and
 * roles. Without a limit, every peer could crash at the same entry, and again on each restart. The limit must be equal
 * on all peers, so each member publishes what it can afford, and the smallest value applies.
 */
public record EntryLimit(long bytes) {
    /** The limit of the smallest supported peer, which is assumed for a member that has not published its limit yet. */
    public static final long BYTES_MIN = 24L << 20;

    /**
     * The highest limit, which is enough to delete a million keys of 80 bytes. A larger entry would delay all other
     * writes for too long.
     */
    public static final long BYTES_MAX = 512L << 20;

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
