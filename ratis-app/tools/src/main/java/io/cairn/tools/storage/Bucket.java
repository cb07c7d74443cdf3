package io.cairn.tools.storage;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The object store operations that backups need. If the store is unresponsive or far too slow, calls fail with a
 * one-line message for the operator; with a {@link TransientStoreException} if trying again may help.
 */
interface Bucket extends AutoCloseable {
    /** An object without its content. */
    record StoredObject(String key, long size, Instant modified) {}

    /** Consumes an object's content. Called again from the start if the connection breaks. */
    interface Reader<T> {
        T read(InputStream content) throws IOException;
    }

    /**
     * Lists objects with this prefix, sorted by key.
     *
     * @param wanted tests the rest of each key, so that millions of foreign objects take no memory
     */
    List<StoredObject> list(String prefix, Predicate<String> wanted) throws IOException;

    /**
     * Passes on the keys with this prefix in order and without it, until the visitor returns false.
     *
     * @param after begins with the first key whose rest sorts after this
     */
    void scan(String prefix, String after, BackupStore.Visitor visitor) throws IOException;

    /** Uploads a file atomically. Only some stores reject content that does not match the checksum. */
    void put(String key, Path file, int crc32c) throws IOException;

    void put(String key, byte[] content) throws IOException;

    /**
     * Empty if there is no such object.
     *
     * @param size the expected number of bytes, for the deadline
     */
    <T> Optional<T> read(String key, long size, Reader<T> reader) throws IOException;

    /** Ignores a missing object. */
    void delete(String key) throws IOException;

    @Override
    void close();
}
