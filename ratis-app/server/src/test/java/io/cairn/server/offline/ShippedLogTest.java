package io.cairn.server.offline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.cairn.api.admin.CommittedEntries;
import io.cairn.api.admin.CommittedEntry;
import io.cairn.api.admin.RaftMember;
import io.cairn.api.admin.RaftMembers;
import io.cairn.common.Bytes;
import io.cairn.statemachine.ClusterVersion;
import io.cairn.statemachine.Configuration;
import io.cairn.statemachine.Configuration.Participant;
import io.cairn.statemachine.Position;
import io.cairn.statemachine.Versions;
import io.cairn.statemachine.command.Batch;
import io.cairn.statemachine.command.BatchCodec;
import io.cairn.statemachine.command.Command;
import io.cairn.statemachine.command.EntryCodec;
import io.cairn.statemachine.command.Operation.Put;
import io.cairn.statemachine.store.Store;
import io.cairn.statemachine.store.StoreOptions;
import io.cairn.statemachine.store.View;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ShippedLogTest {
    private static final long MEMBER = 7;
    private static final Command PUT = Put.of(Bytes.utf8("key"), Bytes.EMPTY);

    @TempDir
    Path directory;

    private final List<CommittedEntry> log = new ArrayList<>();
    private final ByteArrayOutputStream input = new ByteArrayOutputStream();
    private Store store;
    private int files;

    /** Applies the entries as they are made, for the checksums that it ships with them. */
    private Store peer;

    /** Batches count only once a configuration has their origin. */
    @BeforeEach
    void begin(@TempDir Path other) throws IOException {
        store = Store.open(directory, StoreOptions.DEFAULTS);
        peer = Store.open(other, StoreOptions.DEFAULTS);
        peer.applyConfiguration(
                new Position(1, 1), new Configuration(List.of(new Participant(MEMBER, "h:1", true)), List.of()));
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
        Batch batch = new Batch(MEMBER, 1, 1, log.size(), List.of(commands));
        entry(ByteString.copyFrom(EntryCodec.encode(millis, List.of(BatchCodec.encode(batch)))));
        peer.apply(new Position(1, log.size()), millis, List.of(batch));
    }

    private void entry(ByteString commands) {
        log.add(CommittedEntry.newBuilder().setTerm(1).setCommands(commands).build());
    }

    /** Each file begins with the first entry, so they overlap. */
    private void ship(long revision, long millis) throws IOException {
        try (View view = peer.view()) {
            ship(revision, millis, view.checksum());
        }
    }

    private void ship(long revision, long millis, int checksum) throws IOException {
        CommittedEntries.newBuilder()
                .setFirstIndex(1)
                .addAllEntries(log)
                .setStateIndex(log.size())
                .setRevision(revision)
                .setTimeMs(millis)
                .setChecksum(checksum)
                .build()
                .writeDelimitedTo(input);
        files++;
    }

    private void replay(long lastRevision, long lastMillis) throws IOException, OfflineException {
        new ShippedLog(new ByteArrayInputStream(input.toByteArray()), files, lastRevision, lastMillis, true)
                .replay(store, null, new Report(new PrintStream(OutputStream.nullOutputStream())));
    }

    private void assertRefused(long lastMillis, String reason) {
        OfflineException failure = assertThrows(OfflineException.class, () -> replay(ShippedLog.NO_LIMIT, lastMillis));
        assertTrue(failure.getMessage().contains(reason), failure.getMessage());
    }

    @Test
    void shouldStopAtTheFirstLaterEntryEvenIfTheClockWentBack() throws Exception {
        entry(1000, PUT);
        ship(2, 1000);
        entry(2000, PUT);
        entry(2001, PUT);
        entry(1500, PUT);
        ship(5, 2001);

        replay(ShippedLog.NO_LIMIT, 2000);

        assertEquals(List.of(3L, 3L), List.of(store.revision(), store.position().index()));
        assertRefused(1999, "specify an earlier one");
    }

    /** Members that stopped at different entries would not found a cluster. */
    @Test
    void shouldStopAtTheEntryOfTheRevisionWhateverFollows() throws Exception {
        entry(1000, PUT, PUT, PUT);
        log.add(log.get(0));
        ship(4, 1000);
        entry(2000, PUT);
        ship(5, 2000);

        replay(3, ShippedLog.NO_LIMIT);

        assertEquals(List.of(3L, 2L), List.of(store.revision(), store.position().index()));
    }

    @Test
    void shouldDeleteCompactedHistory() throws Exception {
        entry(1000, PUT, PUT, new Command.Compact(3));
        ship(3, 1000);

        replay(ShippedLog.NO_LIMIT, ShippedLog.NO_LIMIT);

        assertEquals(0, store.collectGarbage(10));
    }

    @Test
    void shouldNotTakeTheEndOfItsInputForTheEndOfTheLog() throws IOException {
        ship(1, 0);
        files++;
        assertRefused(ShippedLog.NO_LIMIT, "only 1 of 2 files");
    }

    @Test
    void shouldAskForTheStateMachine() throws IOException {
        entry(1000, new Command.Upgrade(ClusterVersion.latest(), new Versions.Machine("Bank", 2)));
        entry(2000, PUT);
        ship(2, 2000);
        assertRefused(ShippedLog.NO_LIMIT, "version 2 of the state machine Bank: give it with --state-machine");
    }

    @Test
    void shouldNoticeAnotherResultThanTheClusterHad() throws IOException {
        entry(1000, PUT);
        ship(3, 1000);
        assertRefused(ShippedLog.NO_LIMIT, "after entry 2, the replay differs");
    }

    /** What a state machine writes makes no revision. */
    @Test
    void shouldNoticeAnotherChecksum() throws IOException {
        entry(1000, new Command.Tick());
        ship(1, 1000, 0);
        assertRefused(ShippedLog.NO_LIMIT, "the replay differs");
    }

    @Test
    void shouldRefuseTheEntriesOfANewerBuild() throws IOException {
        entry(ByteString.copyFrom(new byte[] {99}));
        ship(1, 0);
        assertRefused(ShippedLog.NO_LIMIT, "cannot read entry 2");
    }
}
