package io.cairn.server.logs;

import com.google.protobuf.ByteString;
import io.cairn.api.error.ApiError;
import io.cairn.api.log.DelayedEntries;
import io.cairn.api.log.ListDelayedRequest;
import io.cairn.api.log.ListDelayedResponse;
import io.cairn.api.log.TakeJobsResponse;
import io.cairn.api.log.TakenJob;
import io.cairn.common.Shard;
import io.cairn.server.rpc.Caller;
import io.cairn.server.rpc.ServiceContext;
import io.cairn.store.logs.LogView;
import io.cairn.store.logs.TakeJobs;
import io.cairn.store.model.JobLoss;
import io.cairn.store.model.LogSelector;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.Records;
import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/** Serves the calls of {@link LogService} that return jobs or delayed appends. */
record QueueCalls(ServiceContext context) {
    private static final int DELAYED_PER_PAGE_MAX = 1000;

    /** The outcome names only the jobs. Their records are read afterwards, from the state that this peer has applied. */
    void take(TakeJobs command, CompletableFuture<Void> turn, StreamObserver<TakeJobsResponse> call) {
        Caller caller = Caller.ofCall();
        TakeJobsResponse.Builder response = TakeJobsResponse.newBuilder();
        // The proposal takes the ID of the request from the context of the call.
        CompletableFuture<Outcome> read = turn.thenComposeAsync(
                        _ -> caller.propose(context.proposals(), command),
                        Context.current().fixedContextExecutor(Runnable::run))
                .thenCompose(outcome -> {
                    if (!(outcome instanceof Outcome.Taken taken)) {
                        return CompletableFuture.completedFuture(outcome);
                    }
                    return context.replies()
                            .query(
                                    CompletableFuture.completedFuture(
                                            context.reads().local()),
                                    view -> {
                                        addJobs(view.logs(), command, taken, response);
                                        return outcome;
                                    });
                });
        context.replies().write(read, call, outcome -> response.build());
    }

    static void addJobs(LogView logs, TakeJobs command, Outcome.Taken taken, TakeJobsResponse.Builder response) {
        Map<Long, Long> attempts = new TreeMap<>();
        taken.jobs().forEach(job -> attempts.put(job.sequence(), job.attempt()));
        response.setReceipt(taken.receipt()).setWaitMs(taken.waitMillis());
        Map<Long, JobLoss> losses =
                taken.jobs().stream().anyMatch(job -> job.attempt() > 1) ? logs.losses(command.cursor()) : Map.of();
        logs.reader(command.cursor().logs(), command.tag())
                .readEach(
                        List.copyOf(attempts.keySet()),
                        record -> response.addJobs(TakenJob.newBuilder()
                                .setAttempt(attempts.getOrDefault(record.sequence(), 1L))
                                .setLossValue(losses.getOrDefault(record.sequence(), JobLoss.NONE)
                                        .ordinal())
                                .setRecord(RecordPage.labels(record.labels()).toBuilder()
                                        .setLog(record.log())
                                        .setPosition(record.position())
                                        .setSequence(record.sequence())
                                        .setTimeMs(record.timeMillis())
                                        .setValue(ByteString.copyFrom(
                                                record.bytes().duplicate())))));
    }

    void listDelayed(ListDelayedRequest request, StreamObserver<ListDelayedResponse> call) {
        String text = request.hasLog() ? request.getLog() : request.getPrefix();
        if (context.rejectIfInvalid(
                call, LogSelector.isValid(text, !request.hasLog()) ? null : ApiError.LOG_NAME, request)) {
            return;
        }
        LogSelector logs = new LogSelector(text, !request.hasLog(), Shard.ALL);
        Caller caller = Caller.ofCall();
        context.replies().encode(context.reads().linearizable(), call, (view, attempt, out) -> {
            caller.check(view, LogRequests.toRead(logs));
            AtomicLong bytes = new AtomicLong();
            view.logs().delayed(logs, request.getAfterLog(), request.getAfterId(), delayed -> {
                if (bytes.get() >= RecordPage.BYTES_MAX) {
                    out.merge(ListDelayedResponse.newBuilder().setMore(true).build());
                    return false;
                }
                DelayedEntries entries = entries(delayed);
                attempt.count(entries.getSerializedSize());
                out.add(ListDelayedResponse.APPENDS_FIELD_NUMBER, entries);
                bytes.addAndGet(Math.max(entries.getSerializedSize(), RecordPage.BYTES_MAX / DELAYED_PER_PAGE_MAX));
                return true;
            });
        });
    }

    private static DelayedEntries entries(LogView.Delayed delayed) {
        DelayedEntries.Builder entries = DelayedEntries.newBuilder()
                .setLog(delayed.log())
                .setId(delayed.id())
                .setAtMs(delayed.dueMillis());
        for (Records.Reader in = delayed.records().reader(); in.next(); ) {
            entries.addEntriesBuilder()
                    .setValue(ByteString.copyFrom(in.value()))
                    .putAllHeaders(in.labels().headers())
                    .addAllTags(in.labels().tags());
        }
        return entries.build();
    }
}
