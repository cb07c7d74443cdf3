package io.cairn.statemachine.command;

import io.cairn.common.Bytes;
import io.cairn.statemachine.ByteReader;
import io.cairn.statemachine.ByteWriter;
import io.cairn.statemachine.command.BatchCodec.MalformedBatchException;
import io.cairn.statemachine.command.BatchCodec.UnknownCommandException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The bytes of one log entry: a version byte, in version 2 the time as a fixed64, the number of batches as a varint, and
 * each batch as {@link BatchCodec} encodes it, with its length before it.
 */
public final class EntryCodec {
    private static final int WITHOUT_TIME = 1;
    private static final int WITH_TIME = 2;

    private EntryCodec() {}

    /**
     * @param timeMillis with {@link Entry#NO_TIME}, builds of cluster version 1 can read the entry
     * @param batches encoded, at least one
     */
    public static byte[] encode(long timeMillis, List<byte[]> batches) {
        boolean hasTime = timeMillis != Entry.NO_TIME;
        int size = ByteWriter.sizeOf(batches.size()) - batches.size() + 1 + (hasTime ? Long.BYTES : 0);
        for (byte[] batch : batches) {
            size += ByteWriter.sizeOf(batch.length);
        }
        ByteWriter out = new ByteWriter(size).writeByte(hasTime ? WITH_TIME : WITHOUT_TIME);
        if (hasTime) {
            out.writeFixed64(timeMillis);
        }
        out.writeVarint(batches.size());
        batches.forEach(batch -> out.writeBytes(Bytes.unsafeWrap(batch)));
        return out.toArray();
    }

    /**
     * Reads what {@link #encode} wrote.
     *
     * @throws UnknownCommandException when a newer build wrote it
     * @throws MalformedBatchException when it is not an entry
     */
    public static Entry decode(ByteBuffer buffer) throws MalformedBatchException {
        ByteReader in = new ByteReader(buffer.slice());
        try {
            int version = in.readByte();
            if (version != WITHOUT_TIME && version != WITH_TIME) {
                throw new UnknownCommandException("entry version " + version);
            }
            long timeMillis = version == WITH_TIME ? in.readFixed64() : Entry.NO_TIME;
            int count = in.readCount();
            List<Batch> batches = new ArrayList<>(count);
            for (int i = 0; i < count; i++) {
                batches.add(BatchCodec.decode(in.readSlice()));
            }
            if (in.remaining() > 0) {
                throw new MalformedBatchException("bytes after the last batch");
            }
            return new Entry(timeMillis, batches);
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            throw new MalformedBatchException("not an entry: " + e, e);
        }
    }
}
