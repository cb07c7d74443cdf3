package io.cairn.client.admin;

import com.google.protobuf.ByteString;
import io.cairn.api.admin.BackupFile;
import io.cairn.api.admin.BackupHead;
import io.cairn.api.admin.SaveBackupResponse;
import io.cairn.client.admin.Backups.BackupSaved;
import io.cairn.common.DurableFiles;
import io.cairn.common.concurrent.TaskGroup;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Writes one backup: syncs all files, writes the manifest last, then publishes the directory by a rename. */
final class BackupWriter implements AutoCloseable {
    static final String MANIFEST = "manifest";
    static final String FILES = "files";
    private static final String STATE = "state";

    /** Valid file names. The pattern keeps a peer from naming files outside the backup's directory. */
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_-][A-Za-z0-9._-]*");

    private final BackupRoot root;
    private final ReusableFiles earlier;
    private final Backups.Progress progress;
    private final BackupRoot.Partial partial;
    private final Path partialDir;
    private final Deque<BackupFile> missing = new ArrayDeque<>();
    /** The disk writes one file while the next one arrives. */
    private final TaskGroup syncs = TaskGroup.onOwnThread("cairn-sync");
    /** The checksum and the write both need the data in native memory, so it is copied there once. */
    private ByteBuffer buffer = ByteBuffer.allocateDirect(0);

    private final CRC32C sum = new CRC32C();
    private @Nullable BackupHead head;
    private @Nullable ByteString stateFile;
    private @Nullable FileChannel open;
    private int missingFiles;
    private long missingBytes;
    private long received;

    BackupWriter(BackupRoot root, ReusableFiles earlier, Backups.Progress progress) throws IOException {
        this.root = root;
        this.earlier = earlier;
        this.progress = progress;
        this.partial = root.begin();
        this.partialDir = partial.partialDir();
        BackupRoot.createDirectory(partialDir.resolve(FILES));
    }

    /** The peer broke the protocol or sent damaged data. */
    static final class BrokenStreamException extends IOException {
        private static final long serialVersionUID = 1L;

        private BrokenStreamException(String message) {
            super(message);
        }
    }

    void take(SaveBackupResponse part) throws IOException, ReusableFiles.DamagedFilesException {
        switch (part.getPartCase()) {
            case HEAD -> begin(part.getHead());
            case DATA -> write(part.getData());
            case PROOF -> stateFile = part.getProof();
            case PART_NOT_SET -> throw new BrokenStreamException("the peer sent an unknown message type");
        }
    }

    private void begin(BackupHead first) throws IOException, ReusableFiles.DamagedFilesException {
        if (head != null) {
            throw new BrokenStreamException("the peer sent a second header");
        }
        head = first;
        for (BackupFile file : first.getFilesList()) {
            if (!NAME.matcher(file.getName()).matches()) {
                throw new BrokenStreamException("the peer sent an invalid file name");
            }
            if (earlier.has(file)) {
                earlier.link(file, path(file));
            } else {
                missing.add(file);
                missingFiles++;
                missingBytes += file.getSize();
            }
        }
        progress.update(0, missingBytes);
        next();
    }

    private Path path(BackupFile file) {
        return partialDir.resolve(FILES).resolve(file.getName());
    }

    /** Opens the next file that will be sent. An empty file is complete at once. */
    private void next() throws IOException {
        for (BackupFile file = missing.peek(); file != null; file = missing.peek()) {
            sum.reset();
            open = FileChannel.open(BackupRoot.createFile(path(file)), StandardOpenOption.WRITE);
            if (file.getSize() > 0) {
                return;
            }
            complete(file);
        }
    }

    private void write(ByteString data) throws IOException {
        BackupFile file = missing.peek();
        FileChannel channel = open;
        if (file == null || channel == null || channel.position() + data.size() > file.getSize()) {
            throw new BrokenStreamException("the peer sent more data than it announced");
        }
        if (buffer.capacity() < data.size()) {
            buffer = ByteBuffer.allocateDirect(data.size());
        }
        data.copyTo(buffer.clear());
        sum.update(buffer.flip());
        for (buffer.rewind(); buffer.hasRemaining(); ) {
            channel.write(buffer);
        }
        received += data.size();
        progress.update(received, missingBytes);
        if (channel.position() == file.getSize()) {
            complete(file);
            next();
        }
    }

    private void complete(BackupFile file) throws IOException {
        FileChannel channel = open;
        if (channel != null) {

            channel.close();
        }
        open = null;
        missing.remove();
        syncs.requireNoFailure();
        syncs.submit(() -> DurableFiles.sync(path(file)));
        if ((int) sum.getValue() != file.getCrc32C()) {
            throw new BrokenStreamException(file.getName() + " was corrupted in transit (checksum mismatch)");
        }
    }

    BackupSaved finish() throws IOException, ReusableFiles.DamagedFilesException {
        BackupHead begun = head;
        ByteString state = stateFile;
        if (begun == null || state == null || !missing.isEmpty()) {
            throw new BrokenStreamException("the peer closed the stream before the backup was complete");
        }
        ReusableFiles.check(
                partialDir.resolve(FILES),
                begun.getFilesList().stream().filter(earlier::has).toList());
        syncs.finish();
        DurableFiles.sync(partialDir.resolve(FILES));
        write(STATE, state);
        write(MANIFEST, begun.getManifest());
        DurableFiles.sync(partialDir);
        Path directory = root.publish(partialDir, begun.getRevision());
        long bytes =
                begun.getFilesList().stream().mapToLong(BackupFile::getSize).sum();
        return new BackupSaved(
                directory,
                begun.getPeer(),
                begun.getRevision(),
                begun.getFilesCount(),
                bytes,
                missingFiles,
                missingBytes);
    }

    private void write(String name, ByteString content) throws IOException {
        Path file = BackupRoot.createFile(partialDir.resolve(name));
        Files.write(file, content.toByteArray());
        DurableFiles.sync(file);
    }

    @Override
    public void close() throws IOException {
        syncs.close();
        FileChannel channel = open;
        if (channel != null) {
            channel.close();
        }
        partial.close();
    }
}
