package io.cairn.server.etcd.snapshotfile.bolt;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads a bbolt database as of its last transaction. The file must not be modified meanwhile. Its contents are
 * untrusted: corruption is reported as an {@link IOException}. Not thread-safe.
 */
public final class BoltFile implements AutoCloseable {
    /**
     * The smallest page size to try. bbolt probes the same range of sizes, since the page size depends on the machine.
     */
    private static final int SMALLEST_PAGE = 1024;

    private static final int LARGEST_PAGE = 16 << 20;

    /** The maximum depth of a tree. A branch page has at least two children, so no file could hold a deeper tree. */
    private static final int DEPTH_MAX = 64;

    private final Path file;
    private final FileChannel channel;
    private final Map<String, ByteBuffer> buckets = new HashMap<>();
    private int pageBytes;
    private long pages;
    private long visited;
    private byte @Nullable [] lastKey;

    /** Visits the rows of a bucket in ascending key order. */
    public interface Visitor {
        void row(byte[] key, byte[] value) throws IOException;
    }

    private interface Elements {
        void element(int flags, byte[] key, ByteBuffer value) throws IOException;
    }

    private BoltFile(Path file, FileChannel channel) {
        this.file = file;
        this.channel = channel;
    }

    /** @throws IOException if the file is unreadable or not a bbolt database */
    public static BoltFile open(Path file) throws IOException {
        BoltFile opened = new BoltFile(file, FileChannel.open(file, StandardOpenOption.READ));
        try {
            opened.readBuckets();
            return opened;
        } catch (IOException | RuntimeException e) {
            opened.close();
            throw e;
        }
    }

    /**
     * Returns whether a stream begins with the magic number of a database. The stream must support {@code mark}, and
     * its position does not change.
     */
    public static boolean hasMagic(InputStream in) throws IOException {
        int bytes = PageFormat.HEADER_BYTES + Integer.BYTES;
        in.mark(bytes);
        ByteBuffer start = ByteBuffer.wrap(in.readNBytes(bytes)).order(ByteOrder.LITTLE_ENDIAN);
        in.reset();
        return start.limit() == bytes && start.getInt(PageFormat.HEADER_BYTES) == PageFormat.MAGIC;
    }

    /** Visits all rows of a bucket. Does nothing if there is no such bucket. */
    public void forEach(String bucket, Visitor visitor) throws IOException {
        ByteBuffer header = buckets.get(bucket);
        if (header == null) {
            return;
        }
        lastKey = null;
        visited = 0;
        Elements rows = (flags, key, value) -> {
            if ((flags & PageFormat.IS_BUCKET) == 0) {
                byte[] copy = new byte[value.remaining()];
                value.get(copy);
                visitor.row(key, copy);
            }
        };
        long root = header.getLong(0);
        if (root == 0) {
            visit(
                    header.slice(PageFormat.BUCKET_BYTES, header.limit() - PageFormat.BUCKET_BYTES)
                            .order(ByteOrder.LITTLE_ENDIAN),
                    0,
                    rows);
        } else {
            visit(root, 0, rows);
        }
    }

    private void readBuckets() throws IOException {
        ByteBuffer meta = newestMeta();
        pages = meta.getLong(PageFormat.META_PAGES);
        if (pages > (channel.size() + pageBytes - 1) / pageBytes) {
            throw corrupt("it is truncated");
        }
        visit(meta.getLong(PageFormat.META_ROOT), 0, (flags, key, value) -> {
            if ((flags & PageFormat.IS_BUCKET) != 0 && value.remaining() >= PageFormat.BUCKET_BYTES) {
                buckets.put(new String(key, StandardCharsets.UTF_8), value);
            }
        });
    }

    /** Returns the newest valid meta page; a crash may have torn one of the two. */
    private ByteBuffer newestMeta() throws IOException {
        ByteBuffer first = meta(0);
        for (int size = SMALLEST_PAGE; first == null && size <= LARGEST_PAGE; size *= 2) {
            first = meta(size);
        }
        if (first == null) {
            throw new IOException(file + " is not an etcd database (invalid header)");
        }
        pageBytes = first.getInt(PageFormat.META_PAGE_BYTES);
        if (pageBytes < SMALLEST_PAGE || pageBytes > LARGEST_PAGE) {
            throw corrupt("its page size of " + pageBytes + " bytes is invalid");
        }
        ByteBuffer second = meta(pageBytes);
        return second != null
                        && second.getLong(PageFormat.META_TRANSACTION) > first.getLong(PageFormat.META_TRANSACTION)
                ? second
                : first;
    }

