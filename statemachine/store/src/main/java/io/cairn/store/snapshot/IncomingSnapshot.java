package io.cairn.store.snapshot;

import io.cairn.common.DurableFiles;
import io.cairn.store.model.CrashPoint;
import io.cairn.store.model.EntryId;
import io.cairn.store.rocksdb.Generations;
import io.cairn.store.snapshot.Manifest.FileSum;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Receives a snapshot from another peer into a directory outside that of {@link SnapshotStore}. Files are written
 * sequentially, so their sizes show what is missing, even after a crash; checksums are verified at the end. Until then
 * the manifest has a temporary name, so the directory cannot be mistaken for a snapshot. Identical files from an
 * earlier transfer or a local snapshot are reused. Not thread-safe.
 */
public final class IncomingSnapshot implements AutoCloseable {
    /** Name of the manifest as long as the files are not verified. */
    private static final String UNVERIFIED = "manifest.incoming";

    private static final Set<String> EXPECTED_NAMES = Set.of(UNVERIFIED, Manifest.NAME, Snapshot.FILES);

    private final Path directory;
    private final Path files;
    private final Manifest manifest;

    /** Bytes received of file {@link #current}; all earlier files are complete. */
    private long offset;

    private int current;
    private long received;
    private @Nullable FileChannel channel;

    private IncomingSnapshot(Path directory, Manifest manifest) {
        this.directory = directory;
        this.files = directory.resolve(Snapshot.FILES);
        this.manifest = manifest;
    }

    /** The next chunk to fetch. */
    public record Missing(String file, long offset, int length) {}

    /** The ID of the last entry in the directory's partial snapshot; null if it is not known. */
    public static @Nullable EntryId partialPosition(Path directory) throws IOException {
        Manifest earlier = earlier(directory);
        return earlier == null ? null : earlier.info().lastEntry();
    }

    /**
     * Starts or resumes a transfer. If the previous transfer was for another snapshot, the complete or partial files
     * that both share are kept.
     *
     * @param directory created if necessary, along with its parent
     * @throws IOException also if the directory contains unrelated files
     */
    public static IncomingSnapshot begin(Path directory, Manifest manifest) throws IOException {
        IncomingSnapshot incoming = new IncomingSnapshot(directory, manifest);
        DurableFiles.createDirectories(directory);
        incoming.requireOnlySnapshotFiles();
        if (!incoming.resumes()) {
            incoming.startOver();
        }
        incoming.removeExtra();
        incoming.restart();
        return incoming;
    }

    /**
     * @param maxBytes the maximum length of the chunk; at least 1
     * @return the next chunk to fetch; null if nothing is missing, so that {@link #finish} may be called
     */
    public @Nullable Missing nextMissing(int maxBytes) {
        if (maxBytes < 1) {
            throw new IllegalArgumentException("at most " + maxBytes + " bytes");
        }
        if (current == manifest.files().size()) {
            return null;
        }
        FileSum file = manifest.files().get(current);
        return new Missing(file.name(), offset, (int) Math.min(maxBytes, file.size() - offset));
    }

    /**
     * Writes the next missing chunk, or a prefix of it.
     *
     * @throws IllegalArgumentException for any other data; nothing was written
     * @throws IOException if the write fails; the same chunk is then still missing
     */
    public void write(String file, long at, byte[] data) throws IOException {
        Missing next = data.length == 0 ? null : nextMissing(data.length);
        if (next == null || !next.file().equals(file) || next.offset() != at || next.length() != data.length) {
            throw new IllegalArgumentException(data.length + " bytes at " + at + " are not the next missing chunk");
        }
        ByteBuffer bytes = ByteBuffer.wrap(data);
        FileChannel out = channel();
        while (bytes.hasRemaining()) {
            out.write(bytes, at + bytes.position());
        }
        offset += data.length;
        received += data.length;
        CrashPoint.INSTALL_PART_WRITTEN.reached();
        if (offset == manifest.files().get(current).size()) {
            seek(current + 1);
        }
    }

    /** Bytes that no longer need fetching; decreases when a file turns out to be corrupt. */
    public long bytesReceived() {
        return received;
    }

    public long bytesTotal() {
        return manifest.bytes();
    }

    /**
     * Makes all files durable, reads them again and compares them with the manifest.
     *
     * @return the directory, which is now a snapshot that can be installed in the store or passed to
     *     {@link SnapshotStore#adopt}
     * @throws CorruptSnapshotException if files are corrupt; it names the first, and all corrupt files were deleted and
     *     must be fetched again
     * @throws IllegalStateException if a chunk is still missing
     */
    public Path finish() throws IOException {
        if (current < manifest.files().size()) {
            throw new IllegalStateException(manifest.files().get(current).name() + " is not complete");
        }
        deleteBad();
        DurableFiles.sync(files);
        CrashPoint.INSTALL_VERIFIED.reached();
        Path verified = directory.resolve(Manifest.NAME);
        DurableFiles.rename(directory.resolve(UNVERIFIED), verified);
        CrashPoint.INSTALL_RENAMED.reached();
        DurableFiles.sync(directory);
        CrashPoint.INSTALL_FINISHED.reached();
        return directory;
    }

    @Override
    public void close() throws IOException {
        FileChannel open = channel;
        channel = null;
        if (open != null) {
            open.close();
        }
    }

