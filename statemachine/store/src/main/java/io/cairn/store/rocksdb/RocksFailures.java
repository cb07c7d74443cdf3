package io.cairn.store.rocksdb;

import io.cairn.store.model.FaultException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** Translates RocksDB errors into Cairn's exceptions. */
public final class RocksFailures {
    private RocksFailures() {}

    /** For a failed open: corruption is fatal; anything else (locked, unreadable) may be transient. */
    public static IOException opening(Path directory, RocksDBException e) {
        if (isCorrupt(e) || namesNoManifest(directory)) {
            throw FaultException.damage("store in " + directory + " is corrupt: " + e.getMessage(), e);
        }
        return new IOException("cannot open the store in " + directory + ": " + e.getMessage(), e);
    }

    /** For a failed open that may have been the first. It can fail before it has written CURRENT, as on a full disk. */
    public static IOException creating(Path directory, RocksDBException e) {
        return isCorrupt(e) || Files.exists(directory.resolve("CURRENT"))
                ? opening(directory, e)
                : new IOException("cannot create the store in " + directory + ": " + e.getMessage(), e);
    }

    /** RocksDB's CURRENT file has no checksum, so a flipped digit in it is reported as a missing file. */
    private static boolean namesNoManifest(Path directory) {
        try {
            String manifest = Files.readString(directory.resolve("CURRENT"), StandardCharsets.ISO_8859_1)
                    .strip();
            return Files.notExists(directory.resolve(manifest));
        } catch (NoSuchFileException deleted) {
            return true;
        } catch (IOException | InvalidPathException unreadable) {
            return false;
        }
    }

    public static FaultException reading(RocksDBException e) {
        return fault("cannot read the store: " + e.getMessage(), e, isCorrupt(e) || is(e, Status.Code.IOError));
    }

    /** A failed disk write does not mean that the store is damaged; corruption found by a compaction does. */
    public static FaultException writing(RocksDBException e) {
        return fault("cannot write the store: " + e.getMessage(), e, isCorrupt(e));
    }

    private static FaultException fault(String message, RocksDBException e, boolean damage) {
        return damage ? FaultException.damage(message, e) : new FaultException(message, e);
    }

    public static boolean isCorrupt(RocksDBException e) {
        return is(e, Status.Code.Corruption);
    }

    private static boolean is(RocksDBException e, Status.Code code) {
        Status status = e.getStatus();
        return status != null && status.getCode() == code;
    }
}
