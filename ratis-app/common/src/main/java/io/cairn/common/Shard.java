package io.cairn.common;

import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/**
 * One of the parts into which the logs of a prefix are divided by the hash of their names. The hash is the CRC-32C of
 * the name's UTF-8 bytes. It is part of the stored format, because each shard has its own cursor.
 *
 * @param index the remainder that the hash of this shard's logs leaves when it is divided by the count
 * @param count the number of shards, from 1 to {@link #COUNT_MAX}
 */
public record Shard(int index, int count) {
    /** The maximum number of shards. Each takes one of the cluster's 1,024 cursors, and a thread of its consumer. */
    public static final int COUNT_MAX = 64;

    /** The only shard of a cursor that is not split. */
    public static final Shard ALL = new Shard(0, 1);

    /** @throws IllegalArgumentException unless {@link #isValid} */
    public Shard {
        if (!isValid(index, count)) {
            throw new IllegalArgumentException(
                    "there is no shard " + index + " of " + count + "; the count is from 1 to " + COUNT_MAX);
        }
    }

    public static boolean isValid(int index, int count) {
        return 0 <= index && index < count && count <= COUNT_MAX;
    }

    /** Returns the shard that a log belongs to. */
    public static Shard of(String log, int count) {
        return new Shard(Integer.remainderUnsigned(hash(log), count), count);
    }

    /** Returns the hash of a log's name, as an unsigned number. */
    public static int hash(String log) {
        CRC32C hash = new CRC32C();
        hash.update(log.getBytes(StandardCharsets.UTF_8));
        return (int) hash.getValue();
    }

    public boolean contains(String log) {
        return count == 1 || of(log, count).index == index;
    }
}
