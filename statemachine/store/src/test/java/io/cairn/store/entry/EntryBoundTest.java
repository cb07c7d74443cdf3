package io.cairn.store.entry;

import static io.cairn.store.Fixture.delete;
import static io.cairn.store.Fixture.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.Fixture;
import io.cairn.store.View;
import io.cairn.store.cluster.PublishEntryLimit;
import io.cairn.store.command.Command;
import io.cairn.store.command.Operation;
import io.cairn.store.keys.DeleteRange;
import io.cairn.store.keys.Put;
import io.cairn.store.keys.Range;
import io.cairn.store.keys.Txn;
import io.cairn.store.leases.LeaseExpire;
import io.cairn.store.leases.LeaseGrant;
import io.cairn.store.leases.LeaseRevoke;
import io.cairn.store.model.Lease;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.Outcome.Reason;
import io.cairn.store.model.PasswordHash;
import io.cairn.store.model.Permission;
import io.cairn.store.users.AddRole;
import io.cairn.store.users.AddUser;
import io.cairn.store.users.DeleteRole;
import io.cairn.store.users.GrantPermission;
import io.cairn.store.users.GrantRole;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A small command must not exhaust the heap: every peer would crash on it, and again on each restart. */
class EntryBoundTest {
    /** Deleting k00 counts as 256 bytes plus three times the key length. */
    private static final int DELETIONS = 15;

    private static final long BYTES_MAX = DELETIONS * 265L;
    private static final int KEYS = DELETIONS + 5;
    private static final KeyRange ALL = KeyRange.all();
    private static final Range EVERYTHING = Range.of(ALL);

    @TempDir
    Path directory;

    private Fixture fixture;

