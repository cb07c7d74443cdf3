package io.cairn.server.logs;

import io.cairn.api.error.ApiError;
import io.cairn.api.etcd.RequestOp;
import io.cairn.api.log.CancelAppendRequest;
import io.cairn.api.log.JobSettlement;
import io.cairn.api.log.SettleJobsRequest;
import io.cairn.api.log.TakeJobsRequest;
import io.cairn.store.logs.CancelAppend;
import io.cairn.store.logs.SettleJobs;
import io.cairn.store.logs.TakeJobs;
import io.cairn.store.model.Versions;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Validates the requests of work queues, and converts valid ones for the store. The checks return null for a valid request. */
public final class QueueRequests {
    /** A thousand years. It keeps sums of times from overflowing, and catches a time in microseconds. */
    private static final long MILLIS_MAX = ChronoUnit.MILLENNIA.getDuration().toMillis();

    private static final long DEFAULT_TIMEOUT_MILLIS = TimeUnit.MINUTES.toMillis(5);

    /** No queue has more jobs in flight. */
    private static final int SETTLEMENTS_MAX = 4096;

    private QueueRequests() {}

    static @Nullable ApiError checkMillis(long millis) {
        if (millis < 0) {
            return ApiError.NEGATIVE;
        }
        return millis > MILLIS_MAX ? ApiError.TOO_LATE : null;
    }

    static @Nullable ApiError check(TakeJobsRequest request) {
        if (request.getQueue().getShard().getCount() > 1
                || Integer.compareUnsigned(request.getCount(), TakeJobs.COUNT_MAX) > 0
                || request.getRunningCount() > SETTLEMENTS_MAX) {
            return ApiError.JOBS;
        }
        if (request.getRunningList().stream().anyMatch(sequence -> sequence < 0)) {
            return ApiError.NEGATIVE;
        }
        ApiError error = LogRequests.check(request.getQueue(), request.getCreateAfter(), request.getLastReceipt());
        return error != null ? error : checkMillis(request.getTimeoutMs());
    }

    public static @Nullable ApiError check(SettleJobsRequest request) {
        if (request.getQueue().getShard().getCount() > 1
                || request.getJobsCount() == 0
                || request.getJobsCount() > SETTLEMENTS_MAX) {
            return ApiError.JOBS;
        }
        for (JobSettlement job : request.getJobsList()) {
            ApiError error = job.getVerdict() == JobSettlement.Verdict.UNRECOGNIZED
                    ? ApiError.JOBS
                    : checkMillis(job.getAfterMs());
            if (error != null) {
                return error;
            }
        }
        return LogRequests.check(request.getQueue());
    }

    /** Checks a request that is not part of a transaction. */
    static @Nullable ApiError checkAlone(SettleJobsRequest request) {
        return deadLetters(request) > 0 ? ApiError.NO_DEAD_LETTER : check(request);
    }

    /** Checks that the operations of a transaction's branch append a record for each job that they give up on. */
    public static @Nullable ApiError checkDeadLetters(List<RequestOp> branch) {
        long missing = 0;
        for (RequestOp op : branch) {
            missing += op.hasRequestSettleJobs() ? deadLetters(op.getRequestSettleJobs()) : 0;
            missing -= op.getRequestAppend().getRecordsCount()
                    + op.getRequestAppend().getEntriesCount();
        }
        return missing > 0 ? ApiError.NO_DEAD_LETTER : null;
    }

    private static long deadLetters(SettleJobsRequest request) {
        return request.getJobsList().stream()
                .filter(job -> job.getVerdict() == JobSettlement.Verdict.DEAD_LETTER)
                .count();
    }

    public static @Nullable ApiError check(CancelAppendRequest request) {
        return LogRequests.check(request.getLog(), request.getId());
    }

    static TakeJobs operation(TakeJobsRequest request, Supplier<Versions> versions) {
        int count = Math.max(1, request.getCount());
        boolean isExtended = (request.getRunningCount() > 0 || request.getAhead() != 0)
                && versions.get().hasV21();
        return new TakeJobs(
                LogRequests.cursor(request.getQueue()),
                request.getQueue().getTag(),
                request.getMustExist() ? OptionalLong.empty() : OptionalLong.of(request.getCreateAfter()),
                count,
                request.getTimeoutMs() == 0 ? DEFAULT_TIMEOUT_MILLIS : request.getTimeoutMs(),
                request.getLease(),
                request.hasLastReceipt() ? request.getLastReceipt() : Long.MAX_VALUE,
                isExtended ? request.getRunningList() : List.of(),
                isExtended ? Math.clamp(Integer.toUnsignedLong(request.getAhead()), 0, TakeJobs.COUNT_MAX - count) : 0);
    }

    public static SettleJobs operation(SettleJobsRequest request, Supplier<Versions> versions) {
        return new SettleJobs(
                LogRequests.cursor(request.getQueue()),
                request.getJobsList().stream()
                        .map(job -> new SettleJobs.Settlement(
                                job.getSequence(), job.getReceipt(), verdict(job, versions), job.getAfterMs()))
                        .toList());
    }

    private static SettleJobs.Verdict verdict(JobSettlement job, Supplier<Versions> versions) {
        return job.getBlocked()
                        && job.getVerdict() == JobSettlement.Verdict.EXTEND
                        && versions.get().hasV21()
                ? SettleJobs.Verdict.BLOCKED
                : SettleJobs.Verdict.valueOf(job.getVerdict().name());
    }

    public static CancelAppend operation(CancelAppendRequest request) {
        return new CancelAppend(request.getLog(), request.getId());
    }
}
