package io.cairn.store.rocksdb;

import io.cairn.store.model.FaultException;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** Translates RocksDB errors into Cairn's exceptions. */
public final class RocksFailures {
    /** RocksDB's message for a file that it cannot open. The reason after the path depends on the locale. */
    private static final Pattern OPEN_FAILED = Pattern.compile("While open a file[^:]*: (.+\\.(?:sst|blob)): ");

    private RocksFailures() {}

    /**
     * Translates the error of a failed open. Corruption is fatal and is thrown as a fault. Any other error, such as a
     * locked or unreadable file, may be transient and is returned.
     */
    public static IOException opening(Path directory, RocksDBException e) {
        if (isCorrupt(e) || namesNoManifest(directory)) {
            throw FaultException.corruption("store in " + directory + " is corrupt: " + e.getMessage(), e);
        }
        return new IOException("cannot open the store in " + directory + ": " + e.getMessage(), e);
    }

    /**
     * Translates the error of a failed open that may have been creating the database. Such an open can fail before it
     * has written CURRENT, for example on a full disk.
     */
    public static IOException creating(Path directory, RocksDBException e) {
        return isCorrupt(e) || Files.exists(directory.resolve("CURRENT"))
                ? opening(directory, e)
                : new IOException("cannot create the store in " + directory + ": " + e.getMessage(), e);
    }

    /**
     * Returns whether RocksDB's CURRENT file is missing or names a MANIFEST that does not exist. The file has no
     * checksum, so RocksDB reports a flipped digit in it as a missing file.
     */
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

    /**
     * Translates the error of a failed read. An I/O error counts as corruption, because a repair also replaces a file
     * that is missing or has a bad sector.
     */
    public static FaultException reading(RocksDBException e) {
        boolean unreadable = is(e, Status.Code.IOError) && !cannotOpenReadableFile(e);
        return fault("cannot read the store: " + e.getMessage(), e, isCorrupt(e) || unreadable);
    }

    /**
     * Returns whether RocksDB failed to open a file that exists and is readable. This says nothing about the file's
     * contents, because the process may be out of file descriptors.
     */
    static boolean cannotOpenReadableFile(RocksDBException e) {
        Matcher message = OPEN_FAILED.matcher(String.valueOf(e.getMessage()));
        return message.lookingAt() && new File(message.group(1)).canRead();
    }

    /** Translates the error of a {@link TableScrub}. A transient error is not a fault, so the peer keeps running. */
    public static RuntimeException verifying(RocksDBException e) {
        return is(e, Status.Code.TryAgain)
                ? new UncheckedIOException(new IOException("cannot verify the store: " + e.getMessage(), e))
                : reading(e);
    }

    /**
     * Translates the error of a failed write. An I/O error does not count as corruption. A write also fails after a
     * compaction has found corrupt data, and that error does count as corruption.
     */
    public static FaultException writing(RocksDBException e) {
        return fault("cannot write the store: " + e.getMessage(), e, isCorrupt(e));
    }

    private static FaultException fault(String message, RocksDBException e, boolean corrupt) {
        return corrupt ? FaultException.corruption(message, e) : new FaultException(message, e);
    }

    public static boolean isCorrupt(RocksDBException e) {
        return is(e, Status.Code.Corruption);
    }

    private static boolean is(RocksDBException e, Status.Code code) {
        Status status = e.getStatus();
        return status != null && status.getCode() == code;
    }
}
