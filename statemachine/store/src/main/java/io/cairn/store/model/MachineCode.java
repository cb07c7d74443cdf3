package io.cairn.store.model;

import io.cairn.common.Bytes;

/**
 * Identifies the code of a state machine that the cluster keeps.
 *
 * @param checksum the SHA-256 of the file that the code was read from, in hexadecimal; operators refer to it by this
 * @param digest the SHA-256 of the jar that is kept, which was compiled or repacked from that file
 * @param bytes the size of that jar
 */
public record MachineCode(String name, int version, String checksum, Bytes digest, int bytes) {
    /** The jar is stored in chunks of this size, so that none of them holds up other writes. */
    public static final int CHUNK_BYTES = 256 << 10;

    /** Enough digits to tell the builds of one state machine apart. */
    private static final int CHECKSUM_DIGITS_SHOWN = 12;

    public int chunks() {
        return (bytes + CHUNK_BYTES - 1) / CHUNK_BYTES;
    }

    /** Abbreviates a checksum for a message. */
    public static String abbreviate(String checksum) {
        return checksum.substring(0, Math.min(checksum.length(), CHECKSUM_DIGITS_SHOWN));
    }

    public void write(ByteWriter out) {
        out.writeText(name)
                .writeVarint(version)
                .writeText(checksum)
                .writeBytes(digest)
                .writeVarint(bytes);
    }

    public static MachineCode read(ByteReader in) {
        return new MachineCode(
                in.readText(), (int) in.readVarint(), in.readText(), in.readBytes(), (int) in.readVarint());
    }

    @Override
    public String toString() {
        return name + " " + abbreviate(checksum);
    }
}
