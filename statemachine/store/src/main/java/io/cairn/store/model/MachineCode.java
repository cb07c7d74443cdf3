package io.cairn.store.model;

import io.cairn.common.Bytes;
import java.util.HexFormat;

/**
 * Identifies state machine code that is stored in the cluster.
 *
 * @param checksum the SHA-256 of the file that the code was read from, in hexadecimal. Operators refer to the code by
 *     this value. After a restore it equals the digest, because nothing proves that the jar in a backup was built from
 *     that file.
 * @param digest the SHA-256 of the stored jar, which was compiled or repackaged from that file
 * @param bytes the size of the stored jar
 * @param claimedChecksum for restored code, the checksum that the backup recorded, and otherwise empty. It is
 *     unverified, so it must never be shown or used to decide that the jar may run.
 */
public record MachineCode(String name, int version, String checksum, Bytes digest, int bytes, String claimedChecksum) {
    /**
     * The size of the chunks in which a jar is stored. Chunks are small, so that no single write delays other writes.
     */
    public static final int CHUNK_BYTES = 256 << 10;

    /** The length of an abbreviated checksum, which is enough to distinguish the builds of one state machine. */
    private static final int CHECKSUM_DIGITS_SHOWN = 12;

    /** Describes code that this cluster has read from a file. */
    public MachineCode(String name, int version, String checksum, Bytes digest, int bytes) {
        this(name, version, checksum, digest, bytes, "");
    }

    /** Returns the description of this code in a restored cluster. Idempotent. */
    public MachineCode restored() {
        return new MachineCode(
                name,
                version,
                HexFormat.of().formatHex(digest.unsafeArray()),
                digest,
                bytes,
                claimedChecksum.isEmpty() ? checksum : claimedChecksum);
    }

    /**
     * Returns whether the other code has the same checksum and the same claimed checksum as this code. Both must match,
     * because Cairn 1.0 stores and compares them as one string.
     */
    public boolean hasChecksumsOf(MachineCode other) {
        return checksum.equals(other.checksum) && claimedChecksum.equals(other.claimedChecksum);
    }

    /**
     * Returns whether the code claims to come from the file with this checksum. If so, that file may run instead of the
     * stored jar, although the claim is unverified.
     */
    public boolean claimsToBeFrom(String fileChecksum) {
        return fileChecksum.equals(claimedChecksum.isEmpty() ? checksum : claimedChecksum);
    }

    public int chunks() {
        return (bytes + CHUNK_BYTES - 1) / CHUNK_BYTES;
    }

    /** Abbreviates a checksum for a message. */
    public static String abbreviate(String checksum) {
        return checksum.substring(0, Math.min(checksum.length(), CHECKSUM_DIGITS_SHOWN));
    }

    /**
     * Writes this description. A claimed checksum is appended to the checksum after a space, so that it fits into the
     * format of cluster version 6.
     */
    public void write(ByteWriter out) {
        out.writeText(name)
                .writeVarint(version)
                .writeText(claimedChecksum.isEmpty() ? checksum : checksum + " " + claimedChecksum)
                .writeBytes(digest)
                .writeVarint(bytes);
    }

    public static MachineCode read(ByteReader in) {
        String name = in.readText();
        int version = (int) in.readVarint();
        String[] checksums = in.readText().split(" ", 2);
        return new MachineCode(
                name,
                version,
                checksums[0],
                in.readBytes(),
                (int) in.readVarint(),
                checksums.length > 1 ? checksums[1] : "");
    }

    @Override
    public String toString() {
        return name + " " + abbreviate(checksum);
    }
}
