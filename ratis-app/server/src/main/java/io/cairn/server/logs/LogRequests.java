package io.cairn.server.logs;

import io.cairn.api.error.ApiError;
import io.cairn.api.log.AcquireCursorRequest;
import io.cairn.api.log.ClaimCursorRequest;
import io.cairn.api.log.CursorName;
import io.cairn.api.log.DeleteLogRequest;
import io.cairn.api.log.EraseRequest;
import io.cairn.api.log.FollowRequest;
import io.cairn.api.log.ListCursorsRequest;
import io.cairn.api.log.LogRetention;
import io.cairn.api.log.LogShard;
import io.cairn.api.log.MoveCursorRequest;
import io.cairn.api.log.ReadRequest;
import io.cairn.api.log.RedactRequest;
import io.cairn.api.log.RetainPrefixRequest;
import io.cairn.api.log.RetainRequest;
import io.cairn.api.log.TrimRequest;
import io.cairn.common.NewRecord;
import io.cairn.common.Shard;
import io.cairn.store.command.RequiredPermission;
import io.cairn.store.keys.Range;
import io.cairn.store.logs.AcquireCursor;
import io.cairn.store.logs.ClaimCursor;
import io.cairn.store.logs.CursorWrite;
import io.cairn.store.logs.DeleteLog;
import io.cairn.store.logs.Erase;
import io.cairn.store.logs.MoveCursor;
import io.cairn.store.logs.ReadStart;
import io.cairn.store.logs.Redact;
import io.cairn.store.logs.ReserveCursor;
import io.cairn.store.logs.Retain;
import io.cairn.store.logs.RetainPrefix;
import io.cairn.store.logs.Trim;
import io.cairn.store.model.Bookmark;
import io.cairn.store.model.CursorId;
import io.cairn.store.model.LogInfo;
import io.cairn.store.model.LogSelector;
import io.cairn.store.model.Retention;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Validates the requests of {@code log.proto}, and converts valid ones for the store. The checks return null for a valid
 * request.
 */
public final class LogRequests {
    private LogRequests() {}

    public static @Nullable ApiError check(TrimRequest request) {
        return check(request.getLog(), request.getBefore());
    }

    public static @Nullable ApiError check(RetainRequest request) {
        LogRetention bounds = request.getRetention();
        return bounds.getDeletesEmptyLogs()
                ? ApiError.DELETES_EMPTY_LOG
                : check(request.getLog(), bounds.getRecords(), bounds.getBytes(), bounds.getAgeMs());
    }

    static @Nullable ApiError check(RetainPrefixRequest request) {
        LogRetention bounds = request.getRetention();
        return LogSelector.isValid(request.getPrefix(), true)
                ? nonNegative(bounds.getRecords(), bounds.getBytes(), bounds.getAgeMs())
                : ApiError.LOG_NAME;
    }

    public static @Nullable ApiError check(RedactRequest request) {
        return areTags(request.getKeepTagsList())
                ? check(request.getLog(), request.getPosition(), request.getSequence())
                : ApiError.HEADERS_OR_TAGS;
    }

    static @Nullable ApiError check(EraseRequest request) {
        if (!LogInfo.isName(request.getTag()) || !areTags(request.getKeepTagsList())) {
            return ApiError.HEADERS_OR_TAGS;
        }
        return LogSelector.isValid(request.hasPrefix() ? request.getPrefix() : request.getLog(), request.hasPrefix())
                        && LogSelector.isValid(request.getAfterLog(), true)
                ? nonNegative(request.getAfter(), request.getAfter() + 1)
                : ApiError.LOG_NAME;
    }

    private static boolean areTags(List<String> tags) {
        return tags.size() <= NewRecord.TAGS_MAX && tags.stream().allMatch(LogInfo::isName);
    }

    private static boolean isTagOrEmpty(String tag) {
        return tag.isEmpty() || LogInfo.isName(tag);
    }

    public static @Nullable ApiError check(DeleteLogRequest request) {
        return check(request.getLog());
    }

    public static @Nullable ApiError check(MoveCursorRequest request) {
        return check(request.getCursor(), request.getEpoch(), request.getAfter());
    }

    static @Nullable ApiError check(FollowRequest created) {
        if (created.getCreate().hasBackwardsFrom()) {
            return ApiError.FOLLOW_BACKWARDS;
        }
        return created.getCursor().isEmpty() || LogInfo.isName(created.getCursor())
                ? check(created.getCreate())
                : ApiError.LOG_NAME;
    }

    static @Nullable ApiError check(ReadRequest request) {
        if (request.hasPrefix() && request.getFrom() != 0) {
            return ApiError.PREFIX_POSITION;
        }
        if (!isTagOrEmpty(request.getTag())) {
            return ApiError.HEADERS_OR_TAGS;
        }
        if (!isValid(request.getShard(), request.hasPrefix())) {
            return ApiError.SHARD;
        }
        return LogSelector.isValid(request.hasPrefix() ? request.getPrefix() : request.getLog(), request.hasPrefix())
                ? nonNegative(
                        request.getFrom(),
                        request.getAfter(),
                        request.getSinceMs(),
                        request.getLast(),
                        request.getChecked(),
                        request.getBackwardsFrom(),
                        request.getLimit())
                : ApiError.LOG_NAME;
    }

    private static boolean isValid(LogShard shard, boolean ofPrefix) {
        int count = shard.getCount() == 0 ? 1 : shard.getCount();
        return Shard.isValid(shard.getIndex(), count) && (ofPrefix || count == 1);
    }

    private static Shard shard(LogShard shard) {
        return new Shard(shard.getIndex(), Math.max(1, shard.getCount()));
    }

