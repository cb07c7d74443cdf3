package io.cairn.tools.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.cairn.api.admin.CommittedEntries;
import io.cairn.api.admin.CommittedEntry;
import io.cairn.api.admin.RaftMember;
import io.cairn.api.admin.RaftMembers;
import io.cairn.common.Bytes;
import io.cairn.store.Store;
import io.cairn.store.View;
import io.cairn.store.batch.BatchCodec;
import io.cairn.store.batch.EntryCodec;
import io.cairn.store.cluster.Tick;
import io.cairn.store.command.Batch;
import io.cairn.store.command.Command;
import io.cairn.store.command.Envelope;
import io.cairn.store.keys.Compact;
import io.cairn.store.keys.Put;
import io.cairn.store.machine.ActivateCode;
import io.cairn.store.machine.StoreCode;
import io.cairn.store.machine.Submit;
import io.cairn.store.machine.Upgrade;
import io.cairn.store.model.ClusterVersion;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.model.EntryId;
import io.cairn.store.model.MachineCode;
import io.cairn.store.model.Versions;
import io.cairn.store.rocksdb.StoreOptions;
import io.cairn.tools.PointInTime;
import io.cairn.tools.ToolException;
import io.cairn.tools.ToolListener;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ArchiveReplayTest {
    private static final long MEMBER = 7;
    private static final Command PUT = Put.of(Bytes.utf8("key"), Bytes.EMPTY);

    @TempDir
    Path directory;

    private final List<CommittedEntry> log = new ArrayList<>();
    private final List<CommittedEntries> files = new ArrayList<>();
    private Store store;

    /** Applies each entry when it is created, to compute the checksums that are archived with the entries. */
    private Store peer;

    /** Begins with a configuration, because a batch is applied only if its origin is a member. */
    @BeforeEach
    void begin(@TempDir Path other) throws IOException {
        store = Store.open(directory, StoreOptions.DEFAULTS);
        peer = Store.open(other, StoreOptions.DEFAULTS);
        peer.applyConfiguration(
                new EntryId(1, 1), new Configuration(List.of(new Participant(MEMBER, "h:1", true)), List.of()));
        RaftMember member = RaftMember.newBuilder()
                .setId(MEMBER)
                .setAddress("h:1")
                .setVoter(true)
                .build();
        log.add(CommittedEntry.newBuilder()
                .setTerm(1)
                .setConfiguration(RaftMembers.newBuilder().addCurrent(member))
                .build());
    }

    @AfterEach
    void close() {
        store.close();
        peer.close();
    }

    private void entry(long millis, Command... commands) {
        Batch batch = new Batch(
                MEMBER,
                1,
                1,
                log.size(),
                List.of(commands).stream().map(Envelope::of).toList());
        entry(ByteString.copyFrom(EntryCodec.encode(millis, List.of(BatchCodec.encode(batch)))));
        peer.apply(new EntryId(1, log.size()), millis, List.of(batch));
    }

    private void entry(ByteString commands) {
        log.add(CommittedEntry.newBuilder().setTerm(1).setCommands(commands).build());
    }

    /** Each file begins with the first entry, so the files overlap. */
    private void archive(long revision, long millis) throws IOException {
        try (View view = peer.view()) {
            archive(revision, millis, view.checksum());
        }
    }

    private void archive(long revision, long millis, int checksum) throws IOException {
        files.add(CommittedEntries.newBuilder()
                .setFirstIndex(1)
                .addAllEntries(log)
                .setStateIndex(log.size())
                .setRevision(revision)
                .setTimeMs(millis)
                .setChecksum(checksum)
                .build());
    }

    private static PointInTime at(long millis) {
        return new PointInTime.Time(Instant.ofEpochMilli(millis), Optional.empty());
    }

    private void replay(PointInTime target) throws IOException {
        new ArchiveReplay(
                        files.iterator()::next,
                        files.size(),
                        Optional.ofNullable(target),
                        true,
                        ArchiveReplay.Observer.NONE)
                .replay(store, ReplayMachine.NONE.drivers(), ToolListener.NONE);
    }

    private void assertRefused(Class<? extends Exception> kind, long lastMillis, String reason) {
        Exception failure = assertThrows(kind, () -> replay(at(lastMillis)));
        assertTrue(failure.getMessage().contains(reason), failure.getMessage());
    }

    @Test
    void shouldStopAtTheFirstLaterEntryEvenIfTheClockWentBack() throws Exception {
        entry(1000, PUT);
        archive(2, 1000);
        entry(2000, PUT);
        entry(2001, PUT);
        entry(1500, PUT);
        archive(5, 2001);

        replay(at(2000));

        assertEquals(
                List.of(3L, 3L),
                List.of(store.status().revision(), store.lastEntry().index()));
        assertRefused(ToolException.class, 1999, "specify an earlier one");
    }

    /** If the members' replays stopped at different entries, the members could not bootstrap a cluster together. */
    @Test
    void shouldStopAtTheEntryOfTheRevisionWhateverFollows() throws Exception {
        entry(1000, PUT, PUT, PUT);
        log.add(log.get(0));
        archive(4, 1000);
        entry(2000, PUT);
        archive(5, 2000);

        replay(new PointInTime.Revision(3));

        assertEquals(
                List.of(3L, 2L),
                List.of(store.status().revision(), store.lastEntry().index()));
    }

    @Test
    void shouldDeleteCompactedHistory() throws Exception {
        entry(1000, PUT, PUT, new Compact(3));
        archive(3, 1000);

        replay(null);

        assertEquals(0, store.tables().collectGarbage(10));
    }

    @Test
    void shouldRequestTheStateMachine() throws IOException {
        entry(1000, new Upgrade(ClusterVersion.latest(), new Versions.Machine("Bank", 2)));
        undecided(new Submit(Bytes.EMPTY));
        archive(2, 2000);
        assertRefused(
                ArchiveReplay.MissingCodeException.class,
                Long.MAX_VALUE,
                "version 2 of the state machine Bank: give it with --state-machine");
    }

    /** Adds an entry that the peer of this test, which has no state machine, does not apply. */
    private void undecided(Command command) {
        Batch batch = new Batch(MEMBER, 1, 1, log.size(), List.of(Envelope.of(command)));
        entry(ByteString.copyFrom(EntryCodec.encode(2000, List.of(BatchCodec.encode(batch)))));
    }

    private void activateKeptCode() {
        Bytes digest = Bytes.utf8("digest");
        entry(
                1000,
                new StoreCode(digest, 0, digest),
                new ActivateCode(new MachineCode("Bank", 1, "abc", digest, digest.length()), true));
    }

    @Test
    void shouldNotRunTheCodeOfABackupUnasked() throws IOException {
        activateKeptCode();
        undecided(new Submit(Bytes.EMPTY));
        archive(1, 2000);
        assertRefused(
                ArchiveReplay.MissingCodeException.class,
                Long.MAX_VALUE,
                "needs the state machine Bank: give the file that the cluster ran with --state-machine=FILE, or add"
                        + " --run-code");
    }

    @Test
    void shouldSkipWhatTheClusterSkipped() throws IOException {
        activateKeptCode();
        undecided(new Submit(Bytes.EMPTY));
        log.set(2, log.get(2).toBuilder().setSkipped(true).build());
        archive(1, 2000);

        new ArchiveReplay(files.iterator()::next, 1, Optional.empty(), false, ArchiveReplay.Observer.NONE)
                .replay(store, ReplayMachine.NONE.drivers(), ToolListener.NONE);

        assertEquals(List.of(3L), store.status().machine().skipped());
    }

    @Test
    void shouldNoticeAnotherResultThanTheClusterHad() throws IOException {
        entry(1000, PUT);
        archive(3, 1000);
        assertRefused(ToolException.class, Long.MAX_VALUE, "after entry 2, the replay differs");
    }

    /** A state machine's writes create no revision, so only the checksum reveals the difference. */
    @Test
    void shouldNoticeAnotherChecksum() throws IOException {
        entry(1000, new Tick());
        archive(1, 1000, 0);
        assertRefused(ToolException.class, Long.MAX_VALUE, "the replay differs");
    }

    @Test
    void shouldRejectTheEntriesOfANewerBuild() throws IOException {
        entry(ByteString.copyFrom(new byte[] {99}));
        archive(1, 0);
        assertRefused(ToolException.class, Long.MAX_VALUE, "cannot read entry 2");
    }
}