    private void deleteBad() throws IOException {
        CorruptSnapshotException bad = null;
        for (FileSum file : manifest.files()) {
            try {
                Verification.size(files, file);
                DurableFiles.sync(files.resolve(file.name()));
                Verification.content(files, file);
            } catch (CorruptSnapshotException e) {
                DurableFiles.delete(files.resolve(file.name()));
                if (bad == null) {
                    bad = e;
                } else {
                    bad.addSuppressed(e);
                }
            }
        }
        if (bad != null) {
            restart();
            throw bad;
        }
    }

    private void requireOnlySnapshotFiles() throws IOException {
        for (String name : DurableFiles.names(directory)) {
            if (!EXPECTED_NAMES.contains(name)) {
                throw new IOException(directory + " is not a directory of an incoming snapshot: it has " + name);
            }
        }
    }

    /**
     * Whether the directory holds a transfer of the same snapshot. A finished transfer is also resumed, and must then
     * be verified again.
     */
    private boolean resumes() throws IOException {
        Path unverified = directory.resolve(UNVERIFIED);
        if (hasSameManifest(directory.resolve(Manifest.NAME))) {
            DurableFiles.rename(directory.resolve(Manifest.NAME), unverified);
            return true;
        }
        return hasSameManifest(unverified);
    }

    private boolean hasSameManifest(Path file) throws IOException {
        try {
            return Manifest.read(file).equals(manifest);
        } catch (CorruptSnapshotException e) {
            return false; // The manifest is missing, or was torn by a crash.
        }
    }

    /** Keeps files, even partial ones, listed with the same name, size and checksum; they are verified at the end. */
    private void startOver() throws IOException {
        Manifest earlier = earlier(directory);
        // The manifests are deleted first, so that a crash cannot leave a manifest next to another snapshot's files.
        DurableFiles.delete(directory.resolve(Manifest.NAME));
        DurableFiles.delete(directory.resolve(UNVERIFIED));
        DurableFiles.sync(directory);
        if (DurableFiles.exists(files)) {
            for (String name : DurableFiles.names(files)) {
                FileSum known = earlier == null ? null : earlier.file(name);
                if (known == null || !known.equals(manifest.file(name))) {
                    DurableFiles.delete(files.resolve(name));
                }
            }
        } else {
            Files.createDirectory(files);
        }
        manifest.write(directory.resolve(UNVERIFIED));
        DurableFiles.sync(directory);
        CrashPoint.INSTALL_BEGUN.reached();
    }

    /** The manifest of the previous transfer; null if unknown. */
    private static @Nullable Manifest earlier(Path directory) throws IOException {
        for (String name : List.of(UNVERIFIED, Manifest.NAME)) {
            try {
                return Manifest.read(directory.resolve(name));
            } catch (CorruptSnapshotException e) {
                // The manifest is missing, or was torn by a crash.
            }
        }
        return null;
    }

    /**
     * Hard-links missing files from a snapshot on the same file system, which the caller must keep pinned. Only
     * RocksDB's immutable files are linked, and only after verification, since a link would share any corruption.
     */
    void linkFrom(Snapshot local) throws IOException {
        close();
        try {
            Set<FileSum> offered = new HashSet<>(local.manifest().files());
            for (FileSum file : manifest.files()) {
                if (Generations.isImmutable(file.name()) && offered.contains(file)) {
                    linkIfMissing(local.files(), file);
                }
            }
        } finally {
            restart();
        }
    }

    private void linkIfMissing(Path from, FileSum file) throws IOException {
        Path target = files.resolve(file.name());
        if (DurableFiles.exists(target) && DurableFiles.attributes(target).size() == file.size()) {
            return;
        }
        try {
            Verification.file(from, file);
        } catch (CorruptSnapshotException e) {
            return; // The local copy is corrupt, so the file must be fetched.
        }
        DurableFiles.delete(target);
        Files.createLink(target, from.resolve(file.name()));
    }

    /** Deletes files that are unlisted or longer than the manifest says; {@link #write} cannot have produced them. */
    private void removeExtra() throws IOException {
        if (!DurableFiles.exists(files)) {
            Files.createDirectory(files);
        }
        for (String name : DurableFiles.names(files)) {
            FileSum file = manifest.file(name);
            BasicFileAttributes found = DurableFiles.attributes(files.resolve(name));
            if (file == null || !found.isRegularFile() || found.size() > file.size()) {
                DurableFiles.delete(files.resolve(name));
            }
        }
    }

    /** Rescans the directory and resumes at the first incomplete file. */
    private void restart() throws IOException {
        received = 0;
        for (String name : DurableFiles.names(files)) {
            received += DurableFiles.attributes(files.resolve(name)).size();
        }
        seek(0);
    }

    /** Advances to the first incomplete file at or after {@code from}, creating empty files on the way. */
    private void seek(int from) throws IOException {
        close();
        for (current = from, offset = 0; current < manifest.files().size(); current++) {
            FileSum file = manifest.files().get(current);
            Path path = files.resolve(file.name());
            if (!DurableFiles.exists(path)) {
                Files.createFile(path);
            }
            offset = DurableFiles.attributes(path).size();
            if (offset < file.size()) {
                return;
            }
        }
        offset = 0;
    }

    private FileChannel channel() throws IOException {
        FileChannel open = channel;
        if (open == null) {
            open = FileChannel.open(files.resolve(manifest.files().get(current).name()), StandardOpenOption.WRITE);
            channel = open;
        }
        return open;
    }
}
