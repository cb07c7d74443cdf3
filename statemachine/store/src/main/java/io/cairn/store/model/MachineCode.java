package io.cairn.store.model;

import io.cairn.common.Bytes;
import java.util.HexFormat;

/**
 * Identifies the code of a state machine that the cluster keeps.
 *
 * @param checksum the SHA-256 of the file that the code was read from, in hexadecimal; operators refer to it by this. After a restore it is the digest, since nothing proves that the jar in a backup was made from that file
 * @param digest the SHA-256 of the jar that is kept, which was compiled or repacked from that file
 * @param bytes the size of that jar
 * @param claimedChecksum after a restore, the checksum that the backup gave; otherwise empty. It must never be shown, or decide that the jar runs
 */
public record MachineCode(String name, int version, String checksum, Bytes digest, int bytes, String claimedChecksum) {
    /** The jar is stored in chunks of this size, so that none of them holds up other writes. */
    public static final int CHUNK_BYTES = 256 << 10;

    /** Enough digits to tell the builds of one state machine apart. */
    private static final int CHECKSUM_DIGITS_SHOWN = 12;

    /** Describes code that this cluster has read from a file. */
    public MachineCode(String name, int version, String checksum, Bytes digest, int bytes) {
        this(name, version, checksum, digest, bytes, "");
    }

    /** The same code in a restored cluster. Idempotent. */
    public MachineCode restored() {
        return new MachineCode(
                name,
                version,
                HexFormat.of().formatHex(digest.unsafeArray()),
                digest,
                bytes,
                claimedChecksum.isEmpty() ? checksum : claimedChecksum);
    }

    /** Compares what is stored as the checksum, as Cairn 1.0 does. */
    public boolean hasChecksumsOf(MachineCode other) {
        return checksum.equals(other.checksum) && claimedChecksum.equals(other.claimedChecksum);
    }

    /** Whether the code is said to come from the file with this checksum. That is enough to run the file in its place. */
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

    /** A claimed checksum follows the checksum after a space, so that the format of cluster version 6 can hold it. */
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
