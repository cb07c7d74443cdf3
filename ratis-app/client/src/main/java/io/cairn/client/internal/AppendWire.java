package io.cairn.client.internal;

import io.cairn.api.log.AppendCondition;
import io.cairn.api.log.AppendEntry;
import io.cairn.api.log.AppendRequest;
import io.cairn.api.log.TraceContext;
import io.cairn.client.Append;
import io.cairn.common.NewRecord;
import io.cairn.common.TagCondition;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * Encodes appends. The trace context alone travels beside plain records, where older clusters ignore it. Any other label, a condition or a delay turns the records into entries, so that those clusters reject the append instead of dropping a part.
 */
public final class AppendWire {
    private AppendWire() {}

    /** Returns one request with the records of all appends, and the conditions of the first. */
    public static AppendRequest request(String log, List<Append> run) {
        Append first = run.get(0);
        AppendRequest.Builder request = AppendRequest.newBuilder()
                .setLog(log)
                .setExpected(first.position())
                .setExpectedSequence(first.lastSequence())
                .setIdempotencyKey(first.idempotencyKey());
        first.conditions().forEach(condition -> request.addConditions(condition(condition)));
        first.delay().ifPresent(delay -> request.setDelayMs(Wire.millis(delay)));
        first.due().ifPresent(due -> request.setAtMs(Wire.millis(Duration.between(Instant.EPOCH, due))));
        boolean plain = first.conditions().isEmpty() && !first.isDelayed() && isPlain(run);
        for (Append append : run) {
            for (NewRecord record : append.records()) {
                if (plain) {
                    addPlain(record, request);
                } else {
                    request.addEntries(AppendEntry.newBuilder()
                            .setValue(Wire.toWire(record.value()))
                            .putAllHeaders(record.headers())
                            .addAllTags(record.tags()));
                }
            }
        }
        if (run.size() > 1) {
            request.setWrites(
                    request.getRecordsCount() + request.getEntriesCount() == run.size()
                            ? AppendRequest.Writes.ONE_PER_RECORD
                            : AppendRequest.Writes.SEVERAL);
        }
        return request.build();
    }

    private static boolean isPlain(List<Append> run) {
        for (Append append : run) {
            for (NewRecord record : append.records()) {
                if (!record.tags().isEmpty() || !(record.headers().isEmpty() || isOnlyTrace(record.headers()))) {
                    return false;
                }
            }
        }
        return true;
    }

    private static boolean isOnlyTrace(Map<String, String> headers) {
        return headers.containsKey(NewRecord.TRACE_PARENT)
                && headers.keySet().stream().allMatch(NewRecord::isTrace);
    }

    private static void addPlain(NewRecord record, AppendRequest.Builder request) {
        if (!record.headers().isEmpty()) {
            request.putTraces(
                    request.getRecordsCount(),
                    TraceContext.newBuilder()
                            .setTraceparent(record.headers().getOrDefault(NewRecord.TRACE_PARENT, ""))
                            .setTracestate(record.headers().getOrDefault(NewRecord.TRACE_STATE, ""))
                            .build());
        }
        request.addRecords(Wire.toWire(record.value()));
    }

    private static AppendCondition.Builder condition(TagCondition condition) {
        AppendCondition.Builder wire =
                AppendCondition.newBuilder().setTag(condition.tag()).setAfter(condition.after());
        return condition.isPrefix() ? wire.setPrefix(condition.logs()) : wire.setLog(condition.logs());
    }
}
