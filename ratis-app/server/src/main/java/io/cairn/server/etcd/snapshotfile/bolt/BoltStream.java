package io.cairn.server.etcd.snapshotfile.bolt;

import io.cairn.server.etcd.snapshotfile.bolt.Node.Element;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Generates a bbolt database as a stream, keeping only a few pages in memory. The first pages describe the layout, so
 * all rows are read twice: once to lay out the pages, once to fill them. Not thread-safe.
 */
public final class BoltStream extends InputStream {
    private static final long FREELIST_PAGE = 2;
    private static final long ROOT_PAGE = 3;
    private static final long FIRST_TREE_PAGE = 4;

    /** Rows between cancellation checks: a few milliseconds of work. */
    private static final long ROWS_PER_CHECK = 4096;

    private final Iterator<Bucket> left;
    private final long pages;
    private final Deque<ByteBuffer> ready = new ArrayDeque<>();
    private long written = FIRST_TREE_PAGE;
    private @Nullable Rows rows;
    private @Nullable Tree tree;

    /** A named table. */
    public interface Bucket {
        String name();

        /** Opens a cursor; every call must yield the same rows. */
        Rows rows();
    }

    /** A cursor over rows in ascending bytewise key order. */
    public interface Rows extends AutoCloseable {
        /** Advances to the next row (initially the first); returns false at the end. */
        boolean next();

        byte[] key();

        byte[] value();

        @Override
        void close();
    }

    private BoltStream(List<Bucket> buckets, Map<String, Long> roots, long pages) {
        this.left = buckets.iterator();
        this.pages = pages;
        ready.add(ByteBuffer.wrap(meta(0, pages)));
        ready.add(ByteBuffer.wrap(meta(1, pages)));
        ready.add(ByteBuffer.wrap(page(FREELIST_PAGE, PageFormat.FREELIST)));
        Node root = new Node(true);
        roots.forEach((name, page) -> root.add(Element.bucket(name.getBytes(StandardCharsets.UTF_8), page)));
        ready.add(ByteBuffer.wrap(root.encode(ROOT_PAGE)));
    }

    /**
     * Scans all rows to compute the layout, then opens the stream.
     *
     * @param buckets the buckets in ascending name order, which must fit on one page
     * @param wanted polled during the scan; false cancels it
     * @throws InterruptedIOException if cancelled
     */
    public static BoltStream of(List<Bucket> buckets, BooleanSupplier wanted) throws InterruptedIOException {
        long[] next = {FIRST_TREE_PAGE};
        Map<String, Long> roots = new LinkedHashMap<>();
        for (Bucket bucket : buckets) {
            Tree tree = new Tree(node -> {
                long id = next[0];
                next[0] += node.pages();
                return id;
            });
            try (Rows rows = bucket.rows()) {
                for (long row = 0; rows.next(); row++) {
                    if (row % ROWS_PER_CHECK == 0 && !wanted.getAsBoolean()) {
                        throw new InterruptedIOException("cancelled");
                    }
                    tree.add(rows.key(), rows.value());
                }
            }
            roots.put(bucket.name(), tree.finish());
        }
        return new BoltStream(buckets, roots, next[0]);
    }

    /** Returns the size of the whole file in bytes. */
    public long bytes() {
        return pages * PageFormat.PAGE_BYTES;
    }

    private static byte[] page(long id, short flags) {
        return ByteBuffer.allocate(PageFormat.PAGE_BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(id)
                .putShort(flags)
                .array();
    }

    /** Encodes a meta page. Both meta pages are valid, and readers use the one with the higher transaction id. */
    private static byte[] meta(long id, long pages) {
        byte[] page = page(id, PageFormat.META);
        ByteBuffer meta = ByteBuffer.wrap(page).order(ByteOrder.LITTLE_ENDIAN).position(PageFormat.HEADER_BYTES);
        meta.putInt(PageFormat.MAGIC)
                .putInt(PageFormat.VERSION)
                .putInt(PageFormat.PAGE_BYTES)
                .putInt(0);
        meta.putLong(ROOT_PAGE).putLong(0).putLong(FREELIST_PAGE).putLong(pages).putLong(id);
        return meta.putLong(PageFormat.checksum(page, PageFormat.HEADER_BYTES, meta.position()))
                .array();
    }

    private long add(Node node) {
        long id = written;
        written += node.pages();
        ready.add(ByteBuffer.wrap(node.encode(id)));
        return id;
    }

    /** Consumes one row or finishes a bucket; returns false after the last bucket. */
    private boolean advance() throws IOException {
        if (rows == null) {
            if (!left.hasNext()) {
                if (written != pages) {
                    throw new IOException("the rows changed while they were read");
                }
                return false;
            }
            rows = left.next().rows();
            tree = new Tree(this::add);
        }
        Tree open = Objects.requireNonNull(tree);
        if (rows.next()) {
            open.add(rows.key(), rows.value());
        } else {
            open.finish();
            close();
        }
        return true;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        while (ready.isEmpty()) {
            if (!advance()) {
                return -1;
            }
        }
        ByteBuffer page = ready.element();
        int taken = Math.min(length, page.remaining());
        page.get(into, offset, taken);
        if (!page.hasRemaining()) {
            ready.remove();
        }
        return taken;
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
    }

    @Override
    public void close() {
        if (rows != null) {
            rows.close();
            rows = null;
        }
    }
}
