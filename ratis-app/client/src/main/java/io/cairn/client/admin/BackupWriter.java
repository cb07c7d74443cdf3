package io.cairn.client.admin;

import com.google.protobuf.ByteString;
import io.cairn.api.admin.BackupHead;
import io.cairn.api.admin.SaveBackupResponse;
import io.cairn.client.admin.Backups.BackupSaved;
import io.cairn.client.admin.ReusableFiles.CorruptFilesException;
import io.cairn.common.DeletedAtExit;
import io.cairn.common.DurableFiles;
import io.cairn.common.PrivateFiles;
import io.cairn.common.concurrent.TaskGroup;
import io.cairn.common.snapshot.CheckedText;
import io.cairn.common.snapshot.CorruptSnapshotException;
import io.cairn.common.snapshot.IncomingFiles;
import io.cairn.common.snapshot.IncomingFiles.Missing;
import io.cairn.common.snapshot.Manifest;
import io.cairn.common.snapshot.Manifest.FileSum;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Turns the messages of one SaveBackup call into a backup. {@link IncomingFiles} writes, verifies and syncs the files.
 * The manifest is written after them, and then a rename publishes the directory.
 */
final class BackupWriter implements AutoCloseable {
    private static final String STATE = "state";

    private final BackupRoot root;
    private final ReusableFiles earlier;
    private final Backups.Progress progress;
    private final DeletedAtExit partial;
    private final Path files;
    private final TaskGroup verifications = TaskGroup.onOwnThread("cairn-sync");

    /** The files that are shared with earlier backups, by name. */
    private final Map<String, FileSum> linked = new HashMap<>();

    /**
     * The reusable buffer for received data. The checksum and the write both need the data in native memory, so the
     * data is copied there only once.
     */
    private ByteBuffer buffer = ByteBuffer.allocateDirect(0);

    private @Nullable Transfer transfer;
    private @Nullable ByteString state;

    private long linkedBytes;

    /** The transfer that the first message announces. */
    private record Transfer(BackupHead head, Manifest manifest, IncomingFiles incoming) {}

    BackupWriter(BackupRoot root, ReusableFiles earlier, Backups.Progress progress) throws IOException {
        this.root = root;
        this.earlier = earlier;
        this.progress = progress;
        this.partial = root.begin();
        this.files = PrivateFiles.createDirectory(partial.directory().resolve(Manifest.FILES));
    }

    /** The peer broke the protocol or sent corrupt data. */
    static final class BrokenStreamException extends IOException {
        private static final long serialVersionUID = 1L;

        private BrokenStreamException(String message) {
            super(message);
        }
    }

    void take(SaveBackupResponse part) throws IOException, CorruptFilesException {
        switch (part.getPartCase()) {
            case HEAD -> begin(part.getHead());
            case DATA -> write(part.getData());
            case PROOF -> state = part.getProof();
            case PART_NOT_SET -> throw new BrokenStreamException("the peer sent an unknown message type");
        }
    }

    private void begin(BackupHead head) throws IOException, CorruptFilesException {
        if (transfer != null) {
            throw new BrokenStreamException("the peer sent a second header");
        }
        Manifest manifest = decode(head.getManifest());
        Transfer begun = new Transfer(
                head,
                manifest,
                new IncomingFiles(files, manifest, file -> {}, verifications, ConcurrentHashMap.newKeySet()));
        transfer = begun;
        for (Map.Entry<FileSum, Path> file :
                earlier.omitted(manifest, head.getKnowsNumbers()).entrySet()) {
            link(begun.incoming(), file.getKey(), file.getValue());
        }
        begun.incoming().scan();
        report(begun);
    }

    private static Manifest decode(ByteString manifest) throws BrokenStreamException {
        try {
            return Manifest.decode(manifest.toByteArray());
        } catch (CorruptSnapshotException e) {
            throw new BrokenStreamException("the peer sent an invalid manifest: " + e.reason());
        }
    }

    private void link(IncomingFiles incoming, FileSum file, Path from) throws IOException, CorruptFilesException {
        if (!incoming.link(from, file, false)) {
            throw new CorruptFilesException(List.of(file));
        }
        linked.put(file.name(), file);
        linkedBytes += file.size();
    }

    private void write(ByteString data) throws IOException {
        Transfer begun = transfer;
        Missing next = begun == null ? null : begun.incoming().nextMissing(0, Integer.MAX_VALUE);
        if (begun == null || next == null || data.size() > next.length()) {
            throw new BrokenStreamException("the peer sent more data than it announced");
        }
        if (data.isEmpty()) {
            return;
        }
        if (buffer.capacity() < data.size()) {
            buffer = ByteBuffer.allocateDirect(data.size());
        }
        data.copyTo(buffer.clear());
        begun.incoming().write(next.file(), next.offset(), buffer.flip());
        report(begun);
    }

    private void report(Transfer begun) {
        progress.update(
                begun.incoming().bytesReceived() - linkedBytes, begun.manifest().bytes() - linkedBytes);
    }

    /** Adds the label before the backup is published, so that a schedule never sees the backup without it. */
    void labelManual() throws BrokenStreamException {
        ByteString received = state;
        if (received == null) {
            // The backup is incomplete, which finish() reports.
            return;
        }
        try {
            List<String> lines = new ArrayList<>(CheckedText.decode(STATE, received.toByteArray()));
            lines.add("manual 1");
            state = ByteString.copyFrom(CheckedText.encode(lines));
        } catch (CorruptSnapshotException e) {
            throw new BrokenStreamException("the peer sent an invalid state: " + e.reason());
        }
    }

    BackupSaved finish() throws IOException, CorruptFilesException {
        Transfer begun = transfer;
        ByteString proof = state;
        if (begun == null || proof == null || begun.incoming().nextMissing(0, 1) != null) {
            throw new BrokenStreamException("the peer closed the stream before the backup was complete");
        }
        awaitVerified(begun.incoming());
        DurableFiles.sync(files);
        write(STATE, proof);
        write(Manifest.NAME, begun.head().getManifest());
        DurableFiles.sync(partial.directory());
        Path directory = root.publish(partial.directory(), begun.head().getRevision());
        int count = begun.manifest().files().size();
        long bytes = begun.manifest().bytes();
        return new BackupSaved(
                directory,
                begun.head().getPeer(),
                begun.head().getRevision(),
                count,
                bytes,
                count - linked.size(),
                bytes - linkedBytes);
    }

    /**
     * Waits until all files are verified. This includes the files linked from earlier backups, so that corruption does
     * not spread from backup to backup.
     */
    private void awaitVerified(IncomingFiles incoming) throws IOException, CorruptFilesException {
        verifications.finish();
        List<FileSum> corruptLinks = new ArrayList<>();
        for (CorruptSnapshotException corrupt : incoming.takeCorrupt()) {
            FileSum link = linked.get(corrupt.file());
            if (link == null) {
                throw new BrokenStreamException(corrupt.file() + " was corrupted in transit (checksum mismatch)");
            }
            corruptLinks.add(link);
        }
        if (!corruptLinks.isEmpty()) {
            throw new CorruptFilesException(corruptLinks);
        }
    }

    private void write(String name, ByteString content) throws IOException {
        DurableFiles.write(PrivateFiles.createFile(partial.directory().resolve(name)), content.toByteArray());
    }

    @Override
    public void close() throws IOException {
        try (partial) {
            if (transfer != null) {
                transfer.incoming().close();
            }
        }
    }
}
