package io.cairn.store.logs;

import io.cairn.common.Shard;
import io.cairn.store.command.Sender;
import io.cairn.store.entry.AbortException;
import io.cairn.store.leases.Leases;
import io.cairn.store.logs.CursorRow.Owner;
import io.cairn.store.model.CursorClaim;
import io.cairn.store.model.CursorId;
import io.cairn.store.model.DeadLetterRanges;
import io.cairn.store.model.InternalLimit;
import io.cairn.store.model.LogGap;
import io.cairn.store.model.LogSelector;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.Tenant;
import io.cairn.store.model.Versions;
import io.cairn.store.row.UserDataRows;
import io.cairn.store.timer.Timers;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Applies one entry's writes to named cursors. Failures are thrown as {@link AbortException}. */
final class CursorRules {
    /**
     * The maximum number of cursors in a cluster. It is bounded because each trim reads the cursors on its log, and
     * each cursor has metrics.
     */
    static final int COUNT_MAX = 1024;

    /**
     * A log with more than this many cursors is trimmed by a timer instead of during each append, because a trim reads
     * every cursor on the log and may rewrite each of them.
     */
    private static final InternalLimit FEW = new InternalLimit("few cursors", 8, 0);

    /**
     * The bytes charged to the budget for reading a cursor. The charge bounds the time that an entry spends on cursors.
     */
    private static final long READ_BYTES = 64;

    private final Leases leases;
    private final LogRows rows;
    private final WaitingLogs waiting;
    private final Supplier<Versions> versions;

    CursorRules(Leases leases, LogRows rows, WaitingLogs waiting, Supplier<Versions> versions) {
        this.versions = versions;
        this.leases = leases;
        this.rows = rows;
        this.waiting = waiting;
    }

    @Nullable
    CursorRow delete(CursorId id) {
        dropJobs(id);
        return delete(shards(id));
    }

    /** Forgets the jobs of a cursor, and returns whether it is a queue. */
    private boolean dropJobs(CursorId id) {
        JobQueue queue = JobQueue.load(rows.table(), id);
        if (queue != null) {
            queue.delete(rows);
        }
        return queue != null;
    }

    /** Returns the cursor of a queue from which jobs may be taken, and creates it if the command allows that. */
    CursorRow queue(TakeJobs take, Sender sender) {
        boolean isWriter = isWriter(sender, take.cursor());
        Consent consent = consume(take.cursor(), isWriter);
        CursorRow cursor = CursorRow.load(rows.table(), take.cursor());
        if (cursor != null && JobQueue.exists(rows.table(), take.cursor())) {
            requireTag(cursor, take.tag());
            requireNoGap(cursor.gap());
            return cursor.acquiredBy(isWriter);
        }
        if (!shards(take.cursor()).isEmpty()) {
            throw AbortException.rejecting(
                    "the cursor " + take.cursor().name() + " is not a work queue; use another name");
        }
        long after = valid(take.createAfter().orElseThrow(() -> new AbortException(Outcome.Fenced::new)));
        return startQueue(start(
                take.cursor(),
                take.tag(),
                newOwner(take.cursor(), sender.tenant(), consent),
                CursorClaim.NONE,
                DeadLetterRanges.NONE,
                after));
    }

    private CursorRow startQueue(CursorRow cursor) {
        new JobQueue(cursor.id(), cursor.epoch(), cursor.after()).save(rows);
        return cursor;
    }

    private void requireNoQueue(CursorId id) {
        if (JobQueue.exists(rows.table(), id)) {
            throw AbortException.rejecting("the cursor " + id.name() + " is a work queue, so only workers can use it");
        }
    }

    private List<CursorRow> shards(CursorId id) {
        List<CursorRow> shards = CursorRow.shards(rows.table(), id);
        // Only cursors with shards are charged, so that entries from before cluster version 8 keep their outcomes.
        return shards.size() > 1 ? charged(shards) : shards;
    }

