package io.cairn.explorer;

import io.cairn.consensus.directory.RepairEvidence;
import io.cairn.consensus.ratis.RatisLog;
import io.cairn.consensus.ratis.storage.RaftLogContents;
import io.cairn.testkit.Directories;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/** The data directory of a peer, and the faults that can be injected into it. */
record PeerDisk(Path directory) {
    /**
     * The bytes that corrupt a table. They have the length of the magic number at the end of a table, which RocksDB
     * checks when it opens the table.
     */
    private static final byte[] GARBAGE = "damaged!".getBytes(StandardCharsets.US_ASCII);

    private static final String OPEN_SEGMENT = "log_inprogress_\\d+";

    /** An offset that lies within the first entry of any segment. */
    private static final int IN_FIRST_ENTRY = 30;

    private static final int SECTOR_BYTES = 512;

    /** One in this many sectors of a torn write is lost. */
    private static final int LOST_SECTOR_EVERY = 8;

    void wipe() {
        Directories.delete(directory);
    }

    /**
     * Corrupts the tables that the store shares with snapshots, so that the peer cannot recover from its snapshots.
     * Returns whether there are any such tables.
     */
    boolean corruptTables() throws IOException {
        boolean corrupted = false;
        for (Path file : Directories.files(directory.resolve("store"))) {
            if (file.toString().endsWith(".sst") && (int) Files.getAttribute(file, "unix:nlink") > 1) {
                try (FileChannel table = FileChannel.open(file, StandardOpenOption.WRITE)) {
                    table.write(ByteBuffer.wrap(GARBAGE), table.size() - GARBAGE.length);
                }
                corrupted = true;
            }
        }
        return corrupted;
    }

    /**
     * Flips a bit in each closed segment of the Raft log, and returns an action that flips them back. The peer may be
     * running.
     */
    Runnable corruptClosedSegments() {
        List<Path> closed = segments("log_\\d+-\\d+");
        Refused.unless(!closed.isEmpty(), "no closed segment");
        Runnable flip = () -> closed.forEach(PeerDisk::flipFirstEntry);
        flip.run();
        return flip;
    }

    private static void flipFirstEntry(Path segment) {
        try (FileChannel file = FileChannel.open(segment, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            ByteBuffer one = ByteBuffer.allocate(1);
            file.read(one, IN_FIRST_ENTRY);
            file.write(ByteBuffer.wrap(new byte[] {(byte) (one.get(0) ^ 1)}), IN_FIRST_ENTRY);
        } catch (NoSuchFileException purged) {
            // The peer has deleted the segment, and with it the corruption.
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    boolean hasInOpenSegment(String value) {
        return segments(OPEN_SEGMENT).stream().anyMatch(segment -> text(segment).contains(value));
    }

    /** Zeroes some of the sectors from this value to the end of the open segment, as if they had never been written. */
    void tearFrom(String value) throws IOException {
        Path segment = segments(OPEN_SEGMENT).get(0);
        byte[] bytes = Files.readAllBytes(segment);
        int first = text(segment).indexOf(value) / SECTOR_BYTES + 1;
        for (int at = first * SECTOR_BYTES; at < bytes.length; at += SECTOR_BYTES) {
            if (ThreadLocalRandom.current().nextInt(LOST_SECTOR_EVERY) == 0) {
                Arrays.fill(bytes, at, Math.min(bytes.length, at + SECTOR_BYTES), (byte) 0);
            }
        }
        Files.write(segment, bytes);
    }

    private List<Path> segments(String name) {
        return Directories.files(directory.resolve("raft")).stream()
                .filter(file -> String.valueOf(file.getFileName()).matches(name))
                .toList();
    }

    private static String text(Path file) {
        try {
            return Files.readString(file, StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Returns whether the peer has repaired itself. Deletes the {@link RepairEvidence} directory as an operator would,
     * because that directory prevents the next repair.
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

    void rollBack() throws IOException {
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
