package io.cairn.consensus.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.snapshot.SnapshotInfo;
import io.cairn.consensus.directory.DataDirectory;
import io.cairn.consensus.directory.StartedDirectory;
import io.cairn.consensus.ratis.convert.RaftIds;
import io.cairn.consensus.recovery.SnapshotInstall;
import io.cairn.store.Store;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.model.EntryId;
import io.cairn.store.rocksdb.StoreOptions;
import io.cairn.store.snapshot.Snapshot;
import io.cairn.store.snapshot.SnapshotStore;
import io.cairn.testkit.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a running peer installs a real snapshot. Peer 1 knows of three members, whereas the snapshot has five. The
 * test forges the requests of the leader, peer 2. Indices are in Ratis' numbering.
 */
class LiveInstallIT {
    private static final long CLUSTER = 9;
    private static final TermIndex FIRST = TermIndex.valueOf(1, 0);
    private static final TermIndex SNAPSHOT = TermIndex.valueOf(2, 5);

    @TempDir
    Path own;

    @TempDir
    Path theirs;

    private final int port = Ports.free();
    private DataDirectory directory;
    private Store store;
    private SnapshotStore snapshots;
    private RatisServer server;

    private final Delivered consumer = new Delivered() {

        @Override
        public CompletableFuture<@Nullable EntryId> fetch(long leader, EntryId first, Configuration members) {
            return CompletableFuture.completedFuture(RaftIds.entryId(SNAPSHOT));
        }

        @Override
        public void install() throws IOException {
            last = new SnapshotInstall(directory, store, snapshots).of(snapshotOfFive());
            purgeLimit.reset(last);
        }
    };

    @BeforeEach
    void start() throws Exception {
        directory = StartedDirectory.open(own, CLUSTER);
        store = Store.open(directory.store(), StoreOptions.DEFAULTS);
        snapshots = SnapshotStore.open(directory.snapshots(), 2);
        server = consumer.raft(
                new RatisServer.Options(directory.raft(), 1, "127.0.0.1", port, Duration.ofHours(1)),
                CLUSTER,
                voters(3));
        server.start(CLUSTER);
        server.acceptRaftCalls();
        LogEntryProto.Builder three = LogEntryProto.newBuilder().setTerm(1);
        voters(3)
                .current()
                .forEach(voter -> three.getConfigurationEntryBuilder()
                        .addPeers(RaftIds.peer(voter).getRaftPeerProto()));
        assertTrue(ForgedHeartbeat.isTaken(request(1).addEntries(three).build(), port));
    }

    @AfterEach
    void stop() throws IOException {
        List<String> failures = List.copyOf(consumer.failures);
        server.close();
        store.close();
        directory.close();
        assertEquals(List.of(), failures);
    }

    @Test
    void shouldDropEntriesThatTheSnapshotContradicts() throws Exception {
        append(FIRST, 1, 8);
        install();
        append(SNAPSHOT, 2, 6);
        assertNotEquals(
                TermIndex.valueOf(1, 5),
                Objects.requireNonNull(server.raft().division()).getRaftLog().getTermIndex(5));
    }

    @Test
    void shouldKeepTheMembersOfTheSnapshotAfterTheNextAppend() throws Exception {
        install();
        append(SNAPSHOT, 2, 10);
        assertEquals(5, server.raft().configuration().current().size());
    }

    private Snapshot snapshotOfFive() throws IOException {
        EntryId at = RaftIds.entryId(SNAPSHOT);
        try (Store leaders = Store.open(theirs.resolve("store"), StoreOptions.DEFAULTS)) {
            leaders.applyConfiguration(at, voters(5));
            snapshots.create(
                    new SnapshotInfo(at.term(), at.index(), 1, 1, CLUSTER), leaders::writeCheckpoint, () -> false);
        }
        return Objects.requireNonNull(snapshots.newest());
    }

    private void install() throws Exception {
        assertEquals(
                InstallSnapshotResult.SNAPSHOT_INSTALLED,
                new ForgedInstall(CLUSTER, SNAPSHOT.getTerm(), 2, 1, 4).askedAt(port));
    }

    /** Appends the entries after {@code previous}, up to the index {@code last}. */
    private void append(TermIndex previous, long term, long last) throws Exception {
        AppendEntriesRequestProto.Builder append = request(term).setPreviousLog(previous.toProto());
        LongStream.rangeClosed(previous.getIndex() + 1, last)
                .forEach(index -> append.addEntriesBuilder()
                        .setTerm(term)
                        .setIndex(index)
                        .setMetadataEntry(MetadataProto.getDefaultInstance()));
        assertTrue(ForgedHeartbeat.isTaken(append.build(), port));
    }

    private AppendEntriesRequestProto.Builder request(long term) {
        return new ForgedHeartbeat(CLUSTER, term, 2, 1, 0).request().toBuilder().setLeaderCommit(-1);
    }

    private static Configuration voters(int count) {
        return new Configuration(
                LongStream.rangeClosed(1, count)
                        .mapToObj(id -> new Participant(id, "127.0.0.1:1", true))
                        .toList(),
                List.of());
    }
}