    private @Nullable CursorRow delete(List<CursorRow> shards) {
        for (CursorRow shard : shards) {
            rows.delete(CursorRow.key(shard.id()));
            changed(shard);
            if (versions.get().hasV21()) {
                waiting.deleted(shard.id());
            }
        }
        return shards.isEmpty() ? null : shards.get(0);
    }

    /** A user who may only read the logs of a cursor must not be able to block their retention. */
    private static boolean isWriter(Sender sender, CursorId cursor) {
        return sender.mayWrite(cursor.logs());
    }

    /** Whether retention waits for a new cursor, and whether anybody has agreed to that. */
    private enum Consent {
        PROTECTED,
        UNPROTECTED,
        MISSING
    }

    /** Removes the cursor's reservation, if it has one. Call before a step that creates a missing cursor. */
    private Consent consume(CursorId id, boolean isWriter) {
        CursorRow row = versions.get().hasV21() ? CursorRow.load(rows.table(), id.with(Shard.ALL)) : null;
        if (row == null || !row.owner().isReservation()) {
            return isWriter ? Consent.PROTECTED : Consent.MISSING;
        }
        delete(List.of(row));
        return isWriter || row.owner().holdsRetention() ? Consent.PROTECTED : Consent.UNPROTECTED;
    }

    private Owner newOwner(CursorId id, Tenant tenant, Consent consent) {
        if (consent == Consent.MISSING
                && versions.get().hasV21()
                && PrefixRetention.waitsForCursors(rows.table(), id.logs())) {
            throw AbortException.rejecting(
                    "retention waits for cursors, but would not wait for the new cursor " + id.name()
                            + " of a user who may only read the logs; run `cairn log cursor reserve [--prefix] LOG CURSOR` as a user who may write them,"
                            + " or as this user to accept that it can miss records");
        }
        requireShare(tenant, id.logs().shard().count());
        return new Owner(tenant.user(), consent == Consent.PROTECTED, false);
    }

    CursorRow reserve(CursorId id, Sender sender) {
        List<CursorRow> shards = shards(id);
        boolean isWriter = isWriter(sender, id);
        if (!shards.isEmpty()) {
            CursorRow first = shards.getFirst();
            return first.owner().isReservation() ? save(first.acquiredBy(isWriter)) : first;
        }
        requireShare(sender.tenant(), 1);
        return start(
                id, "", new Owner(sender.tenant().user(), isWriter, true), CursorClaim.NONE, DeadLetterRanges.NONE, 0);
    }

    private void requireShare(Tenant tenant, int added) {
        List<CursorRow> all = charged(CursorRow.all(rows.table()));
        if (all.size() + added > COUNT_MAX) {
            throw AbortException.rejecting("the cluster has " + COUNT_MAX + " cursors; delete those that are unused");
        }
        long own = all.stream()
                .filter(cursor -> cursor.owner().user().equals(tenant.user()))
                .count();
        if (!tenant.mayHold(own + added, all.size() - own, COUNT_MAX)) {
            throw AbortException.rejecting(
                    "the user " + tenant.user() + " has no share left of " + COUNT_MAX + " cursors: it has " + own
                            + ", and others have " + (all.size() - own) + "; unused ones must be deleted");
        }
    }