    @BeforeEach
    void open() throws Exception {
        fixture = new Fixture(directory.resolve("small"), BYTES_MAX);
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    private static String key(int n) {
        return String.format("k%02d", n);
    }

    private static DeleteRange deletion(int from, int to) {
        return new DeleteRange(new KeyRange(Bytes.utf8(key(from)), Bytes.utf8(key(to))), false);
    }

    private void putKeys(String value, long lease) {
        fixture.apply(IntStream.range(0, KEYS)
                .mapToObj(n -> new Put(Bytes.utf8(key(n)), Bytes.utf8(value), lease, false, false, false))
                .toArray(Command[]::new));
    }

    private static void assertRejected(Reason reason, Outcome outcome) {
        assertEquals(reason, assertInstanceOf(Outcome.Rejected.class, outcome).reason());
    }

    private static Txn txn(Operation... operations) {
        return new Txn(List.of(), List.of(operations), List.of());
    }

    @Test
    void shouldRejectADeletionOfTooManyKeysAndRunTheNextCommand() {
        putKeys("v", 0);
        long revision = fixture.store.status().revision();
        List<Outcome> outcomes = fixture.apply(new DeleteRange(ALL, false), put("z", "1"));
        assertEquals(new Outcome.Rejected(revision, Reason.TOO_LARGE), outcomes.get(0));
        assertEquals(new Outcome.Put(revision + 1, null), outcomes.get(1));
        assertEquals(KEYS + 1, fixture.all().size());
        assertEquals(new Outcome.Deleted(revision + 2, DELETIONS, List.of()), fixture.applyOne(deletion(0, DELETIONS)));
        assertEquals(KEYS + 1 - DELETIONS, fixture.all().size());
    }

    @Test
    void shouldGiveBackWhatAnUndoneCommandTook() {
        putKeys("v", 0);
        Put lost = new Put(Bytes.utf8(key(0)), Bytes.EMPTY, 0, false, true, false);
        List<Outcome> outcomes = fixture.apply(
                deletion(0, KEYS),
                txn(deletion(0, 10), deletion(10, KEYS)),
                txn(deletion(0, 5), lost),
                deletion(0, DELETIONS));
        assertRejected(Reason.TOO_LARGE, outcomes.get(0));
        assertRejected(Reason.TOO_LARGE, outcomes.get(1));
        assertRejected(Reason.KEY_NOT_FOUND, outcomes.get(2));
        assertEquals(
                DELETIONS,
                assertInstanceOf(Outcome.Deleted.class, outcomes.get(3)).deleted());
    }

    /** A command that would fit on its own is not too large; its client should retry. */
    @Test
    void shouldDistinguishATooLargeCommandFromAFullEntry() {
        putKeys("v", 0);
        List<Outcome> outcomes = fixture.apply(deletion(0, 10), deletion(10, KEYS), delete(key(10)), put(key(11), "w"));
        assertInstanceOf(Outcome.Deleted.class, outcomes.get(0));
        assertRejected(Reason.ENTRY_FULL, outcomes.get(1));
        assertEquals(1, assertInstanceOf(Outcome.Deleted.class, outcomes.get(2)).deleted(), "bounded by its own bytes");
        assertInstanceOf(Outcome.Put.class, outcomes.get(3));
        assertEquals(
                9,
                assertInstanceOf(Outcome.Deleted.class, fixture.applyOne(deletion(10, KEYS)))
                        .deleted());
    }

    @Test
    void shouldCountRequestedPreviousValues() {
        putKeys("v".repeat(1000), 0);
        assertRejected(
                Reason.TOO_LARGE,
                fixture.applyOne(new DeleteRange(deletion(0, 4).range(), true)));
        assertEquals(2, previous(new DeleteRange(deletion(0, 2).range(), true)));
        assertEquals(
                3,
                assertInstanceOf(Outcome.Deleted.class, fixture.applyOne(deletion(2, 5)))
                        .deleted());
        fixture.apply(put("large", "v".repeat((int) BYTES_MAX)));
        KeyRange large = KeyRange.single(Bytes.utf8("large"));
        assertRejected(Reason.TOO_LARGE, fixture.applyOne(new DeleteRange(large, true)));
        assertRejected(
                Reason.TOO_LARGE, fixture.applyOne(new Put(large.start(), Bytes.utf8("new"), 0, true, false, false)));
        assertEquals(BYTES_MAX, fixture.all().get(KEYS - 5).value().length(), "nothing was changed");
        assertInstanceOf(Outcome.Deleted.class, fixture.applyOne(new DeleteRange(large, false)));
    }

    private int previous(DeleteRange delete) {
        return assertInstanceOf(Outcome.Deleted.class, fixture.applyOne(delete))
                .previous()
                .size();
    }

    @Test
    void shouldCountTheOldValueThatAPutKeeps() {
        fixture.apply(put("large", "v".repeat((int) BYTES_MAX / 2)));
        Put kept = new Put(Bytes.utf8("large"), Bytes.EMPTY, 0, false, true, false);
        assertEquals(
                List.of(new Outcome.Put(3, null), new Outcome.Rejected(3, Reason.ENTRY_FULL)),
                fixture.apply(kept, kept).stream().toList());
    }

    @Test
    void shouldCountWhatATransactionReads() {
        putKeys("v".repeat(200), 0);
        List<Outcome> outcomes = fixture.apply(txn(put("a", "lost"), EVERYTHING), put("b", "kept"));
        assertRejected(Reason.TOO_LARGE, outcomes.get(0));
        assertInstanceOf(Outcome.Put.class, outcomes.get(1));
        assertEquals("b", fixture.all().get(0).key().toString());
        Range few = Range.of(deletion(0, 5).range());
        Outcome.Txn done = assertInstanceOf(Outcome.Txn.class, fixture.applyOne(txn(put("a", "1"), few)));
        assertEquals(
                5,
                assertInstanceOf(Outcome.Range.class, done.outcomes().get(1))
                        .kvs()
                        .size());
        assertEquals(KEYS + 2, fixture.all().size(), "a reader is nobody else's business");
    }

    @Test
    void shouldNotCountValuesThatAreNotRequested() {
        putKeys("v".repeat(200), 0);
        Range keysOnly = new Range(ALL, 0, 0, Range.Order.NONE, Range.Target.KEY, true, false, 0, 0, 0, 0);
        Outcome.Txn done = assertInstanceOf(Outcome.Txn.class, fixture.applyOne(txn(put("a", "1"), keysOnly)));
        assertEquals(
                KEYS + 1,
                assertInstanceOf(Outcome.Range.class, done.outcomes().get(1))
                        .kvs()
                        .size());
    }

    /** Returns a grant so large that a role with two such permissions exceeds the entry limit. */
    private static GrantPermission permission(String role, String first) {
        Bytes key = Bytes.utf8(first + "k".repeat(500));
        return new GrantPermission(role, new Permission(Permission.Type.READ, key, Bytes.EMPTY));
    }

    @Test
    void shouldCountTheRowsOfRoles() {
        fixture.apply(new AddRole("r"), new AddRole("s"));
        List<Outcome> outcomes = fixture.apply(permission("r", "a"), permission("s", "a"));
        assertInstanceOf(Outcome.AuthChanged.class, outcomes.get(0));
        assertRejected(Reason.ENTRY_FULL, outcomes.get(1));
        assertRejected(Reason.TOO_LARGE, fixture.applyOne(permission("r", "b")));
        assertInstanceOf(Outcome.AuthChanged.class, fixture.applyOne(permission("s", "a")));
    }

    @Test
    void shouldCountTheUsersThatLoseARole() {
        fixture.apply(new AddRole("r"));
        for (int n = 0; n < 100; n++) {
            fixture.apply(new AddUser("u" + n, true, PasswordHash.NONE), new GrantRole("u" + n, "r"));
        }
        assertRejected(Reason.TOO_LARGE, fixture.applyOne(new DeleteRole("r")));
        try (View view = fixture.store.view()) {
            assertEquals(List.of("r"), view.auth().roles());
            assertEquals(List.of("r"), view.auth().rolesOf("u0"));
        }
    }

    @Test
    void shouldRevokeALeaseOfManyKeysPieceByPiece() {
        fixture.apply(new LeaseGrant(7, 60));
        putKeys("v", 7);
        long revision = fixture.store.status().revision();
        List<Outcome> outcomes = fixture.apply(new LeaseRevoke(7), new LeaseRevoke(7), put("z", "1"));
        assertEquals(new Outcome.Revoking(revision + 1, 7), outcomes.get(0));
        assertEquals(new Outcome.Revoking(revision + 1, 7), outcomes.get(1), "there is no room left");
        assertEquals(new Outcome.Put(revision + 2, null), outcomes.get(2));
        // An eighth of the entry is left to the commands after it.
        int deleted = DELETIONS * 7 / 8;
        assertEquals(KEYS - deleted + 1, fixture.all().size());
        assertEquals(key(deleted), fixture.all().get(0).key().toString(), "the first ones are gone");
        assertEquals(KEYS - deleted, leaseKeys().size());
        assertEquals(new Outcome.Revoked(revision + 3, 7), fixture.applyOne(new LeaseExpire(7, lease().granted(), 1)));
        assertNull(lease());
        assertEquals(1, fixture.all().size());
    }

    private Lease lease() {
        try (View view = fixture.store.view()) {
            return view.lease(7);
        }
    }

    private List<Bytes> leaseKeys() {
        try (View view = fixture.store.view()) {
            return view.leaseKeys(7);
        }
    }

    /** Reads one value so many times that the results exceed what the smallest peer can afford. */
    @Test
    void shouldHaveABoundByDefault() throws Exception {
        int bytes = 1 << 20;
        Range one = Range.of(KeyRange.single(Bytes.utf8("k")));
        try (Fixture usual = new Fixture(directory.resolve("usual"))) {
            usual.apply(put("k", "v".repeat(bytes)));
            int fits = (int) (EntryLimit.BYTES_MIN / bytes) - 1;
            Txn fitting = txn(Collections.nCopies(fits, one).toArray(Operation[]::new));
            Txn larger = txn(Collections.nCopies(fits + 1, one).toArray(Operation[]::new));
            assertInstanceOf(Outcome.Txn.class, usual.applyOne(fitting));
            assertRejected(Reason.TOO_LARGE, usual.applyOne(larger));
        }
    }

    private Outcome readMebibytes(int count) {
        Range one = Range.of(KeyRange.single(Bytes.utf8("k")));
        return fixture.applyOne(txn(Collections.nCopies(count, one).toArray(Operation[]::new)));
    }

    @Test
    void shouldApplyTheSmallestLimitOfTheCurrentMembers() throws Exception {
        long other = 0xB2;
        fixture.close();
        fixture = new Fixture(directory.resolve("usual"));
        fixture.apply(put("k", "v".repeat(1 << 20)), new PublishEntryLimit(Fixture.ORIGIN, 32 << 20));
        assertInstanceOf(Outcome.Txn.class, readMebibytes(31));
        assertRejected(Reason.TOO_LARGE, readMebibytes(32));

        fixture.store.applyConfiguration(fixture.next(), Fixture.configuration(Fixture.ORIGIN, other));
        assertInstanceOf(Outcome.Txn.class, readMebibytes(23));
        assertRejected(Reason.TOO_LARGE, readMebibytes(24));

        fixture.apply(new PublishEntryLimit(other, 28 << 20));
        assertInstanceOf(Outcome.Txn.class, readMebibytes(27));
        fixture.close();
        fixture = new Fixture(directory.resolve("usual"));
        assertInstanceOf(Outcome.Txn.class, readMebibytes(27));
        assertRejected(Reason.TOO_LARGE, readMebibytes(28));

        fixture.store.applyConfiguration(fixture.next(), Fixture.configuration(Fixture.ORIGIN));
        assertInstanceOf(Outcome.Txn.class, readMebibytes(31));
        fixture.apply(new PublishEntryLimit(Fixture.ORIGIN, 33 << 20));
        assertEquals(Map.of(Fixture.ORIGIN, 33L << 20), fixture.store.entryLimits());
    }

    @Test
    void shouldApplyTheLimitOfAnInstalledSnapshot() throws Exception {
        try (Fixture leader = new Fixture(directory.resolve("leader"))) {
            leader.apply(put("k", "v".repeat(1 << 20)), new PublishEntryLimit(Fixture.ORIGIN, 32 << 20));
            leader.store.writeCheckpoint(directory.resolve("snapshot"));
            assertTrue(fixture.store.install(directory.resolve("snapshot")));
            fixture.index = leader.index;
            fixture.sequence = leader.sequence;
        }

        assertInstanceOf(Outcome.Txn.class, readMebibytes(31));
        assertRejected(Reason.TOO_LARGE, readMebibytes(32));
    }

    @Test
    void shouldChargeTheOperationsOfATransaction() {
        Txn many = txn(IntStream.range(0, KEYS).mapToObj(n -> put(key(n), "")).toArray(Operation[]::new));

        assertRejected(Reason.TOO_LARGE, fixture.applyOne(many));
    }

    @Test
    void shouldNotLetTheEndOfALeaseCrowdOutTheNextCommand() {
        fixture.apply(new LeaseGrant(7, 60), new PublishEntryLimit(Fixture.ORIGIN, (KEYS - 1) * 265L));
        putKeys("v", 7);

        List<Outcome> outcomes = fixture.apply(new LeaseRevoke(7), txn(put("z", "1")));

        assertInstanceOf(Outcome.Revoking.class, outcomes.get(0));
        assertInstanceOf(Outcome.Txn.class, outcomes.get(1));
    }
}
