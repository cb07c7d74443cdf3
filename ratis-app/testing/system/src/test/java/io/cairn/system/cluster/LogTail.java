package io.cairn.system.cluster;

import io.cairn.consensus.ratis.RatisLog;
import io.cairn.consensus.ratis.storage.RaftLogContents;
import io.cairn.consensus.ratis.storage.WrittenRaftLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import java.util.UUID;

/**
 * The end of the newest log segment of a stopped peer.
 *
 * @param offset the position just after the last entry
 */
record LogTail(Path file, RaftLogContents contents, long offset) {
    static LogTail of(Path file) throws IOException {
        Path group = file.getParent().getParent();
        long cluster = UUID.fromString(group.getFileName().toString()).getMostSignificantBits();
        byte[] bytes = Files.readAllBytes(file);
        // To find the end of the last entry, append a garbage byte. The reader then reports corruption at the offset
        // where the next entry should start.
        byte[] followed = Arrays.copyOf(bytes, bytes.length + 1);
        followed[bytes.length] = 1;
        Files.write(file, followed);
        RaftLogContents contents = RatisLog.files(group.getParent(), cluster).read(0, null);
        Files.write(file, bytes);
        return new LogTail(
                file, contents, Objects.requireNonNull(contents.corruption()).offset());
    }

    byte[] nextEntry(String key) {
        return WrittenRaftLog.putBytes(contents.last().term(), contents.last().index() + 1, key);
    }

    /** The file's contents up to the last entry, followed by these bytes and then zeros. */
    byte[] followedBy(byte[] more, int zeros) throws IOException {
        byte[] bytes = Arrays.copyOf(Files.readAllBytes(file), (int) offset + more.length + zeros);
        Arrays.fill(bytes, (int) offset, bytes.length, (byte) 0);
        System.arraycopy(more, 0, bytes, (int) offset, more.length);
        return bytes;
    }
}