    CursorRow acquire(AcquireCursor acquire, Sender sender) {
        boolean isWriter = isWriter(sender, acquire.cursor());
        Consent consent = consume(acquire.cursor(), isWriter);
        List<CursorRow> shards = shards(acquire.cursor());
        if (shards.isEmpty()) {
            Owner owner = newOwner(acquire.cursor().with(Shard.ALL), sender.tenant(), consent);
            return start(
                    acquire.cursor(),
                    acquire.tag(),
                    owner,
                    CursorClaim.NONE,
                    DeadLetterRanges.NONE,
                    valid(acquire.resetAfter().orElse(0)));
        }
        if (acquire.resetAfter().isEmpty() || !acquire.tag().isEmpty()) {
            requireTag(shards.get(0), acquire.tag());
        }
        if (acquire.resetAfter().isPresent()) {
            long after = valid(acquire.resetAfter().getAsLong());
            CursorRow first = shards.stream()
                    .map(shard -> start(
                            shard.id(),
                            shard.tag(),
                            shard.owner().acquiredBy(isWriter),
                            shard.claim().moved(false),
                            shard.deadLetters().upTo(after),
                            after))
                    .toList()
                    .get(0);
            return dropJobs(first.id()) ? startQueue(first) : first;
        }
        requireNoQueue(acquire.cursor());
        if (shards.size() > 1) {
            throw AbortException.rejecting("the cursor " + acquire.cursor().name() + " has " + shards.size()
                    + " shards, so only a consumer can acquire it");
        }
        if (versions.get().hasV20()
                && shards.get(0).claim().among(this::isAlive).holder() != 0) {
            throw AbortException.rejecting(
                    "a running consumer holds the cursor " + acquire.cursor().name()
                            + ", and would miss the records that another reader commits; stop it first");
        }
        return resume(shards.get(0), 0, isWriter);
    }

    /** A consumer of other records would move the cursor past records that nobody has processed. */
    private static void requireTag(CursorRow cursor, String tag) {
        if (!cursor.tag().equals(tag)) {
            throw AbortException.rejecting("the cursor " + cursor.id().name() + " consumes "
                    + (cursor.tag().isEmpty() ? "all records" : "the tag " + cursor.tag())
                    + "; select the same records, or use another name");
        }
    }

    private long valid(long sequence) {
        requireNoGap(Sequences.gapAt(rows.table(), sequence));
        return sequence;
    }

    /** Saves a cursor with a new epoch, which fences its previous consumer. */
    private CursorRow start(
            CursorId id, String tag, Owner owner, CursorClaim claim, DeadLetterRanges deadLetters, long after) {
        return save(new CursorRow(
                id,
                tag,
                owner,
                claim,
                deadLetters,
                Sequences.take(rows.table(), 1),
                after,
                null,
                CursorRow.NOT_TRACKED));
    }

    private CursorRow resume(CursorRow cursor, long lease, boolean isWriter) {
        requireNoGap(cursor.gap());
        long successor =
                cursor.claim().successor() == lease ? 0 : cursor.claim().successor();
        CursorRow started = start(
                cursor.id(),
                cursor.tag(),
                cursor.owner().acquiredBy(isWriter),
                cursor.claim().withLeases(lease, successor),
                cursor.deadLetters(),
                cursor.after());
        return lease != 0 && versions.get().hasV21() ? save(started.withRedacted(CursorRow.NONE_REDACTED)) : started;
    }

    /** Like the next two methods, this returns null if it has no effect, because the cursor is missing or another consumer has it. */
    @Nullable
    CursorRow acquire(ClaimCursor.Acquire step, Sender sender) {
        long lease = step.lease();
        CursorRow cursor = claimable(step.cursor(), lease);
        if (cursor == null) {
            return null;
        }
        requireTag(cursor, step.tag());
        CursorClaim claim = cursor.claim();
        boolean isFree = claim.holder() == 0 && (claim.successor() == 0 || claim.successor() == lease);
        return isFree || claim.holder() == lease ? resume(cursor, lease, isWriter(sender, step.cursor())) : null;
    }

    @Nullable
    CursorRow request(ClaimCursor.Request step) {
        CursorRow cursor = claimable(step.cursor(), step.lease());
        return cursor != null
                        && cursor.claim().holder() != step.lease()
                        && cursor.claim().successor() == 0
                ? save(cursor.with(cursor.claim().withLeases(cursor.claim().holder(), step.lease())))
                : null;
    }

