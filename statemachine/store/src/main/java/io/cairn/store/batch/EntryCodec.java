package io.cairn.store.batch;

import io.cairn.common.Bytes;
import io.cairn.store.command.Batch;
import io.cairn.store.command.MalformedBatchException;
import io.cairn.store.command.UnknownCommandException;
import io.cairn.store.model.ByteReader;
import io.cairn.store.model.ByteWriter;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The encoding of one Raft log entry: a format byte, the time as a fixed64, the number of batches as a varint, and each
 * batch as {@link BatchCodec} encodes it, prefixed with its length.
 */
public final class EntryCodec {
    private static final int FORMAT = 2;

    private EntryCodec() {}

    /**
     * Encodes an entry.
     *
     * @param timeMillis the entry's time, in milliseconds since the epoch
     * @param batches the encoded batches, at least one
     */
    public static byte[] encode(long timeMillis, List<byte[]> batches) {
        int size = ByteWriter.sizeOf(batches.size()) - batches.size() + 1 + Long.BYTES;
        for (byte[] batch : batches) {
            size += ByteWriter.sizeOf(batch.length);
        }
        ByteWriter out = new ByteWriter(size).writeByte(FORMAT).writeFixed64(timeMillis);
        out.writeVarint(batches.size());
        batches.forEach(batch -> out.writeBytes(Bytes.unsafeWrap(batch)));
        return out.toArray();
    }

    /**
     * Reads what {@link #encode} wrote.
     *
     * @throws UnknownCommandException if a newer build wrote the entry
     * @throws MalformedBatchException if the bytes are not a valid entry
     */
    public static Entry decode(ByteBuffer buffer) throws MalformedBatchException {
        ByteReader in = new ByteReader(buffer.slice());
        try {
            int format = in.readByte();
            if (format != FORMAT) {
                throw new UnknownCommandException("entry format " + format);
            }
            long timeMillis = in.readFixed64();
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