    private @Nullable ByteBuffer meta(long at) throws IOException {
        ByteBuffer page = ByteBuffer.allocate(PageFormat.HEADER_BYTES + PageFormat.META_BYTES);
        if (!fill(page, at)) {
            return null;
        }
        ByteBuffer meta =
                page.slice(PageFormat.HEADER_BYTES, PageFormat.META_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        long checksum = PageFormat.checksum(
                page.array(), PageFormat.HEADER_BYTES, PageFormat.HEADER_BYTES + PageFormat.META_CHECKSUM);
        boolean valid = meta.getInt(0) == PageFormat.MAGIC
                && meta.getInt(PageFormat.META_VERSION) == PageFormat.VERSION
                && meta.getLong(PageFormat.META_CHECKSUM) == checksum;
        return valid ? meta : null;
    }

    private void visit(long id, int depth, Elements visitor) throws IOException {
        if (id < 2 || id >= pages) {
            throw corrupt("a page points to page " + id + " of " + pages);
        }
        if (++visited > pages) {
            throw corrupt("its tree references a page more than once");
        }
        ByteBuffer header = read(id, PageFormat.HEADER_BYTES);
        long length = (1L + Integer.toUnsignedLong(header.getInt(PageFormat.OVERFLOW))) * pageBytes;
        if (header.getLong(0) != id || length > (pages - id) * pageBytes || length > Integer.MAX_VALUE) {
            throw corrupt("page " + id + " has an invalid header");
        }
        visit(read(id, (int) length), depth, visitor);
    }

    private ByteBuffer read(long id, int length) throws IOException {
        ByteBuffer page = ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
        if (!fill(page, id * pageBytes)) {
            throw corrupt("it is truncated");
        }
        return page;
    }

    private boolean fill(ByteBuffer page, long at) throws IOException {
        while (page.hasRemaining()) {
            if (channel.read(page, at + page.position()) < 0) {
                return false;
            }
        }
        page.flip();
        return true;
    }

    private void visit(ByteBuffer page, int depth, Elements visitor) throws IOException {
        if (depth > DEPTH_MAX) {
            throw corrupt("its tree is too deep");
        }
        try {
            short flags = page.getShort(PageFormat.FLAGS);
            int count = Short.toUnsignedInt(page.getShort(PageFormat.COUNT));
            for (int i = 0; i < count; i++) {
                int at = PageFormat.HEADER_BYTES + i * PageFormat.ELEMENT_BYTES;
                if (flags == PageFormat.LEAF) {
                    leafElement(page, at, visitor);
                } else if (flags == PageFormat.BRANCH) {
                    visit(page.getLong(at + 8), depth + 1, visitor);
                } else {
                    throw corrupt("a page has the unknown kind " + flags);
                }
            }
        } catch (IndexOutOfBoundsException e) {
            throw new IOException(corrupt("an element lies outside its page").getMessage(), e);
        }
    }

    private void leafElement(ByteBuffer page, int at, Elements visitor) throws IOException {
        int keyAt = at + page.getInt(at + 4);
        int keyLength = page.getInt(at + 8);
        int valueLength = page.getInt(at + 12);
        byte[] key = new byte[Math.min(Math.max(keyLength, 0), page.limit())];
        page.get(keyAt, key);
        byte[] last = lastKey;
        if (last != null && Arrays.compareUnsigned(last, key) >= 0) {
            throw corrupt("its keys are not in order");
        }
        lastKey = key;
        visitor.element(
                page.getInt(at), key, page.slice(keyAt + keyLength, valueLength).order(ByteOrder.LITTLE_ENDIAN));
    }

    private IOException corrupt(String how) {
        return new IOException(file + " is corrupt: " + how);
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
