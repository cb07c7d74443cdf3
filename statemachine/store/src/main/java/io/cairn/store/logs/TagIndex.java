package io.cairn.store.logs;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.model.ByteReader;
import io.cairn.store.model.ByteWriter;
import io.cairn.store.model.FaultException;
import io.cairn.store.model.Records;
import io.cairn.store.row.RowTable;
import io.cairn.store.row.UserDataRows;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Lists the chunks that have a record with a tag, in commit order. A key has a hash instead of the tag, because RocksDB
 * copies keys into metadata that no purge rewrites. Readers compare the tags of the records themselves, so a collision
 * only costs time. Like the {@link ChunkIndex}, these rows may briefly outlive their chunks.
 *
 * <pre>
 * key = 'r' hash:fixed64 lastSequence:fixed64          hash: the first 8 bytes of the SHA-256 of the tag
 * row = count:varint name
 * </pre>
 */
final class TagIndex {
    /** @param count the number of the chunk's records that have the tag */
    record Row(long lastSequence, long count, String log) {
        ChunkIndex index(RowTable table) {
            ChunkIndex index = ChunkIndex.load(table, lastSequence);
            if (index == null) {
                throw new FaultException("the store lacks the record with the sequence number " + lastSequence);
            }
            return index;
        }
    }

    /** Looking up the algorithm takes longer than hashing a tag. */
    private static final ThreadLocal<MessageDigest> SHA_256 = ThreadLocal.withInitial(TagIndex::newDigest);

    private TagIndex() {}

    static long hash(String tag) {
        return ByteBuffer.wrap(SHA_256.get().digest(tag.getBytes(StandardCharsets.UTF_8)))
                .getLong();
    }

    private static MessageDigest newDigest() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new FaultException("this JDK has no SHA-256", e);
        }
    }

    /** Returns how many records have each tag, by its hash. */
    static SortedMap<Long, Integer> counts(Records records) {
        if (!records.hasLabels()) {
            return Collections.emptySortedMap();
        }
        Map<String, Integer> byTag = new HashMap<>();
        for (Records.Reader in = records.reader(); in.next(); ) {
            in.labels().tags().forEach(tag -> byTag.merge(tag, 1, Integer::sum));
        }
        SortedMap<Long, Integer> counts = new TreeMap<>();
        byTag.forEach((tag, count) -> counts.merge(hash(tag), count, Integer::sum));
        return Collections.unmodifiableSortedMap(counts);
    }

    /** Changes the rows of a chunk from one result of {@link #counts} to another. */
    static void update(LogRows rows, ChunkIndex chunk, Map<Long, Integer> before, Map<Long, Integer> after) {
        before.keySet().stream()
                .filter(hash -> !after.containsKey(hash))
                .forEach(hash -> rows.delete(key(hash, chunk.lastSequence())));
        after.forEach((hash, count) -> {
            if (!count.equals(before.get(hash))) {
                rows.put(
                        key(hash, chunk.lastSequence()),
                        new ByteWriter()
                                .writeVarint(count)
                                .writeText(chunk.name())
                                .toArray());
            }
        });
    }

    static void delete(LogRows rows, ChunkIndex chunk) {
        chunk.tags().forEach(hash -> rows.delete(key(hash, chunk.lastSequence())));
    }

    /** Visits the rows of the chunks that end after a sequence number, until the visitor returns false. */
    static void scan(RowTable table, long hash, long after, Predicate<Row> visitor) {
        table.scan(
                new KeyRange(key(hash, after + 1), key(hash, Long.MAX_VALUE)),
                (key, row) -> visitor.test(
                        ByteReader.parseRow(row, in -> new Row(LogRows.suffix(key), in.readVarint(), in.readText()))));
    }

    private static Bytes key(long hash, long lastSequence) {
        return UserDataRows.LOG_TAG.key(Bytes.unsafeWrap(new ByteWriter(2 * Long.BYTES)
                .writeFixed64(hash)
                .writeFixed64(lastSequence)
                .toArray()));
    }
}