    @Nullable
    CursorRow release(ClaimCursor.Release step) {
        CursorRow cursor = claimable(step.cursor(), step.lease());
        return cursor != null && cursor.claim().holder() == step.lease()
                ? save(cursor.with(cursor.claim().withLeases(0, cursor.claim().successor())))
                : null;
    }

    /** Returns a shard without the leases that have ended, or null if it or the given lease does not exist. */
    private @Nullable CursorRow claimable(CursorId id, long lease) {
        requireNoQueue(id);
        CursorRow cursor = CursorRow.load(rows.table(), id);
        return cursor == null || cursor.owner().isReservation() || !isAlive(lease)
                ? null
                : cursor.with(cursor.claim().among(this::isAlive));
    }

    CursorRow fail(ClaimCursor.Fail step) {
        requireNoQueue(step.cursor());
        CursorRow cursor = current(step.cursor(), step.epoch());
        return save(cursor.with(cursor.claim().failed()));
    }

    /**
     * Accepts the removals that one shard, or each shard of a cursor, has missed. A shard only moves forward, and only
     * if it is before {@code after}. A shard that needs no change keeps its consumer.
     */
    @Nullable
    CursorRow skipRemoved(ClaimCursor.SkipRemoved step) {
        CursorId id = step.cursor();
        long after = valid(step.after());
        if (after > 0) {
            requireNoQueue(id);
        }
        CursorRow last = null;
        for (CursorRow shard : shards(id)) {
            if (id.logs().shard().equals(Shard.ALL) || shard.id().equals(id)) {
                last = shard.gap() == null && shard.after() >= after
                        ? shard
                        : start(
                                shard.id(),
                                shard.tag(),
                                shard.owner(),
                                shard.claim().moved(false),
                                shard.deadLetters(),
                                Math.max(after, shard.after()));
            }
        }
        return last;
    }

    @Nullable
    CursorRow protect(ClaimCursor.Protect step, Sender sender) {
        CursorId id = step.cursor();
        if (!isWriter(sender, id)) {
            throw AbortException.rejecting("only a user who may write all logs of the cursor " + id.name()
                    + " can make their retention wait for it");
        }
        return shards(id).stream()
                .map(shard -> save(shard.acquiredBy(true)))
                .reduce((first, next) -> first)
                .orElse(null);
    }

    /**
     * Makes retention wait for the cursors on these logs. The consent covers all logs of a cursor, so it is given only for
     * the cursors whose logs the user may write.
     */
    void protectAll(LogSelector logs, Predicate<LogSelector> mayWrite) {
        (logs.isPrefix() ? charged(CursorRow.all(rows.table())) : on(logs.text()))
                .stream()
                        .filter(cursor -> cursor.id().logs().overlaps(logs))
                        .filter(cursor -> !cursor.owner().holdsRetention()
                                && mayWrite.test(cursor.id().logs()))
                        .forEach(cursor -> save(cursor.acquiredBy(true)));
    }

    private boolean isAlive(long lease) {
        return leases.get(lease) != null;
    }

    /**
     * Creates all shards of a cursor, or splits the existing shards if the new count is a multiple of theirs. A log's new
     * shard is then a part of its old shard, so it can continue from the same position.
     */
    @Nullable
    CursorRow create(ClaimCursor.Create step, Sender sender) {
        CursorId id = step.cursor();
        String tag = step.tag();
        requireNoQueue(id);
        Consent consent = consume(id, isWriter(sender, id));
        int count = id.logs().shard().count();
        List<CursorRow> old = shards(id);
        old.forEach(shard -> requireTag(shard, tag));
        if (!old.isEmpty() && (count == old.size() || count % old.size() != 0)) {
            return null;
        }
        if (!old.isEmpty()) {
            requireShare(sender.tenant(), count - old.size());
        }
        Owner owner = old.isEmpty() ? newOwner(id, sender.tenant(), consent) : Owner.NONE;
        old.forEach(shard -> requireNoGap(shard.gap()));
        delete(old);
        CursorRow created = null;
        for (int index = 0; index < count; index++) {
            CursorRow parent = old.isEmpty() ? null : old.get(index % old.size());
            CursorClaim claim = index < old.size()
                    ? new CursorClaim(0, 0, 0, old.get(index).claim().deadLetters())
                    : CursorClaim.NONE;
            created = start(
                    id.with(new Shard(index, count)),
                    tag,
                    parent == null ? owner : parent.owner(),
                    claim,
                    parent == null ? DeadLetterRanges.NONE : parent.deadLetters(),
                    parent == null ? valid(step.after()) : parent.after());
        }
        return created;
    }

