package io.cairn.server.machine;

import io.cairn.common.DurableFiles;
import io.cairn.common.WarningThrottle;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file of fixed-size records, each with a CRC-32C. It is created by the first write. A write survives a process crash
 * as soon as it returns, and survives a power loss after {@link #sync}. The records only guard against unlikely faults,
 * so a failure to write them is only logged. Thread-safe.
 */
final class SlotFile implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SlotFile.class);

    private final Path path;
    private final int fields;
    private final WarningThrottle failures = new WarningThrottle();

    /**
     * The open file. It is not a {@code FileChannel}, because an interrupt of the apply thread would close a channel.
     */
    private @Nullable RandomAccessFile file;

    private boolean writable;
    private boolean closed;
    private volatile boolean dirty;

    /**
     * Opens the file if it exists.
     *
     * @param fields the number of {@code long} values in a record
     */
    SlotFile(Path path, int fields) throws IOException {
        this.path = path;
        this.fields = fields;
        this.file = Files.exists(path) ? new RandomAccessFile(path.toFile(), "r") : null;
    }

    private int recordBytes() {
        return fields * Long.BYTES + Integer.BYTES;
    }

    /** Returns the values of a record, or zeros if the record was never written or is corrupt. */
    synchronized long[] read(long slot) {
        byte[] bytes = new byte[recordBytes()];
        ByteBuffer record = ByteBuffer.wrap(bytes);
        long[] values = new long[fields];
        try {
            if (file != null) {
                file.seek(slot * bytes.length);
                if (file.read(bytes) == bytes.length && record.getInt(fields * Long.BYTES) == checksum(bytes)) {
                    record.asLongBuffer().get(values);
                }
            }
        } catch (IOException e) {
            failures.log(LOG::warn, "cannot read " + path + ": " + e);
        }
        return values;
    }

    synchronized void write(long slot, long... values) {
        byte[] bytes = new byte[recordBytes()];
        ByteBuffer record = ByteBuffer.wrap(bytes);
        record.asLongBuffer().put(values);
        record.putInt(fields * Long.BYTES, checksum(bytes));
        try {
            RandomAccessFile open = openForWriting();
            open.seek(slot * bytes.length);
            open.write(bytes);
            dirty = true;
        } catch (IOException e) {
            failures.log(LOG::warn, "cannot write " + path + ": " + e);
        }
    }

    private RandomAccessFile openForWriting() throws IOException {
        if (!writable && !closed) {
            DurableFiles.createDirectories(DurableFiles.parent(path));
            RandomAccessFile readOnly = file;
            file = new RandomAccessFile(path.toFile(), "rw");
            writable = true;
            if (readOnly != null) {
                readOnly.close();
            }
            DurableFiles.sync(DurableFiles.parent(path));
        }
        if (file == null) {
            throw new IOException("it is closed");
        }
        return file;
    }

    private int checksum(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, fields * Long.BYTES);
        return (int) crc.getValue();
    }

    boolean isDirty() {
        return dirty;
    }

    /** Syncs the file to disk. Blocks the caller, but not concurrent calls of other methods. */
    void sync() {
        if (dirty) {
            dirty = false;
            try {
                DurableFiles.sync(path);
            } catch (ClosedByInterruptException stopping) {
                // A shutdown interrupts the syncing thread, which is not a failure of the disk.
                dirty = true;
            } catch (IOException e) {
                failures.log(LOG::warn, "cannot sync " + path + ": " + e);
            }
        }
    }

    @Override
    public synchronized void close() throws IOException {
        closed = true;
        if (file != null) {
            file.close();
            file = null;
        }
    }
}
