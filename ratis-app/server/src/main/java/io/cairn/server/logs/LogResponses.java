package io.cairn.server.logs;

import io.cairn.api.log.AppendResponse;
import io.cairn.api.log.CursorName;
import io.cairn.api.log.CursorResponse;
import io.cairn.api.log.CursorShard;
import io.cairn.api.log.CursorSummary;
import io.cairn.api.log.DescribeCursorResponse;
import io.cairn.api.log.EraseResponse;
import io.cairn.api.log.LogRetention;
import io.cairn.api.log.LogSummary;
import io.cairn.store.View;
import io.cairn.store.logs.LogView;
import io.cairn.store.model.CursorClaim;
import io.cairn.store.model.CursorId;
import io.cairn.store.model.LogInfo;
import io.cairn.store.model.LogSelector;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.Retention;

/** Converts the store's results to the responses of {@code log.proto}. */
public final class LogResponses {
    private LogResponses() {}

    /** Converts the outcome of an append. */
    public static AppendResponse appended(Outcome outcome) {
        Outcome.Appended appended = (Outcome.Appended) outcome;
        AppendResponse.Builder response = AppendResponse.newBuilder().setPosition(appended.first());
        return (appended.sequence() == Outcome.NO_SEQUENCE ? response : response.setSequence(appended.sequence()))
                .build();
    }

    /** Converts the outcome of a trim, a change of retention or a deletion. */
    public static LogSummary trimmed(Outcome outcome) {
        return summary(((Outcome.Trimmed) outcome).log());
    }

    /** Converts the outcome of a write to a cursor. */
    public static CursorResponse cursor(Outcome outcome) {
        Outcome.Cursor cursor = (Outcome.Cursor) outcome;
        return CursorResponse.newBuilder()
                .setEpoch(cursor.epoch())
                .setAfter(cursor.after())
                .build();
    }

    static LogSummary summary(LogInfo log) {
        return LogSummary.newBuilder()
                .setName(log.name())
                .setFirst(log.first())
                .setNext(log.next())
                .setBytes(log.bytes())
                .setRetention(retention(log.retention()))
                .build();
    }

    static LogRetention retention(Retention bounds) {
        return LogRetention.newBuilder()
                .setRecords(bounds.records())
                .setBytes(bounds.bytes())
                .setAgeMs(bounds.ageMillis())
                .setWaitsForCursors(bounds.waitsForCursors())
                .setDeletesEmptyLogs(bounds.deletesEmptyLog())
                .setInherited(bounds.inherited())
                .build();
    }

    static DescribeCursorResponse shards(View view, CursorId cursor) {
        DescribeCursorResponse.Builder response = DescribeCursorResponse.newBuilder()
                .setIsQueue(view.logs().isQueue(cursor))
                .setEnd(view.logs().lastSequence());
        for (LogView.Cursor shard : view.logs().shards(cursor)) {
            CursorClaim claim = shard.claim().among(lease -> view.lease(lease) != null);
            CursorShard.Builder described = response.setTag(shard.tag())
                    .addShardsBuilder()
                    .setAfter(shard.after())
                    .setHolder(claim.holder())
                    .setSuccessor(claim.successor())
                    .setFailures(claim.failures())
                    .setChecked(shard.epoch())
                    .setMissedRecords(shard.gap() != null)
                    .setRedacted(shard.redacted());
            shard.deadLetters()
                    .ranges()
                    .forEach(range -> described
                            .addDeadLettersBuilder()
                            .setFirst(range.first())
                            .setLast(range.last())
                            .setExact(range.isExact()));
        }
        return response.build();
    }

    static CursorSummary summary(CursorLag lag) {
        LogSelector logs = lag.id().logs();
        CursorName.Builder name = CursorName.newBuilder()
                .setName(lag.id().name())
                .setTag(lag.shards().get(0).cursor().tag());
        CursorSummary.Builder summary = CursorSummary.newBuilder();
        if (lag.queue() != null) {
            summary.getQueueBuilder()
                    .setInFlight(lag.queue().inFlight())
                    .setWaiting(lag.queue().waiting());
        }
        CursorHealth health = CursorHealth.of(lag);
        return summary.setState(health.state())
                .setStateCause(health.cause())
                .setCursor(logs.isPrefix() ? name.setPrefix(logs.text()) : name.setLog(logs.text()))
                .setAfter(lag.after())
                .setShards(lag.shards().size())
                .setDeadLetters(lag.deadLetters())
                .setFailures(lag.failures())
                .setStalledMs(lag.stalled().toMillis())
                .setLag(lag.records())
                .setIgnoredByRetention(!lag.holdsRetention())
                .setLagIncomplete(!lag.isComplete())
                .setOldestTimeMs(lag.oldestMillis())
                .setError(lag.gap().map(CursorHealth::describe).orElse(""))
                .build();
    }

    static EraseResponse erased(Outcome outcome) {
        Outcome.Erased step = (Outcome.Erased) outcome;
        return EraseResponse.newBuilder()
                .setRecords(step.records())
                .setDeadLetters(step.deadLetters())
                .setDelayed(step.delayed())
                .setMore(step.more())
                .setAfterLog(step.afterLog())
                .setAfter(step.after())
                .build();
    }
}
