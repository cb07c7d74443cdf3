package io.cairn.consensus.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.Bytes;
import io.cairn.common.concurrent.Clock;
import io.cairn.store.Store;
import io.cairn.store.batch.Entry;
import io.cairn.store.command.Batch;
import io.cairn.store.command.Envelope;
import io.cairn.store.keys.Put;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.model.EntryId;
import io.cairn.store.model.FaultException;
import io.cairn.store.rocksdb.StoreOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ApplierTest {
    private static final List<Participant> TWO = List.of(new Participant(1, "1", true), new Participant(2, "2", true));

    @TempDir
    Path directory;

    private AppliedEntries entries;
    private Applier applier;

    @BeforeEach
    void begin() throws IOException {
        entries = new AppliedEntries(directory);
        applier = entries.applier();
        entries.configuration(TWO);
    }

    @AfterEach
    void close() {
        entries.close();
    }

    private static Batch own(long incarnation, long nonce, long sequence) {
        return new Batch(
                1, incarnation, nonce, sequence, List.of(Envelope.of(Put.of(Bytes.utf8("k"), Bytes.utf8("v")))));
    }

    private static EntryId at(long index) {
        return new EntryId(1, index);
    }

    @Test
    void shouldTakeEntriesInOrder() {
        entries.put();
        entries.advance();
        entries.put();
        assertEquals(at(4), applier.delivered());
        assertEquals(4, entries.progress().appliedIndex().get());
        assertEquals(4, entries.progress().lastChange());
        assertEquals(200, entries.progress().meter().bytes());
    }

    @Test
    void shouldApplyEntriesThatAreAlreadyCommittedTogether() {
        entries.committed = 4;
        entries.put();
        entries.put();
        assertEquals(at(1), entries.store().lastEntry());

        entries.put();

        assertEquals(at(4), entries.store().lastEntry());
        assertEquals(4, entries.progress().appliedIndex().get());
    }

    /** The leader answers a request for the read index with the last change, once it has applied the commit index. */
    @Test
    void shouldNotCompleteAReadBeforeTheLastChangeIncludesTheWholeRun() {
        CompletableFuture<Long> readIndex = entries.progress()
                .appliedIndex()
                .reach(4)
                .thenApply(reached -> entries.progress().lastChange());
        entries.committed = 4;

        entries.put();
        entries.put();
        entries.put();

        assertEquals(4, readIndex.getNow(0L));
    }

    /** An out-of-order Raft callback must never be applied as an entry. */
    @Test
    void shouldStopAtAGap() {
        assertThrows(FaultException.class, () -> applier.apply(at(3), new Entry(0, List.of(own(7, 99, 1))), 1));
        assertThrows(FaultException.class, () -> applier.configuration(at(500), new Configuration(TWO, List.of())));
        assertThrows(FaultException.class, () -> applier.advance(at(3)));
        assertThrows(
                FaultException.class,
                () -> applier.apply(at(1), new Entry(0, List.of(own(7, 99, 1))), 1),
                "a step back");
        assertEquals(at(1), applier.delivered());
        assertEquals(at(1), entries.store().lastEntry());
    }

    @Test
    void shouldNotCountAConfigurationTwice() {
        entries.configuration(TWO);
        entries.told.clear();
        applier.advance(at(entries.last()));
        assertEquals(at(2), applier.delivered());
        assertEquals(List.of(), entries.told);
    }

    @Test
    void shouldNotifyTheProposerOfItsOwnBatchesAndWakeFollowersForOthers() {
        entries.told.clear();
        applier.apply(entries.next(), new Entry(0, List.of(own(7, 99, 1))), 1);
        assertEquals(List.of("leases 2", "own 1 Executed", "term 1"), entries.told);
        entries.told.clear();
        entries.put();
        assertEquals(List.of("leases 3", "term 1"), entries.told);
    }

    @Test
    void shouldStopWhenAnotherProcessHasItsIdentity() {
        applier.apply(entries.next(), new Entry(0, List.of(own(6, 5, 1))), 1);
        assertThrows(
                FaultException.class,
                () -> applier.apply(entries.next(), new Entry(0, List.of(own(8, 99, 1))), 1),
                "a later start");
        assertTrue(entries.stops.get(0).contains("is an outdated copy"), entries.stops::toString);
    }

    @Test
    void shouldStopWhenASnapshotShowsALaterStartOfItsOwn() throws IOException {
        entries.fetchedFiles = directory.resolve("files");
        entries.fetchedPosition = at(2);
        try (AppliedEntries other = new AppliedEntries(directory.resolve("other"))) {
            other.configuration(TWO);
            other.store().apply(at(2), own(8, 99, 1));
            other.store().writeCheckpoint(entries.fetchedFiles);
        }
        assertThrows(FaultException.class, entries::install);
        assertTrue(entries.stops.get(0).contains("cairn member reset"), entries.stops::toString);
    }

    @Test
    void shouldStopWhenAnotherProcessHasItsIncarnation() {
        assertThrows(
                FaultException.class, () -> applier.apply(entries.next(), new Entry(0, List.of(own(7, 98, 1))), 1));
    }

    @Test
    void shouldClaimTheStoresRowOnly() {
        entries.put();
        assertEquals(at(2), entries.progress().lastIncluded());
        entries.advance();
        assertEquals(at(3), applier.delivered());
        assertEquals(at(2), entries.progress().lastIncluded(), "files do not hold what changes nothing");
    }

    /** After a restart the store is ahead of the entries that the log replays. */
    @Test
    void shouldClaimOnlyWhatTheLogDelivered() {
        entries.put();
        entries.put();
        AppliedEntries again = new AppliedEntries(entries.store(), at(1));
        assertEquals(at(1), again.progress().lastIncluded());
        again.applier().apply(at(2), new Entry(0, List.of(own(7, 99, 1))), 1);
        assertEquals(at(2), again.progress().lastIncluded());
        assertEquals(at(3), again.store().lastEntry());
        assertEquals(3, again.progress().appliedIndex().get(), "readers see all there is");
    }

    @Test
    void shouldReportASnapshotOnlyOnRequestAndNeverLess() {
        assertEquals(EntryId.START, applier.purgeLimit().report());
        entries.progress().purgeLimit().raise(at(5));
        assertEquals(EntryId.START, applier.purgeLimit().reported(), "not before the log asks");
        assertEquals(at(5), applier.purgeLimit().report());
        entries.progress().purgeLimit().raise(at(4));
        assertEquals(at(5), applier.purgeLimit().report());
        assertEquals(at(5), applier.purgeLimit().reported());
        entries.progress().purgeLimit().raise(at(6));
        assertEquals(at(6), applier.purgeLimit().report());
    }

    @Test
    void shouldContinueFromAnInstalledSnapshot() throws IOException {
        entries.fetchedFiles = install(9);
        entries.fetchedPosition = at(8);
        entries.told.clear();
        entries.install();
        assertEquals(at(8), applier.delivered(), "the log goes on after the claim");
        assertEquals(at(8), applier.purgeLimit().reported());
        assertEquals(at(8), entries.progress().lastIncluded());
        assertEquals(9, entries.progress().appliedIndex().get(), "the files hold more");
        assertEquals(9, entries.progress().lastChange());
        assertEquals(List.of("installed"), entries.told);
        applier.apply(at(9), new Entry(0, List.of(own(7, 99, 1))), 1);
        assertEquals(at(9), entries.progress().lastIncluded());
    }

    /** Otherwise readers would see the state go back in time. */
    @Test
    void shouldKeepTheLiveStoreWhenItIsAhead() throws IOException {
        for (int i = 0; i < 9; i++) {
            entries.put();
        }
        entries.fetchedFiles = install(9);
        entries.fetchedPosition = at(8);
        entries.install();
        assertEquals(at(10), entries.store().lastEntry());
        assertEquals(10, entries.progress().appliedIndex().get());
        assertEquals(at(8), applier.delivered());
        assertEquals(at(8), entries.progress().lastIncluded());
    }

    /** Any delay in applying a committed entry counts. */
    @Test
    void shouldMeasureGapsFromTheApplyBefore() {
        entries.progress().meter().countGaps();
        entries.committed = entries.last() + 2;
        entries.put();
        entries.time.advance(Duration.ofMillis(1100));
        entries.put();
        long busy = entries.progress().meter().countedGaps().longestMicros();
        assertTrue(busy >= 1_000_000, "an entry waited, yet the longest gap is " + busy);
    }

    @Test
    void shouldStopTheProcessUnlessItIsStopping() {
        applier.failed("disk", new IOException());
        assertEquals(List.of("disk"), entries.stops);
        applier.stopping();
        applier.failed("closing", new IOException());
        assertEquals(List.of("disk"), entries.stops);
    }

    @Test
    void shouldNeverLetItsStoreFallBehindItsClaimAtStartup() throws IOException {
        try (Store fresh = Store.open(directory.resolve("fresh"), new StoreOptions(1 << 20, 1 << 20))) {
            ApplyProgress late = new ApplyProgress(fresh, at(5), new ApplyMeter(AppliedEntries.UNTOLD, Clock.SYSTEM));
            assertEquals(EntryId.START, late.lastIncluded());
            assertFalse(late.appliedIndex().reach(1).isDone());
        }
    }

    /** The files of a peer whose store is at the given index. */
    private Path install(long index) throws IOException {
        Path files = directory.resolve("files" + index);
        try (AppliedEntries other = new AppliedEntries(directory.resolve("other" + index))) {
            other.configuration(TWO);
            while (other.last() < index) {
                other.put();
            }
            other.store().writeCheckpoint(files);
        }
        return files;
    }
}
