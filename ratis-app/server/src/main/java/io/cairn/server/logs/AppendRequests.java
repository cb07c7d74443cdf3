package io.cairn.server.logs;

import com.google.protobuf.ByteString;
import io.cairn.api.error.ApiError;
import io.cairn.api.log.AppendCondition;
import io.cairn.api.log.AppendEntry;
import io.cairn.api.log.AppendRequest;
import io.cairn.common.NewRecord;
import io.cairn.common.TagCondition;
import io.cairn.server.rpc.WireBytes;
import io.cairn.store.logs.Append;
import io.cairn.store.logs.DelayAppend;
import io.cairn.store.logs.LogWrite;
import io.cairn.store.logs.WriteBounds;
import io.cairn.store.model.LogSelector;
import io.cairn.store.model.Records;
import io.cairn.store.model.Versions;
import io.cairn.store.sessions.IdempotencyKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Validates an append, and converts a valid one for the store. */
public final class AppendRequests {
    /** From here on, a time is in seconds since 2001, rather than in milliseconds of the early 1970s. */
    private static final long SECONDS_MIN = 1_000_000_000;

    private AppendRequests() {}

    /** The result of {@link #convert}. */
    public sealed interface Converted {
        record Valid(LogWrite command) implements Converted {}

        record Invalid(ApiError error) implements Converted {}
    }

    /** Does what {@link #check} and {@link #operation} do, but handles the labels of each record only once. */
    public static Converted convert(AppendRequest request, Supplier<Versions> versions) {
        ApiError error = checkAllButLabels(request);
        try {
            return error == null ? new Converted.Valid(operation(request, versions)) : new Converted.Invalid(error);
        } catch (IllegalArgumentException invalid) {
            return new Converted.Invalid(ApiError.HEADERS_OR_TAGS);
        }
    }

    /** Returns null for a valid request. */
    public static @Nullable ApiError check(AppendRequest request) {
        ApiError error = checkAllButLabels(request);
        if (error != null || (isPlain(request) && request.getConditionsCount() == 0)) {
            return error;
        }
        try {
            records(request);
            conditions(request);
            return null;
        } catch (IllegalArgumentException invalid) {
            return ApiError.HEADERS_OR_TAGS;
        }
    }

    private static @Nullable ApiError checkAllButLabels(AppendRequest request) {
        if (request.getIdempotencyKeyBytes().size() > IdempotencyKeys.KEY_BYTES_MAX) {
            return ApiError.IDEMPOTENCY_KEY;
        }
        ApiError error = LogRequests.check(request.getLog(), request.getExpected(), request.getExpectedSequence());
        if (error != null) {
            return error;
        }
        if ((request.getRecordsCount() == 0) == (request.getEntriesCount() == 0)) {
            return request.getRecordsCount() == 0 ? ApiError.NO_RECORDS : ApiError.RECORDS_AND_ENTRIES;
        }
        if (isDelayed(request) && (error = checkDelay(request)) != null) {
            return error;
        }
        return checkConditions(request);
    }

    private static @Nullable ApiError checkConditions(AppendRequest request) {
        if (request.getConditionsCount() > TagCondition.COUNT_MAX) {
            return ApiError.CONDITIONS;
        }
        for (AppendCondition condition : request.getConditionsList()) {
            if (!LogSelector.isValid(logs(condition, request), condition.hasPrefix())) {
                return ApiError.LOG_NAME;
            }
            if (condition.getAfter() < 0) {
                return ApiError.NEGATIVE;
            }
        }
        return null;
    }

    private static boolean isDelayed(AppendRequest request) {
        return request.getDueCase() != AppendRequest.DueCase.DUE_NOT_SET;
    }

    private static @Nullable ApiError checkDelay(AppendRequest request) {
        if (request.getAtMs() >= SECONDS_MIN && request.getAtMs() < 100 * SECONDS_MIN) {
            return ApiError.TOO_LATE;
        }
        return request.getExpected() != 0 || request.getExpectedSequence() != 0 || request.getConditionsCount() > 0
                ? ApiError.CONDITIONAL_DELAY
                : QueueRequests.checkMillis(request.hasAtMs() ? request.getAtMs() : request.getDelayMs());
    }

    private static boolean isPlain(AppendRequest request) {
        return request.getEntriesCount() == 0 && request.getTracesCount() == 0;
    }

    /**
     * Converts a valid request. It drops the hints that the cluster cannot store yet, so that they never fail an append.
     *
     * @param versions consulted only for a request with such hints
     */
    public static LogWrite operation(AppendRequest given, Supplier<Versions> versions) {
        AppendRequest request = given.getTracesCount() == 0 || versions.get().hasV20()
                ? given
                : given.toBuilder().clearTraces().build();
        Records records = isPlain(request)
                ? Records.copyOf(request.getRecordsList().stream()
                        .map(ByteString::asReadOnlyByteBuffer)
                        .toList())
                : Records.labelled(records(request));
        if (isDelayed(request)) {
            return new DelayAppend(
                    request.getLog(),
                    records,
                    request.hasAtMs() ? request.getAtMs() : request.getDelayMs(),
                    request.hasAtMs(),
                    request.getIdempotencyKey());
        }
        return new Append(
                request.getLog(),
                records,
                request.getExpected(),
                request.getExpectedSequence(),
                request.getIdempotencyKey(),
                request.getConditionsCount() == 0 ? List.of() : conditions(request),
                bounds(request.getWrites(), versions));
    }

    private static WriteBounds bounds(AppendRequest.Writes writes, Supplier<Versions> versions) {
        if (writes == AppendRequest.Writes.ONE || !versions.get().hasV21()) {
            return WriteBounds.BEGINS;
        }
        return writes == AppendRequest.Writes.ONE_PER_RECORD ? WriteBounds.EACH_RECORD : WriteBounds.UNKNOWN;
    }

    private static List<NewRecord> records(AppendRequest request) {
        List<NewRecord> records = new ArrayList<>();
        request.getRecordsList().forEach(value -> records.add(NewRecord.of(WireBytes.fromWire(value))));
        request.getEntriesList()
                .forEach(entry -> records.add(
                        new NewRecord(WireBytes.fromWire(entry.getValue()), entry.getHeadersMap(), tags(entry))));
        request.getTracesMap().forEach((index, trace) -> {
            if (index >= 0 && index < records.size()) {
                NewRecord traced = records.get(index).header(NewRecord.TRACE_PARENT, trace.getTraceparent());
                records.set(
                        index,
                        trace.getTracestate().isEmpty()
                                ? traced
                                : traced.header(NewRecord.TRACE_STATE, trace.getTracestate()));
            }
        });
        return records;
    }

    private static Set<String> tags(AppendEntry entry) {
        return entry.getTagsCount() == 1 ? Set.of(entry.getTags(0)) : Set.copyOf(entry.getTagsList());
    }

    private static List<TagCondition> conditions(AppendRequest request) {
        return request.getConditionsList().stream()
                .map(condition -> new TagCondition(
                        logs(condition, request), condition.hasPrefix(), condition.getTag(), condition.getAfter()))
                .toList();
    }

    private static String logs(AppendCondition condition, AppendRequest request) {
        return switch (condition.getLogsCase()) {
            case LOG -> condition.getLog();
            case PREFIX -> condition.getPrefix();
            case LOGS_NOT_SET -> request.getLog();
        };
    }
}
