package io.cairn.store.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.Fixture;
import io.cairn.store.View;
import io.cairn.store.batch.BatchCodec;
import io.cairn.store.batch.EntryCodec;
import io.cairn.store.command.Batch;
import io.cairn.store.keys.Put;
import io.cairn.store.keys.Range;
import io.cairn.store.model.ByteReader;
import io.cairn.store.model.FaultException;
import io.cairn.store.model.MachineCode;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.Outcome.Reason;
import io.cairn.store.model.WriteSet;
import io.cairn.store.offline.StoreImport;
import io.cairn.store.offline.StoreSeeder;
import io.cairn.store.offline.UserDataExport;
import io.cairn.store.row.UserDataRows;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The state machine in these tests returns the contents of its jar, and stores them under the shared key that the
 * command names.
 */
class MachineRulesTest {
    private static final Submit WRITE = new Submit(Bytes.utf8("shop/total"));

    @TempDir
    Path directory;

    private Fixture fixture;

    @BeforeEach
    void open() throws IOException {
        fixture = new Fixture(directory);
        fixture.store.drive((versions, code, jar) -> {
            Bytes contents = jar.get();
            return (command, transaction) -> {
                transaction.shared().put(command, contents);
                return contents;
            };
        });
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    private static MachineCode code(String build) {
        return new MachineCode("Shop", 1, build, Bytes.utf8("digest " + build + "."), build.length());
    }

    private Outcome deploy(String build, boolean automatic) {
        fixture.apply(new StoreCode(code(build).digest(), 0, Bytes.utf8(build)));
        return fixture.applyOne(new ActivateCode(code(build), automatic));
    }

    private static Reason reason(Outcome outcome) {
        return ((Outcome.Rejected) outcome).reason();
    }

    private static String text(Outcome outcome) {
        return ((Outcome.MachineResult) outcome).result().text();
    }

    /** Returns the index of the suspension. */
    private long suspend() {
        try (View view = fixture.store.view()) {
            fixture.apply(
                    new Suspend(fixture.index, "they differ", view.machine().writeSet()));
        }
        return fixture.index;
    }

    private long ownCopy() {
        try (View view = fixture.store.view()) {
            return view.machine().copy().fingerprint();
        }
    }

    @Test
    void shouldSwitchTheCodeBetweenTwoCommandsOfOneEntry() {
        deploy("one", true);
        deploy("two", false);

        List<Outcome> outcomes = fixture.apply(WRITE, new ActivateCode(code("one"), false), WRITE);

        assertEquals(List.of("two", "one"), List.of(text(outcomes.get(0)), text(outcomes.get(2))));
    }

    @Test
    void shouldNotLetAStartingPeerReplaceTheCode() {
        deploy("one", true);
        assertEquals(Reason.MACHINE_CHANGED, reason(deploy("two", true)));
        assertEquals("one", text(fixture.applyOne(WRITE)));
    }

    @Test
    void shouldNotActivateCodeThatIsNotStored() {
        assertEquals(Reason.MACHINE_CHANGED, reason(fixture.applyOne(new ActivateCode(code("one"), false))));
    }

    @Test
    void shouldKeepOnlyTheNewestJars() {
        IntStream.range(0, 20).forEach(build -> deploy("build " + build, false));

        assertEquals(MachineState.KEPT_MAX, fixture.rows(UserDataRows.MACHINE_CODE));
        assertEquals(Reason.MACHINE_CHANGED, reason(fixture.applyOne(new ActivateCode(code("build 11"), false))));
        assertInstanceOf(Outcome.Published.class, fixture.applyOne(new ActivateCode(code("build 12"), false)));
    }

    @Test
    void shouldServeWhatASuspendedStateMachineHasNotTouched() {
        deploy("one", true);
        fixture.apply(WRITE);
        suspend();

        assertEquals(Reason.MACHINE_SUSPENDED, reason(fixture.applyOne(WRITE)));
        assertEquals(Reason.MACHINE_SUSPENDED, reason(fixture.applyOne(Fixture.put("shop/total", "0"))));
        assertInstanceOf(Outcome.Put.class, fixture.applyOne(Fixture.put("lock", "mine")));
        try (View view = fixture.store.view()) {
            assertEquals(
                    Reason.MACHINE_SUSPENDED,
                    view.denial(null, Range.permissionToRead(KeyRange.prefix(Bytes.utf8("shop/")))));
            assertNull(view.denial(null, Range.permissionToRead(KeyRange.single(Bytes.utf8("lock")))));
        }
    }

    @Test
    void shouldResumeOnlyFromAChosenCopyEvenWithNewCode() {
        deploy("one", true);
        long suspension = suspend();
        deploy("two", false);
        assertEquals(Reason.MACHINE_CHANGED, reason(fixture.applyOne(new Resume(suspension))));

        fixture.apply(new ChooseCopy(suspension, ownCopy()), new Resume(suspension));

        assertEquals("two", text(fixture.applyOne(WRITE)));
        assertEquals(Reason.MACHINE_CHANGED, reason(fixture.applyOne(new Suspend(suspension, "late", WriteSet.ALL))));
    }

    @Test
    void shouldStopAPeerWhoseCopyWasNotChosen() {
        deploy("one", true);
        long suspension = suspend();
        fixture.apply(new ChooseCopy(suspension, ownCopy() + 1));

        assertThrows(FaultException.class, () -> fixture.apply(new Resume(suspension)));
    }

    @Test
    void shouldRunRestoredCodeOnlyOnceItIsActivated() throws IOException {
        deploy("one", true);
        fixture.close();
        StoreSeeder.restoreMachine(directory, false);
        open();
        assertEquals(Reason.NO_STATE_MACHINE, reason(fixture.applyOne(WRITE)));

        fixture.apply(new ActivateCode(code("one"), false));

        assertEquals("one", text(fixture.applyOne(WRITE)));
    }

    @Test
    void shouldDetectADivergenceAfterAnImportAlthoughTheOldClusterHadResolvedOne(@TempDir Path other)
            throws IOException {
        deploy("one", true);
        long suspension = suspend();
        fixture.apply(new ChooseCopy(suspension, ownCopy()), new Resume(suspension));

        continueFromExport(other.resolve("store"));

        assertEquals(1, fixture.store.status().machine().lastChangeIndex());
        suspend();
        assertTrue(fixture.store.status().machine().isDiverged());
    }

    @Test
    void shouldNotSkipAnEntryOfANewRaftLogBecauseTheOldOneSkippedItsIndex() {
        MachineState imported = MachineState.NONE.skipping(900, 7).inNewRaftLog(1);

        assertEquals(List.of(), imported.skipped());
        assertEquals(Suspension.afterStall(1, 7), imported.suspension());
    }

    /** Replaces the store with one that is imported from its data, as from a file of {@code etcdctl snapshot save}. */
    private void continueFromExport(Path target) throws IOException {
        try (View view = fixture.store.view();
                UserDataExport export = view.exportUserData();
                StoreImport store = StoreImport.into(target)) {
            for (byte[] item = export.next(); item != null; item = export.next()) {
                store.userData(item);
            }
            store.finish(-1);
        }
        fixture.close();
        fixture = new Fixture(target);
        fixture.store.applyConfiguration(fixture.next(), Fixture.configuration(Fixture.ORIGIN));
    }

    @Test
    void shouldCoverEveryKeyWithAFewRanges() {
        WriteSet writeSet = WriteSet.NONE;
        List<Bytes> keys = IntStream.range(0, 3000)
                .mapToObj(i -> Bytes.utf8((i % 2 == 0 ? "order/" : "stock/") + i))
                .toList();
        for (Bytes key : keys) {
            writeSet = writeSet.with(key);
        }

        for (Bytes key : keys) {
            assertTrue(Put.of(key, key).touches(writeSet::overlaps));
        }
        assertFalse(Fixture.put("payment/1", "").touches(writeSet::overlaps));
        assertTrue(writeSet.ranges().size() <= 32);
    }

    @Test
    void shouldDecodeTheCommandsThatItEncodes() throws Exception {
        Batch batch = fixture.batch(
                new StoreCode(Bytes.utf8("d"), 3, Bytes.utf8("c")),
                new ActivateCode(code("one"), true),
                new Suspend(7, "why", WriteSet.NONE.with(Bytes.utf8("key"))),
                new Suspend(7, "", WriteSet.ALL),
                new ChooseCopy(7, -1),
                new Resume(7),
                new Submit(Bytes.utf8("pay"), "key"),
                new SubmitAll(List.of(WRITE, new Submit(Bytes.EMPTY, "key"))));

        assertEquals(
                List.of(batch),
                EntryCodec.decode(ByteBuffer.wrap(EntryCodec.encode(1, List.of(BatchCodec.encode(batch)))))
                        .batches());
    }

    @Test
    void shouldNotLoseItsCopyInACrashOnceItIsSuspended() throws IOException {
        deploy("one", true);
        long suspension = suspend();

        fixture.store.skipLastFlush();
        fixture.close();
        open();

        assertEquals(suspension, fixture.store.lastEntry().index());
    }

    @Test
    void shouldNameRestoredCodeByTheDigestOfItsJar() {
        MachineCode code = new MachineCode("Shop", 1, "0123", Bytes.utf8("ab"), 2);
        MachineState state = new MachineState(
                MachineState.Source.KEPT, List.of(new MachineState.Kept(code, 1, 1)), List.of(), 0, null);

        for (boolean runsCode : new boolean[] {false, true}) {
            MachineState twice = MachineState.decode(
                            new ByteReader(state.restored(runsCode).encode()))
                    .restored(runsCode);

            assertEquals("6162", twice.kept().get(0).code().checksum());
            assertTrue(twice.kept().get(0).code().claimsToBeFrom(code.checksum()));
        }
    }
}
