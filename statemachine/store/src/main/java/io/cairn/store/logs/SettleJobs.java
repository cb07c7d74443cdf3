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
import io.cairn.store.command.Trait;
import io.cairn.store.command.UnknownCommandException;
import io.cairn.store.model.CursorId;
import io.cairn.store.model.Outcome;
import java.util.ArrayList;
import java.util.List;

/** Ends or extends jobs of a work queue. The whole command fails with {@link Outcome.Fenced} if the worker has lost any of them. */
public record SettleJobs(CursorId cursor, List<Settlement> settlements) implements CursorWrite {
    /** The verdicts, as described in {@code log.proto}. They are stored by their ordinals. */
    public enum Verdict {
        COMPLETE,
        DEAD_LETTER,
        RETRY,
        RELEASE,
        EXTEND,
        /** Like {@link #EXTEND}, for a job whose result the worker cannot commit. */
        BLOCKED
    }

    /** @param millis the delay of a retry or a release, or the new timeout of an extension */
    public record Settlement(long sequence, long receipt, Verdict verdict, long millis) {}

    public SettleJobs {
        settlements = List.copyOf(settlements);
    }

    static SettleJobs read(CommandReader in) throws UnknownCommandException {
        CursorId cursor = CursorId.read(in);
        List<Settlement> settlements = new ArrayList<>();
        for (int left = in.readCount(); left > 0; left--) {
            settlements.add(new Settlement(
                    in.readVarint(), in.readVarint(), in.readConstant(Verdict.values()), in.readVarint()));
        }
        return new SettleJobs(cursor, settlements);
    }

    @Override
    public void write(CommandWriter out) {
        cursor.write(out.tag(LogTags.SETTLE_JOBS)).writeVarint(settlements.size());
        settlements.forEach(job -> out.writeVarint(job.sequence())
                .writeVarint(job.receipt())
                .writeByte(job.verdict().ordinal())
                .writeVarint(job.millis()));
    }

    /** Only the end of a job can free records, and may therefore use the reserve of a full store. */
    @Override
    public Terms terms() {
        boolean ends = settlements.stream()
                .anyMatch(job -> job.verdict() == Verdict.COMPLETE || job.verdict() == Verdict.DEAD_LETTER);
        boolean blocks = settlements.stream().anyMatch(job -> job.verdict() == Verdict.BLOCKED);
        return new Terms(blocks ? V2_1 : V2_0, new RequiredPermission.Execute(this), 0, STOPS)
                .withIf(ends, Trait.MOVES_CURSOR);
    }

    @Override
    public String describe() {
        return "settle-jobs " + shown(cursor) + " (" + settlements.size() + " jobs)";
    }

    @Override
    public Outcome apply(Scope scope) {
        LogRules logs = scope.get(LogRules.class);
        return logs.change(cursor, cursors -> logs.queues().settle(this));
    }
}
