package io.cairn.consensus.ratis.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.consensus.ratis.storage.HardStateFile.HardState;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests repair when the Ratis file with the term and vote, or Cairn's copy of that file, is corrupt or stale. */
class HardStateRecoveryTest {
    private static final RaftPeerId NOBODY = RaftStorageMetadata.getDefault().getVotedFor();
    private static final RaftStorageMetadata PROMISED = RaftStorageMetadata.valueOf(7, RaftPeerId.valueOf("b"));

    @TempDir
    Path directory;

    private WrittenRaftLog raftLog;
    private HardStateFile files;

    @BeforeEach
    void promise() throws IOException {
        raftLog = new WrittenRaftLog(directory, 9);
        files = new HardStateFile(raftLog.directory());
        persist(PROMISED);
        TermDurability durability = new TermDurability((what, cause) -> {
            throw new AssertionError(what, cause);
        });
        durability.watch(raftLog.directory());
        durability.open();
        durability.ensureVote(7);
    }

    private RaftStorage ratis() throws IOException {
        RaftStorage storage = RaftStorage.newBuilder()
                .setDirectory(raftLog.directory().getParent().toFile())
                .setOption(RaftStorage.StartupOption.RECOVER)
                .setLogCorruptionPolicy(CorruptionPolicy.EXCEPTION)
                .setStorageFreeSpaceMin(SizeInBytes.valueOf(0))
                .build();
        storage.initialize();
        return storage;
    }

    private void persist(RaftStorageMetadata metadata) throws IOException {
        try (RaftStorage storage = ratis()) {
            storage.getMetadataFile().persist(metadata);
        }
    }

    /** Runs the repair and returns the metadata that Ratis reads at startup. */
    private RaftStorageMetadata started(long storeTerm) throws IOException {
        raftLog.files().recoverHardState(storeTerm);
        try (RaftStorage storage = ratis()) {
            return storage.getMetadataFile().getMetadata();
        }
    }

    @Test
    @Tag("thorough")
    void shouldRestoreTermAndVoteAfterAnyFlippedBit() throws IOException {
        for (String name : new String[] {HardStateFile.RATIS, HardStateFile.COPY}) {
            Path file = raftLog.directory().resolve(name);
            byte[] right = Files.readAllBytes(file);
            for (int bit = 0; bit < right.length * Byte.SIZE; bit++) {
                byte[] wrong = right.clone();
                wrong[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
                Files.write(file, wrong);
                assertEquals(PROMISED, started(3), "bit " + bit + " of " + file);
                assertEquals(Optional.of(new HardState(7, "b")), files.copied(), "bit " + bit + " of " + file);
                Files.write(file, right);
            }
        }
    }

    /** Ratis wrote a vote, but the process died before the copy was made, so the vote was never sent. */
    @Test
    void shouldRevertAStateThatWasNeverSent() throws IOException {
        persist(RaftStorageMetadata.valueOf(8, RaftPeerId.valueOf("c")));

        try (Warnings warnings = new Warnings(HardStateRecovery.class)) {
            assertEquals(PROMISED, started(7));
            assertEquals(0, warnings.count(), "any stop can leave that");

            persist(RaftStorageMetadata.valueOf(6, NOBODY));
            assertEquals(PROMISED, started(7));
            assertEquals(1, warnings.count(), "only damage can");
        }
    }

    /** The leader of a later term sent entries, and this process died before it replied. */
    @Test
    void shouldNotFallBehindItsOwnLogNorItsStore() throws IOException {
        raftLog.put(7, 1, "a").put(9, 2, "b").open(100);
        persist(RaftStorageMetadata.valueOf(9, NOBODY));
        assertEquals(RaftStorageMetadata.valueOf(9, NOBODY), started(7));
        assertEquals(RaftStorageMetadata.valueOf(12, NOBODY), started(12));
    }

    @Test
    void shouldFindTheLastTermBehindTheGapOfAnInterruptedPurge() throws IOException {
        raftLog.put(7, 1, "a").close();
        raftLog.from(10).put(9, 2, "b").open(100);
        persist(RaftStorageMetadata.valueOf(9, NOBODY));
        assertEquals(RaftStorageMetadata.valueOf(9, NOBODY), started(7));
    }

    /** A power loss can revert the Ratis file to its previous content while the copy survives. */
    @Test
    void shouldUseTheCopyWhenItIsAhead() throws IOException {
        persist(RaftStorageMetadata.valueOf(6, RaftPeerId.valueOf("a")));
        assertEquals(PROMISED, started(5));
        persist(RaftStorageMetadata.valueOf(7, NOBODY));
        assertEquals(PROMISED, started(5));
    }

    @Test
    void shouldCopyWhatAnEarlierBuildWrote() throws IOException {
        Files.delete(raftLog.directory().resolve(HardStateFile.COPY));
        assertEquals(PROMISED, started(3));
        assertEquals(Optional.of(new HardState(7, "b")), files.copied());
    }

    @Test
    void shouldRejectWhenNeitherCanBeRead() throws IOException {
        Path file = raftLog.directory().resolve(HardStateFile.RATIS);
        Files.writeString(file, "tern=7\n");
        Files.writeString(raftLog.directory().resolve(HardStateFile.COPY), "x", StandardCharsets.US_ASCII);
        IOException refused =
                assertThrows(IOException.class, () -> raftLog.files().recoverHardState(3));
        assertTrue(refused.getMessage().contains(file.toString()), refused.getMessage());
    }

    @Test
    void shouldLeaveADirectoryAloneThatRatisHasNotSeen() throws IOException {
        WrittenRaftLog empty = new WrittenRaftLog(directory, 10);
        empty.files().recoverHardState(0);
        assertFalse(Files.exists(empty.directory().resolve(HardStateFile.COPY)));
    }
}
