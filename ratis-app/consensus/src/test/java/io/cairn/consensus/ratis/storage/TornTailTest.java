package io.cairn.consensus.ratis.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.consensus.ratis.storage.RaftLogContents.RaftLogCorruption;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Generates torn writes and bit rot in a segment that holds one synced entry and one write of further entries. */
@Tag("thorough")
class TornTailTest {
    private static final int SECTOR = 512;
    private static final int PREALLOCATED = 2 * SECTOR;
    private static final long TERM = 300;

    private final Random random = new Random(1);

    @TempDir
    Path directory;

    private WrittenRaftLog raftLog;
    private Path segment;
    private byte[] whole;
    private int writeBegin;

    @BeforeEach
    void create() throws IOException {
        raftLog = new WrittenRaftLog(directory, 9).term(TERM).synced(1);
    }

    /** @param shift shifts the write relative to the sector boundaries */
    private void write(int shift, byte[]... entries) throws IOException {
        writeBegin = raftLog.from(1).data(TERM, noise(200 + shift)).offset();
        for (byte[] entry : entries) {
            raftLog.data(TERM, entry);
        }
        segment = raftLog.open(PREALLOCATED);
        whole = Files.readAllBytes(segment);
    }

    private byte[] noise(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    /** Returns a value that contains whole sectors of zeros. */
    private byte[] sparse(int length) {
        byte[] bytes = noise(length);
        Arrays.fill(bytes, 30, length, (byte) 0);
        return bytes;
    }

    /** @param lost selects sectors by their number within the write */
    private byte[] without(IntPredicate lost) {
        byte[] torn = whole.clone();
        for (int sector = 0; sector < sectors(); sector++) {
            int begin = (writeBegin / SECTOR + sector) * SECTOR;
            if (lost.test(sector)) {
                Arrays.fill(torn, Math.max(begin, writeBegin), begin + SECTOR, (byte) 0);
            }
        }
        return torn;
    }

    private int sectors() {
        return (whole.length - PREALLOCATED - 1) / SECTOR - writeBegin / SECTOR + 1;
    }

    private RaftLogContents read(byte[] bytes) throws IOException {
        // Unlike Files.write, this does not make ext4 write the file out each time.
        try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
            file.write(bytes);
            file.setLength(bytes.length);
        }
        return raftLog.files().read(0, null);
    }

    private void assertAccepted(byte[] torn, String what) throws IOException {
        RaftLogContents contents = read(torn);
        RaftLogCorruption corruption = contents.corruption();
        assertTrue(corruption == null || corruption.torn(), what + ": " + corruption);
        assertTrue(contents.last().index() >= 1, what);
    }

    /** The shifts put the sector boundaries into every byte of the lengths, the headers and the checksums. */
    @Test
    void shouldAcceptEverySubsetOfSectorsAtEveryAlignment() throws IOException {
        for (int shift = 0; shift < SECTOR; shift++) {
            write(shift, noise(600), noise(40), noise(300));
            for (int subset = 0; subset < 1 << sectors(); subset++) {
                int lost = subset;
                assertAccepted(without(sector -> (lost >> sector & 1) == 1), "shift " + shift + ", subset " + subset);
            }
        }
    }

    /** The crash may also leave the file at an earlier length. */
    @Test
    void shouldAcceptRandomTearsOfLongWrites() throws IOException {
        for (int trial = 0; trial < 500; trial++) {
            byte[][] entries = new byte[1 + random.nextInt(6)][];
            Arrays.setAll(entries, i -> random.nextBoolean() ? noise(30 + random.nextInt(9000)) : sparse(3000));
            write(random.nextInt(SECTOR), entries);
            int oneIn = 2 + random.nextInt(20);
            byte[] torn = without(sector -> random.nextInt(oneIn) == 0);
            int length = random.nextBoolean() ? torn.length : random.nextInt(writeBegin, torn.length);
            assertAccepted(Arrays.copyOf(torn, length), "trial " + trial);
        }
    }

    @Test
    void shouldCutTheIntactEntriesAfterAHoleToo() throws IOException {
        write(0, noise(40), noise(20_000), noise(40));
        RaftLogCorruption corruption = read(without(sector -> sector / 8 == 2)).corruption();
        assertNotNull(corruption);

        raftLog.files().cut(corruption);

        assertEquals(corruption.offset(), Files.size(segment));
        assertNull(raftLog.files().read(0, null).corruption());
        assertEquals(2, raftLog.files().read(0, null).last().index());
    }

    @Test
    void shouldRejectTheSameBytesOnceTheWriteWasSynced() throws IOException {
        write(0, noise(600), noise(40), noise(2000));
        raftLog.synced(4);
        for (int subset = 1; subset < 1 << sectors(); subset++) {
            int lost = subset;
            RaftLogContents contents = read(without(sector -> (lost >> sector & 1) == 1));
            RaftLogCorruption corruption = contents.corruption();
            // A Raft log that only ends early is rejected later, when it is compared with the synced index.
            assertTrue(corruption == null ? contents.last().index() < 4 : !corruption.torn(), "subset " + subset);
        }
    }

    /** After a power loss the synced index may lag, so that it does not cover an acknowledged entry. */
    @Test
    void shouldRejectEveryFlippedBitAboveTheSyncedIndexAlsoAlongsideBlankSectors() throws IOException {
        write(0, sparse(3 * SECTOR));
        for (int bit = writeBegin * Byte.SIZE; bit < (whole.length - PREALLOCATED) * Byte.SIZE; bit++) {
            byte[] flipped = whole.clone();
            flipped[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
            assertRefused(flipped, "bit " + bit);
        }
    }

    /** The last sector holds only a part of the checksum, which may be zero by chance. */
    @Test
    void shouldRejectAChangedByteAtEveryAlignment() throws IOException {
        for (int shift = 0; shift < SECTOR; shift++) {
            write(shift, noise(600));
            byte[] changed = whole.clone();
            changed[writeBegin + 300] ^= (byte) 0xff;
            assertRefused(changed, "shift " + shift);
        }
    }

    @Test
    void shouldRejectASectorOfGarbage() throws IOException {
        write(0, noise(3000));
        byte[] overwritten = whole.clone();
        System.arraycopy(noise(SECTOR), 0, overwritten, 2 * SECTOR, SECTOR);
        assertRefused(overwritten, "garbage");
    }

    private void assertRefused(byte[] damaged, String what) throws IOException {
        RaftLogCorruption corruption = read(damaged).corruption();
        assertNotNull(corruption, what);
        assertFalse(corruption.torn(), what);
    }
}
