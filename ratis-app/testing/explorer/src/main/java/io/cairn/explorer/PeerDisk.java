package io.cairn.explorer;

import io.cairn.consensus.bootstrap.RepairEvidence;
import io.cairn.consensus.ratis.RatisLog;
import io.cairn.consensus.ratis.storage.RaftLogContents;
import io.cairn.testkit.Directories;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.stream.Stream;

/** The data directory of a peer, and what may happen to it while the peer is down. */
record PeerDisk(Path directory) {
    /**
     * The bytes that damage a table. They have the length of the magic number at the end of a table, which RocksDB
     * checks when it opens the table.
     */
    private static final byte[] GARBAGE = "damaged!".getBytes(StandardCharsets.US_ASCII);

    void wipe() {
        Directories.delete(directory);
    }

    /**
     * Damages the tables that the store shares with snapshots, so that the peer cannot recover from its snapshots.
     * Returns whether there are any such tables.
     */
    boolean damage() throws IOException {
        boolean damaged = false;
        for (Path file : Directories.files(directory.resolve("store"))) {
            if (file.toString().endsWith(".sst") && (int) Files.getAttribute(file, "unix:nlink") > 1) {
                try (FileChannel table = FileChannel.open(file, StandardOpenOption.WRITE)) {
                    table.write(ByteBuffer.wrap(GARBAGE), table.size() - GARBAGE.length);
                }
                damaged = true;
            }
        }
        return damaged;
    }

    /**
     * Whether the peer has repaired itself. Removes the evidence as an operator would, since the evidence prevents the
     * next repair.
     */
    boolean takeRepairEvidence() {
        RepairEvidence evidence = RepairEvidence.in(directory);
        boolean repaired = evidence.time().isPresent();
        Directories.delete(evidence.directory());
        return repaired;
    }

    void save() throws IOException {
        Directories.delete(copy());
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path path : all.toList()) {
                Files.copy(path, copy().resolve(directory.relativize(path)), StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
    }

    boolean isSaved() {
        return Files.exists(copy());
    }

    void setBack() throws IOException {
        wipe();
        Files.move(copy(), directory);
    }

    RaftLogContents raftLog(long clusterId, long applied) {
        try {
            return RatisLog.files(directory.resolve("raft"), clusterId).read(applied, null);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Path copy() {
        return Path.of(directory + ".saved");
    }
}
