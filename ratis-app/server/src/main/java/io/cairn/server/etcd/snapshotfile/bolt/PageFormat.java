package io.cairn.server.etcd.snapshotfile.bolt;

/**
 * The page layout of bbolt's {@code internal/common} (format version 2). Numbers are little-endian, as on amd64 and
 * arm64; files of big-endian machines are not supported.
 *
 * <pre>
 * page     id:8 flags:2 count:2 overflow:4, then its elements, then their keys and values
 * branch   position:4 key size:4 child page:8           position: of the key, from the start of the element
 * leaf     flags:4 position:4 key size:4 value size:4   the value follows the key
 * bucket   root page:8 sequence:8                       the value of a leaf element with the bucket flag; root page 0:
 *                                                       the only page follows inline
 * meta     magic:4 version:4 page size:4 flags:4 bucket:16 freelist page:8 page count:8 transaction:8 checksum:8
 * </pre>
 */
final class PageFormat {
    /** etcd's page size on almost all machines; bbolt accepts any size that the meta page declares. */
    static final int PAGE_BYTES = 4096;

    static final int HEADER_BYTES = 16;
    static final int FLAGS = 8;
    static final int COUNT = 10;
    static final int OVERFLOW = 12;

    static final int ELEMENT_BYTES = 16;
    static final int BUCKET_BYTES = 16;

    static final short BRANCH = 0x01;
    static final short LEAF = 0x02;
    static final short META = 0x04;
    static final short FREELIST = 0x10;

    /** A leaf element flag. */
    static final int IS_BUCKET = 0x01;

    static final int MAGIC = 0xED0CDAED;
    static final int VERSION = 2;

    /** Offsets in a meta page, after the header. */
    static final int META_VERSION = 4;

    static final int META_PAGE_BYTES = 8;
    static final int META_ROOT = 16;
    static final int META_PAGES = 40;
    static final int META_TRANSACTION = 48;
    static final int META_CHECKSUM = 56;
    static final int META_BYTES = 64;

    private static final long FNV_OFFSET = 0xcbf29ce484222325L;
    private static final long FNV_PRIME = 0x100000001b3L;

    private PageFormat() {}

    /** Returns the 64-bit FNV-1a hash, which is the checksum of a meta page. */
    static long checksum(byte[] bytes, int from, int to) {
        long hash = FNV_OFFSET;
        for (int i = from; i < to; i++) {
            hash = (hash ^ bytes[i] & 0xFF) * FNV_PRIME;
        }
        return hash;
    }
}
