package io.cairn.store.model;

import io.cairn.common.Bytes;
import java.nio.ByteBuffer;

/**
 * A password hash. The proposing peer computes it, so the plaintext never reaches the Raft log or the store.
 *
 * @param bytes bcrypt's text form; empty for users without a password. Omitted from {@link #toString}, so that printing
 *     commands or rows does not leak hashes
 */
public record PasswordHash(Bytes bytes) {
    public static final PasswordHash NONE = new PasswordHash(Bytes.EMPTY);

    /**
     * Returns an ID for this hash, or 0 if there is no password. Hashes are salted, so setting the same password again
     * changes the ID.
     */
    public long id() {
        int length = bytes.length();
        return length < Long.BYTES
                ? 0
                : ByteBuffer.wrap(bytes.unsafeArray(), length - Long.BYTES, Long.BYTES)
                        .getLong();
    }

    @Override
    public String toString() {
        return "PasswordHash[hidden]";
    }
}
