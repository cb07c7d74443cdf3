package io.cairn.consensus.ratis.repair;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * The file of the open segment, with its size and position kept in memory. Ratis 3.3.0 asks the kernel for both before
 * each entry. From Linux 6.13 on, a file that was just examined gets a new modification time at its next write, so
 * every entry also changes the inode, which some file systems then write with each fsync.
 *
 * <p>It supports only what Ratis does with a segment that is already open. For the log thread only.
 */
public final class SegmentChannel extends FileChannel {
    private final FileChannel file;
    private long size;
    private long position;

    SegmentChannel(FileChannel channel) throws IOException {
        this.file = channel instanceof SegmentChannel earlier ? earlier.file : channel;
        this.size = file.size();
        this.position = file.position();
    }

    /**
     * Replaces the channel of the open segment, unless the JVM does not allow that; {@link ApplySignal} then warns. Call
     * on the log thread, and again if anything but Ratis changes the size of the file.
     */
    public static void install(RaftLog raftLog) throws IOException {
        try {
            RatisInternals.get().wrapSegmentChannel(raftLog, SegmentChannel::new);
        } catch (IllegalAccessException denied) {
            // The writes are only a little slower.
        }
    }

    @Override
    public long size() {
        return size;
    }

    @Override
    public long position() {
        return position;
    }

    @Override
    public int write(ByteBuffer from) throws IOException {
        int written = file.write(from);
        position += written;
        size = Math.max(size, position);
        return written;
    }

    @Override
    public int write(ByteBuffer from, long at) throws IOException {
        int written = file.write(from, at);
        size = Math.max(size, at + written);
        return written;
    }

    @Override
    public FileChannel truncate(long length) throws IOException {
        file.truncate(length);
        size = file.size();
        position = file.position();
        return this;
    }

    @Override
    public void force(boolean metadata) throws IOException {
        file.force(metadata);
    }

    @Override
    protected void implCloseChannel() throws IOException {
        file.close();
    }

    @Override
    public int read(ByteBuffer into) {
        throw new UnsupportedOperationException();
    }

    @Override
    public long read(ByteBuffer[] into, int offset, int length) {
        throw new UnsupportedOperationException();
    }

    @Override
    public int read(ByteBuffer into, long at) {
        throw new UnsupportedOperationException();
    }

    @Override
    public long write(ByteBuffer[] from, int offset, int length) {
        throw new UnsupportedOperationException();
    }

    @Override
    public FileChannel position(long at) {
        throw new UnsupportedOperationException();
    }

    @Override
    public long transferTo(long at, long count, WritableByteChannel target) {
        throw new UnsupportedOperationException();
    }

    @Override
    public long transferFrom(ReadableByteChannel source, long at, long count) {
        throw new UnsupportedOperationException();
    }

    @Override
    public MappedByteBuffer map(MapMode mode, long at, long count) {
        throw new UnsupportedOperationException();
    }

    @Override
    public FileLock lock(long at, long count, boolean shared) {
        throw new UnsupportedOperationException();
    }

    @Override
    public FileLock tryLock(long at, long count, boolean shared) {
        throw new UnsupportedOperationException();
    }
}
