package io.cairn.store.logs;

import static io.cairn.store.command.CommandText.shown;
import static io.cairn.store.command.OnCorruption.STOPS;
import static io.cairn.store.model.ClusterVersion.V2_0;
import static io.cairn.store.model.ClusterVersion.V2_1;

import io.cairn.store.command.CommandReader;
import io.cairn.store.command.CommandWriter;
import io.cairn.store.command.RequiredPermission;
import io.cairn.store.command.Scope;
import io.cairn.store.command.Terms;
import io.cairn.store.command.UnknownCommandException;
import io.cairn.store.model.CursorId;
import io.cairn.store.model.Outcome;
import java.util.List;
import java.util.OptionalLong;

/**
 * Gives a worker the next jobs of a work queue: those that are due for another attempt, and new records.
 *
 * @param tag see {@link AcquireCursor}
 * @param createAfter the sequence number after which a missing queue begins. If it is empty, the outcome for a missing queue is {@link Outcome.Fenced}.
 * @param count the maximum number of jobs, from 1 to {@link #COUNT_MAX}
 * @param timeoutMillis how long the worker holds the jobs
 * @param lease a lease whose end returns the jobs earlier, or 0
 * @param lastReceipt the last receipt that the holder of the lease has received. Its jobs with later receipts return, because their response was lost.
 * @param running the jobs that the worker still has after their deadline, and must not get again
 * @param ahead how many more jobs the worker takes if they are first attempts, up to {@link #COUNT_MAX} in all
 */
public record TakeJobs(
        CursorId cursor,
        String tag,
        OptionalLong createAfter,
        int count,
        long timeoutMillis,
        long lease,
        long lastReceipt,
        List<Long> running,
        int ahead)
        implements CursorWrite {
    /** A session can remember the outcome for this many jobs. */
    public static final int COUNT_MAX = 256;

    public TakeJobs {
        running = List.copyOf(running);
    }

    public TakeJobs(
            CursorId cursor,
            String tag,
            OptionalLong createAfter,
            int count,
            long timeoutMillis,
            long lease,
            long lastReceipt) {
        this(cursor, tag, createAfter, count, timeoutMillis, lease, lastReceipt, List.of(), 0);
    }

    static TakeJobs readExtended(CommandReader in) throws UnknownCommandException {
        TakeJobs take = read(in);
        return new TakeJobs(
                take.cursor,
                take.tag,
                take.createAfter,
                take.count,
                take.timeoutMillis,
                take.lease,
                take.lastReceipt,
                in.readList(in::readVarint),
                (int) in.readVarint());
    }

    static TakeJobs read(CommandReader in) throws UnknownCommandException {
        return new TakeJobs(
                CursorId.read(in),
                in.readText(),
                in.readFlag() ? OptionalLong.of(in.readVarint()) : OptionalLong.empty(),
                (int) in.readVarint(),
                in.readVarint(),
                in.readFixed64(),
                in.readVarint());
    }

    @Override
    public void write(CommandWriter out) {
        cursor.write(out.tag(isExtended() ? LogTags.TAKE_JOBS_EXTENDED : LogTags.TAKE_JOBS))
                .writeText(tag)
                .writeFlag(createAfter.isPresent());
        createAfter.ifPresent(out::writeVarint);
        out.writeVarint(count).writeVarint(timeoutMillis).writeFixed64(lease).writeVarint(lastReceipt);
        if (isExtended()) {
            out.writeVarint(running.size());
            running.forEach(out::writeVarint);
            out.writeVarint(ahead);
        }
    }

    private boolean isExtended() {
        return !running.isEmpty() || ahead > 0;
    }

    @Override
    public Terms terms() {
        return new Terms(isExtended() ? V2_1 : V2_0, new RequiredPermission.Execute(this), 0, STOPS);
    }

    @Override
    public String describe() {
        return "take-jobs " + shown(cursor);
    }

    @Override
    public Outcome apply(Scope scope) {
        LogRules logs = scope.get(LogRules.class);
        JobTake take = logs.queues().take(this, scope.sender());
        logs.change(cursor, cursors -> take.run());
        return take.outcome(scope.revision());
    }

    @Override
    public Class<? extends Outcome> result() {
        return Outcome.Taken.class;
    }
}