    static @Nullable ApiError check(ClaimCursorRequest request) {
        return request.getStepCase() == ClaimCursorRequest.StepCase.STEP_NOT_SET
                ? ApiError.NO_STEP
                : check(request.getCursor(), request.getCreateAfter(), request.getSkipRemoved());
    }

    static @Nullable ApiError check(CursorName cursor, long... numbers) {
        if (!isTagOrEmpty(cursor.getTag())) {
            return ApiError.HEADERS_OR_TAGS;
        }
        if (!isValid(cursor.getShard(), cursor.hasPrefix())) {
            return ApiError.SHARD;
        }
        return LogSelector.isValid(cursor.hasPrefix() ? cursor.getPrefix() : cursor.getLog(), cursor.hasPrefix())
                ? check(cursor.getName(), numbers)
                : ApiError.LOG_NAME;
    }

    static @Nullable ApiError check(ListCursorsRequest request) {
        return LogSelector.isValid(request.hasLog() ? request.getLog() : request.getPrefix(), !request.hasLog())
                ? null
                : ApiError.LOG_NAME;
    }

    static @Nullable ApiError check(String name, long... numbers) {
        return LogInfo.isName(name) ? nonNegative(numbers) : ApiError.LOG_NAME;
    }

    private static @Nullable ApiError nonNegative(long... numbers) {
        return LongStream.of(numbers).anyMatch(number -> number < 0) ? ApiError.NEGATIVE : null;
    }

    public static Trim operation(TrimRequest request) {
        return new Trim(request.getLog(), request.getBefore());
    }

    public static Retain operation(RetainRequest request) {
        return new Retain(request.getLog(), retention(request.getRetention()));
    }

    static RetainPrefix operation(RetainPrefixRequest request) {
        return new RetainPrefix(
                request.getPrefix(),
                request.hasRetention() ? Optional.of(retention(request.getRetention())) : Optional.empty());
    }

    private static Retention retention(LogRetention bounds) {
        return new Retention(
                bounds.getRecords(),
                bounds.getBytes(),
                bounds.getAgeMs(),
                bounds.getWaitsForCursors(),
                bounds.getDeletesEmptyLogs(),
                false);
    }

    public static Redact operation(RedactRequest request) {
        return new Redact(request.getLog(), request.getPosition(), request.getSequence(), request.getKeepTagsList());
    }

    public static DeleteLog operation(DeleteLogRequest request) {
        return new DeleteLog(request.getLog(), request.getForce());
    }

    public static MoveCursor operation(MoveCursorRequest request) {
        return new MoveCursor(
                cursor(request.getCursor()), request.getEpoch(), request.getAfter(), request.getDeadLetter());
    }

    static CursorWrite operation(ClaimCursorRequest request) {
        CursorId cursor = cursor(request.getCursor());
        String tag = request.getCursor().getTag();
        return switch (request.getStepCase()) {
            case CREATE_AFTER -> new ClaimCursor.Create(cursor, request.getCreateAfter(), tag);
            case ACQUIRE -> new ClaimCursor.Acquire(cursor, request.getAcquire(), tag);
            case REQUEST -> new ClaimCursor.Request(cursor, request.getRequest());
            case RELEASE -> new ClaimCursor.Release(cursor, request.getRelease());
            case SKIP_REMOVED -> new ClaimCursor.SkipRemoved(cursor, request.getSkipRemoved());
            case PROTECT -> new ClaimCursor.Protect(cursor);
            case RESERVE -> new ReserveCursor(cursor.with(Shard.ALL));
            case FAIL, STEP_NOT_SET -> new ClaimCursor.Fail(cursor, request.getFail());
        };
    }

    static Erase operation(EraseRequest request) {
        return new Erase(
                request.hasPrefix() ? LogSelector.prefix(request.getPrefix()) : LogSelector.log(request.getLog()),
                request.getTag(),
                request.getKeepTagsList(),
                request.getAfterLog(),
                request.getAfter());
    }

    static AcquireCursor operation(AcquireCursorRequest request) {
        return new AcquireCursor(
                cursor(request.getCursor()).with(Shard.ALL),
                request.hasResetAfter() ? OptionalLong.of(request.getResetAfter()) : OptionalLong.empty(),
                request.getCursor().getTag());
    }

    static CursorId cursor(CursorName cursor) {
        return new CursorId(
                        cursor.hasPrefix() ? LogSelector.prefix(cursor.getPrefix()) : LogSelector.log(cursor.getLog()),
                        cursor.getName())
                .with(shard(cursor.getShard()));
    }

    static LogSelector selector(ReadRequest request) {
        return request.hasPrefix()
                ? LogSelector.prefix(request.getPrefix()).with(shard(request.getShard()))
                : LogSelector.log(request.getLog());
    }

    static LogSelector selector(ListCursorsRequest request) {
        return request.hasLog() ? LogSelector.log(request.getLog()) : LogSelector.prefix(request.getPrefix());
    }

    static ReadStart start(ReadRequest request) {
        return switch (request.getStartCase()) {
            case FROM -> request.getFrom() == 0 ? ReadStart.OLDEST : new ReadStart.Position(request.getFrom());
            case AFTER -> new ReadStart.Resume(new Bookmark(request.getAfter(), request.getChecked()));
            case SINCE_MS -> new ReadStart.Time(request.getSinceMs(), request.getChecked() != 0);
            case LAST -> new ReadStart.Last(request.getLast());
            case START_NOT_SET, BACKWARDS_FROM -> ReadStart.OLDEST;
        };
    }

    static RequiredPermission toRead(LogSelector logs) {
        return Range.permissionToRead(logs.range());
    }
}