    /**
     * Returns the cursor, if the epoch is current. An epoch from before the last restore is not, because that restore may
     * have lost some of the consumer's moves.
     */
    private CursorRow current(CursorId id, long epoch) {
        CursorRow cursor = CursorRow.load(rows.table(), id);
        if (cursor == null || cursor.epoch() != epoch || epoch < Sequences.origin(rows.table())) {
            throw new AbortException(Outcome.Fenced::new);
        }
        return cursor;
    }

    CursorRow move(MoveCursor move) {
        requireNoQueue(move.cursor());
        CursorRow cursor = current(move.cursor(), move.epoch());
        requireNoGap(cursor.isOrphan() ? cursor.gap() : Sequences.gapAt(rows.table(), move.after()));
        if (move.after() <= cursor.after()) {
            throw AbortException.rejecting("the cursor has already passed sequence number " + move.after());
        }
        if (move.after() >= cursor.firstRedacted()) {
            throw new AbortException(Outcome.Fenced::new);
        }
        CursorRow moved = cursor.movedTo(move.after(), move.deadLetter());
        return save(
                move.deadLetter() && versions.get().hasV20()
                        ? moved.with(moved.deadLetters().plus(restOfWrite(move.after())))
                        : moved);
    }

    DeadLetterRanges.Range restOfWrite(long sequence) {
        return ChunkIndex.restOfWrite(rows.table(), sequence, versions.get());
    }

    /**
     * Keeps a consumer from committing what it has derived from a record that is about to be redacted. A new epoch would
     * do that too, but frequent redactions would then keep a slow handler from committing anything.
     */
    void redacting(CursorRow cursor, long sequence) {
        if (cursor.redacted() != CursorRow.NOT_TRACKED || cursor.claim().holder() != 0) {
            CursorRow marked = cursor.withRedacted(Math.min(cursor.firstRedacted(), sequence));
            save(hasFailedOn(cursor, sequence) ? marked.with(marked.claim().moved(false)) : marked);
        }
    }

    /** The record loses its tag, so no commit would keep its failures from counting against the next record. */
    private boolean hasFailedOn(CursorRow cursor, long sequence) {
        return cursor.claim().failures() > 0
                && !cursor.tag().isEmpty()
                && TaggedReader.of(rows.table(), cursor.id().logs(), cursor.tag())
                        .first(cursor.after(), sequence - 1, () -> rows.budget().accept(READ_BYTES))
                        .isEmpty();
    }

    private static void requireNoGap(@Nullable LogGap gap) {
        if (gap != null) {
            throw new AbortException(revision -> new Outcome.Gap(revision, gap));
        }
    }

    /** Returns whether the log has so many cursors that it must not be trimmed with each write. */
    boolean areMany(String log) {
        return charged(CursorRow.on(rows.table(), log, FEW.get() + 1)).size() > FEW.get();
    }

    /**
     * A cursor on a log.
     *
     * @param passed the result of {@link CursorRow#passed}
     * @param needed the sequence number of the last record that the cursor would miss, if it is before the end of the removal
     */
    record Progress(CursorRow cursor, long passed, long needed) {}

