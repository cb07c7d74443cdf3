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
 * one-line message for the operator. The exception is a {@link TransientStorageException} if retrying may help.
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
     * @param wanted a filter on the part of each key after the prefix, so that millions of unrelated objects take no
     *     memory
     */
    List<StoredObject> list(String prefix, Predicate<String> wanted) throws IOException;

    /**
     * Visits the keys with this prefix in order, with the prefix removed, until the visitor returns false.
     *
     * @param after the exclusive lower bound for the part of each key after the prefix
     */
    void scan(String prefix, String after, BackupStore.Visitor visitor) throws IOException;

    /** Uploads a file atomically. Only some stores reject content that does not match the checksum. */
    void put(String key, Path file, int crc32c) throws IOException;

    void put(String key, byte[] content) throws IOException;

    /**
     * Reads an object; empty if there is no such object.
     *
     * @param size the expected number of bytes, for the deadline
     */
    <T> Optional<T> read(String key, long size, Reader<T> reader) throws IOException;

    /** Deletes an object if it exists. */
    void delete(String key) throws IOException;

    @Override
    void close();
}
