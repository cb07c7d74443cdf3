package io.cairn.store.recordfile;

import io.cairn.common.Bytes;
import io.cairn.common.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;

/** Appends frames to one record file, and computes the checksum of the whole file for the manifests of snapshots. Not thread-safe. */
final class RecordFileWriter {
    private final long number;
    private final Path path;
    private final CRC32C checksum = new CRC32C();
    private long size;

    /** Creates an empty file and makes its name durable. The file itself is synced after its first append. */
    RecordFileWriter(Path directory, long number) throws IOException {
        this.number = number;
        this.path = RecordFileFormat.path(directory, number);
        Files.createFile(path);
        DurableFiles.sync(directory);
    }

    /**
     * Writes the chunks without syncing them, and returns their pointers in the same order.
     *
     * @param buffer an empty scratch buffer, which is empty again on return
     */
    List<RecordPointer> append(Map<Bytes, byte[]> chunks, ByteBuffer buffer) throws IOException {
        List<RecordPointer> pointers = new ArrayList<>(chunks.size());
        try (FileChannel file = FileChannel.open(path, StandardOpenOption.APPEND)) {
            for (Map.Entry<Bytes, byte[]> chunk : chunks.entrySet()) {
                FrameHeader header = FrameHeader.of(chunk.getKey(), chunk.getValue());
                pointers.add(header.pointer(number, size + buffer.position()));
                copy(header.encode(), buffer, file);
                copy(chunk.getValue(), buffer, file);
            }
            write(buffer, file);
        }
        return pointers;
    }

    private void copy(byte[] bytes, ByteBuffer buffer, FileChannel file) throws IOException {
        for (int copied = 0; copied < bytes.length; ) {
            if (!buffer.hasRemaining()) {
                write(buffer, file);
            }
            int part = Math.min(buffer.remaining(), bytes.length - copied);
            buffer.put(bytes, copied, part);
            copied += part;
        }
    }

    private void write(ByteBuffer buffer, FileChannel file) throws IOException {
        size += buffer.flip().remaining();
        checksum.update(buffer.duplicate());
        while (buffer.hasRemaining()) {
            file.write(buffer);
        }
        buffer.clear();
    }

    long number() {
        return number;
    }

    Path path() {
        return path;
    }

    long size() {
        return size;
    }

    int checksum() {
        return (int) checksum.getValue();
    }
}
