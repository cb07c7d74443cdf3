package io.cairn.store;

import static io.cairn.store.Fixture.NONCE;
import static io.cairn.store.Fixture.ORIGIN;
import static io.cairn.store.Fixture.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.cluster.PublishMember;
import io.cairn.store.command.Batch;
import io.cairn.store.command.BatchResult;
import io.cairn.store.command.Envelope;
import io.cairn.store.keys.Compare;
import io.cairn.store.keys.Range;
import io.cairn.store.keys.Txn;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.DedupEntry;
import io.cairn.store.model.EntryId;
import io.cairn.store.model.Member;
import io.cairn.store.model.Outcome;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BatchRulesTest {
    private static final Bytes LOCK = Bytes.utf8("lock");

    @TempDir
    Path directory;

    private Fixture fixture;

    @BeforeEach
    void open() throws Exception {
        fixture = new Fixture(directory);
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    private BatchResult apply(long origin, long incarnation, long nonce, long sequence) {
        Batch batch = new Batch(origin, incarnation, nonce, sequence, List.of(Envelope.of(put("k", "v"))));
        return fixture.store.apply(fixture.next(), batch);
    }

    private static BatchResult skipped(BatchResult.SkipReason why) {
        return new BatchResult.Skipped(why);
    }

    /** Two copies of a batch may end up in one entry, and one batch must see what the one before it wrote. */
    @Test
    void shouldTreatBatchesOfOneEntryAsIfEachHadItsOwn() {
        Batch first = new Batch(ORIGIN, 2, NONCE, 1, List.of(Envelope.of(put("k", "1"))));
        Batch second = new Batch(ORIGIN, 2, NONCE, 2, List.of(Envelope.of(put("k", "2"))));
        Batch stranger = new Batch(99, 1, 1, 1, List.of(Envelope.of(put("k", "never"))));
        List<BatchResult> applied = fixture.store.apply(fixture.next(), 0, List.of(first, first, stranger, second));
        assertInstanceOf(BatchResult.Executed.class, applied.get(0));
        assertEquals(skipped(BatchResult.SkipReason.DUPLICATE), applied.get(1));
        assertEquals(skipped(BatchResult.SkipReason.UNKNOWN_ORIGIN), applied.get(2));
        BatchResult.Executed last = assertInstanceOf(BatchResult.Executed.class, applied.get(3));
        assertEquals(3, last.outcomes().get(0).revision(), "one revision for each put that counted");
        assertEquals(skipped(BatchResult.SkipReason.DUPLICATE), apply(ORIGIN, 2, NONCE, 2));
    }

    @Test
    void shouldExecuteEachBatchOnce() {
        assertEquals(skipped(BatchResult.SkipReason.UNKNOWN_ORIGIN), apply(99, 1, 1, 1));
        assertInstanceOf(BatchResult.Executed.class, apply(ORIGIN, 2, NONCE, 1));
        assertEquals(skipped(BatchResult.SkipReason.DUPLICATE), apply(ORIGIN, 2, NONCE, 1));
        assertEquals(skipped(BatchResult.SkipReason.OLD_INCARNATION), apply(ORIGIN, 1, NONCE, 7));
        assertEquals(skipped(BatchResult.SkipReason.CLONED), apply(ORIGIN, 2, NONCE + 1, 2));
        assertInstanceOf(BatchResult.Executed.class, apply(ORIGIN, 2, NONCE, 5));
        assertEquals(skipped(BatchResult.SkipReason.DUPLICATE), apply(ORIGIN, 2, NONCE, 4));
        assertInstanceOf(BatchResult.Executed.class, apply(ORIGIN, 3, NONCE + 1, 1));
        assertEquals(
                new DedupEntry(ORIGIN, 3, NONCE + 1, 1), fixture.store.status().dedupEntry(ORIGIN));
        assertEquals(4, fixture.all().get(0).modRevision(), "three puts");
        assertEquals(new EntryId(1, fixture.index), fixture.store.lastEntry(), "skipped ones count as applied");
    }

    @Test
    void shouldSkipEntriesThatTheStoreCovers() throws Exception {
        EntryId entryId = fixture.next();
        fixture.store.apply(entryId, fixture.batch(put("k", "1")));
        long hash = fixture.hash(0);
        assertEquals(
                skipped(BatchResult.SkipReason.COVERED), fixture.store.apply(entryId, fixture.batch(put("k", "2"))));
        fixture.store.applyConfiguration(entryId, Fixture.configuration(5));
        assertNull(fixture.store.status().dedupEntry(5));
        fixture.close();
        fixture = new Fixture(directory);
        assertEquals(entryId, fixture.store.lastEntry());
        assertEquals(hash, fixture.hash(0));
    }

    @Test
    void shouldLetTransactionsOfOneBatchSeeEachOther() {
        Compare free = new Compare(KeyRange.single(LOCK), Compare.Result.EQUAL, Compare.Target.VERSION, 0, Bytes.EMPTY);
        Txn mine = new Txn(List.of(free), List.of(put("lock", "mine")), List.of());
        Txn yours = new Txn(List.of(free), List.of(put("lock", "yours")), List.of());
        List<Outcome> outcomes = fixture.apply(mine, yours);
        assertEquals(new Outcome.Txn(2, true, List.of(new Outcome.Put(2, null))), outcomes.get(0));
        assertEquals(new Outcome.Txn(2, false, List.of()), outcomes.get(1));
        assertEquals(Bytes.utf8("mine"), fixture.all().get(0).value());
    }

    @Test
    void shouldUndoOnlyTheCommandThatFails() {
        // Without a sort target, the range fails with a NullPointerException.
        Range broken = new Range(KeyRange.all(), 0, 0, Range.Order.ASCEND, null, false, false, 0, 0, 0, 0);
        Txn txn = new Txn(List.of(), List.of(put("a", "lost"), put("b", "lost"), broken), List.of());
        List<Outcome> outcomes = fixture.apply(put("a", "1"), txn, put("c", "3"), put("d", "4"));
        assertEquals(new Outcome.Rejected(2, Outcome.Reason.INTERNAL), outcomes.get(1));
        assertEquals(new Outcome.Put(4, null), outcomes.get(3));
        assertEquals(3, fixture.all().size());
        assertEquals(Bytes.utf8("1"), fixture.all().get(0).value());
    }

    @Test
    void shouldMakeAndRemoveRowsByConfigurationsOnly() {
        assertInstanceOf(Outcome.Published.class, fixture.applyOne(publish(ORIGIN, "n1")));
        assertInstanceOf(Outcome.Published.class, fixture.applyOne(publish(5, "stranger")));
        assertEquals(List.of(member(ORIGIN, "n1", true)), members());

        Configuration joint = new Configuration(Fixture.participants(ORIGIN, 5), Fixture.participants(ORIGIN, 6));
        fixture.store.applyConfiguration(fixture.next(), joint);
        assertEquals(List.of(5L, 6L, ORIGIN), members().stream().map(Member::id).toList());
        assertEquals(List.of("http://host5:2380"), members().get(0).peerUrls());
        assertEquals(new DedupEntry(6, 0, 0, 0), fixture.store.status().dedupEntry(6));
        assertInstanceOf(BatchResult.Executed.class, apply(6, 1, 1, 1));

        fixture.store.applyConfiguration(fixture.next(), Fixture.configuration(ORIGIN, 5));
        assertNull(fixture.store.status().dedupEntry(6));
        assertEquals(skipped(BatchResult.SkipReason.UNKNOWN_ORIGIN), apply(6, 1, 1, 2));
        assertEquals(member(ORIGIN, "n1", true), members().get(1), "published rows stay");
    }

    @Test
    void shouldKeepRowsOfDepartingMembersDuringAJointConfiguration() {
        fixture.store.applyConfiguration(fixture.next(), Fixture.configuration(ORIGIN, 5));
        assertInstanceOf(BatchResult.Executed.class, apply(5, 1, 1, 1));
        fixture.store.applyConfiguration(
                fixture.next(), new Configuration(Fixture.participants(ORIGIN), Fixture.participants(ORIGIN, 6)));
        assertEquals(List.of(6L, ORIGIN), members().stream().map(Member::id).toList());
        assertEquals(skipped(BatchResult.SkipReason.DUPLICATE), apply(5, 1, 1, 1));
        fixture.store.applyConfiguration(fixture.next(), Fixture.configuration(ORIGIN));
        assertEquals(skipped(BatchResult.SkipReason.UNKNOWN_ORIGIN), apply(5, 1, 1, 1));
    }

    @Test
    void shouldKeepMembersAndOriginsOverARestart() throws Exception {
        fixture.applyOne(publish(ORIGIN, "n1"));
        List<Member> before = members();
        DedupEntry row = fixture.store.status().dedupEntry(ORIGIN);
        fixture.close();
        fixture = new Fixture(directory);
        assertEquals(before, members());
        assertEquals(row, fixture.store.status().dedupEntry(ORIGIN));
    }

    private List<Member> members() {
        try (View view = fixture.store.view()) {
            return view.members();
        }
    }

    private static PublishMember publish(long id, String name) {
        return new PublishMember(id, name, List.of("http://p:1"), List.of("http://c:2"));
    }

    private static Member member(long id, String name, boolean voter) {
        return new Member(id, name, List.of("http://p:1"), List.of("http://c:2"), voter);
    }
}