    /**
     * Returns how far the cursors on a log have come. Call before records are removed, and pass the result to {@link #removed}.
     * A queue notices the removal of a job's record only if it needs that record again.
     */
    List<Progress> progress(String log, LongSupplier through) {
        return progress(
                        log,
                        through,
                        cursor -> cursor.at(
                                JobQueue.taken(rows.table(), cursor.id()).orElse(cursor.after())))
                .stream()
                .map(each -> narrowed(each, log, through))
                .toList();
    }

    /** The consumer of a tag may have received its records before their removal. It must not be held to the records after them. */
    private Progress narrowed(Progress progress, String log, LongSupplier through) {
        CursorRow cursor = progress.cursor();
        return versions.get().hasV21()
                        && !cursor.tag().isEmpty()
                        && cursor.id().logs().matches(log)
                        && progress.passed() < through.getAsLong()
                ? new Progress(cursor, progress.passed(), cursor.lastTagged(rows.table(), log, through.getAsLong()))
                : progress;
    }

    private List<Progress> progress(String log, LongSupplier through, UnaryOperator<CursorRow> reached) {
        return CursorRow.on(rows.table(), log, COUNT_MAX).stream()
                .map(cursor -> new Progress(
                        cursor,
                        cursor.tag().isEmpty() || !cursor.id().logs().matches(log)
                                ? reached.apply(cursor).after()
                                : reached.apply(cursor).passed(rows.table(), log, through.getAsLong()),
                        Long.MAX_VALUE))
                .toList();
    }

    /**
     * Returns the cursor that is furthest behind among the cursors that can delay this log's retention. These include
     * cursors that are blocked because they have missed records.
     */
    Optional<Progress> slowest(String log, LongSupplier through) {
        return charged(progress(log, through, UnaryOperator.identity())).stream()
                .filter(each -> each.cursor().owner().holdsRetention()
                        && each.cursor().id().logs().matches(log))
                .min(Comparator.comparingLong(Progress::passed));
    }

    /**
     * Call before records are removed. A request to skip does not cover them, so it ends if they include a waiting job. The
     * queue then reports the jobs that it has not dropped yet.
     */
    void endSkips(String log, LongSupplier through, List<Progress> cursors) {
        Timers sweeps = rows.timers(UserDataRows.QUEUE_SWEEP);
        for (Progress each : cursors) {
            CursorId id = each.cursor().id();
            if (versions.get().hasV21()
                    && id.logs().matches(log)
                    && sweeps.dueMillis(JobQueue.name(id)) != Timers.NEVER) {
                JobQueue queue = JobQueue.load(rows.table(), id);
                if (queue != null && queue.mayHaveWaitingJobIn(rows.table(), log, through.getAsLong())) {
                    sweeps.cancel(JobQueue.name(id));
                }
            }
        }
    }

    /** Records the removal in each cursor that had not consumed the removed records. */
    void removed(LogRemoval removal, List<Progress> cursors) {
        for (Progress each : charged(cursors)) {
            CursorRow marked = each.cursor().missing(removal.upTo(each.needed()), each.passed());
            if (!marked.equals(each.cursor())) {
                save(marked);
            }
        }
    }

    /** Returns whether a cursor is on this log itself, rather than on a prefix. */
    boolean hasOwn(String log) {
        return CursorRow.on(rows.table(), log, 1).stream()
                .anyMatch(cursor -> !cursor.id().logs().isPrefix());
    }

    List<CursorRow> on(String log) {
        return charged(CursorRow.on(rows.table(), log, COUNT_MAX));
    }

    private <T> List<T> charged(List<T> read) {
        rows.budget().accept(READ_BYTES * read.size());
        return read;
    }

    CursorRow save(CursorRow cursor) {
        rows.put(CursorRow.key(cursor.id()), cursor.encode());
        changed(cursor);
        return cursor;
    }

    private void changed(CursorRow cursor) {
        if (cursor.id().logs().isPrefix()) {
            waiting.changed(cursor.id());
        }
    }
}
