package io.cairn.server.logs;

import io.cairn.api.error.ApiError;
import io.cairn.api.log.AcquireCursorRequest;
import io.cairn.api.log.AppendRequest;
import io.cairn.api.log.AppendResponse;
import io.cairn.api.log.CancelAppendRequest;
import io.cairn.api.log.ClaimCursorRequest;
import io.cairn.api.log.CursorName;
import io.cairn.api.log.CursorResponse;
import io.cairn.api.log.DeleteCursorRequest;
import io.cairn.api.log.DeleteLogRequest;
import io.cairn.api.log.DescribeCursorResponse;
import io.cairn.api.log.EraseRequest;
import io.cairn.api.log.EraseResponse;
import io.cairn.api.log.FollowRequest;
import io.cairn.api.log.FollowResponse;
import io.cairn.api.log.InfoRequest;
import io.cairn.api.log.ListCursorsRequest;
import io.cairn.api.log.ListCursorsResponse;
import io.cairn.api.log.ListDelayedRequest;
import io.cairn.api.log.ListDelayedResponse;
import io.cairn.api.log.ListRequest;
import io.cairn.api.log.ListResponse;
import io.cairn.api.log.ListRetentionsRequest;
import io.cairn.api.log.ListRetentionsResponse;
import io.cairn.api.log.LogGrpc;
import io.cairn.api.log.LogSummary;
import io.cairn.api.log.MoveCursorRequest;
import io.cairn.api.log.ReadRequest;
import io.cairn.api.log.ReadResponse;
import io.cairn.api.log.RedactRequest;
import io.cairn.api.log.RetainPrefixRequest;
import io.cairn.api.log.RetainRequest;
import io.cairn.api.log.SettleJobsRequest;
import io.cairn.api.log.TakeJobsRequest;
import io.cairn.api.log.TakeJobsResponse;
import io.cairn.api.log.TrimRequest;
import io.cairn.common.Bytes;
import io.cairn.common.Shard;
import io.cairn.common.concurrent.Clock;
import io.cairn.server.rpc.Caller;
import io.cairn.server.rpc.Replies;
import io.cairn.server.rpc.RequestIds;
import io.cairn.server.rpc.ServiceContext;
import io.cairn.server.rpc.Workers.Lane;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.command.Command;
import io.cairn.store.command.RequiredPermission;
import io.cairn.store.logs.DeleteCursor;
import io.cairn.store.logs.InheritRetention;
import io.cairn.store.logs.LogWrite;
import io.cairn.store.logs.TakeJobs;
import io.cairn.store.model.CursorId;
import io.cairn.store.model.LogSelector;
import io.cairn.store.model.Outcome;
import io.grpc.BindableService;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/** Implements cairn.v1.Log. Handlers run on event loops and never block. */
public final class LogService implements LogGrpc.AsyncService, BindableService {
    /** The maximum number of logs per page. Even with the longest names, a page counts as a small read. */
    private static final int LOGS_PER_PAGE_MAX = 1000;

    private final ServiceContext context;
    private final Subscriptions subscriptions;
    private final CursorLags lags;
    private final JobDispatch dispatch = new JobDispatch(Clock.SYSTEM);

    /**
     * Creates the service.
     *
     * @param context the service context, whose proposals must honor {@link RequestIds}
     */
    public LogService(ServiceContext context, Subscriptions subscriptions, CursorLags lags) {
        this.context = context;
        this.subscriptions = subscriptions;
        this.lags = lags;
    }

    @Override
    public ServerServiceDefinition bindService() {
        return ServerInterceptors.intercept(LogGrpc.bindService(this), new RequestIds());
    }

    @Override
    public void append(AppendRequest request, StreamObserver<AppendResponse> call) {
        switch (AppendRequests.convert(request, context.reads()::versions)) {
            case AppendRequests.Converted.Invalid(ApiError error) -> context.rejectIfInvalid(call, error, request);
            case AppendRequests.Converted.Valid(LogWrite command) -> {
                if (!context.rejectIfInvalid(call, null, request)) {
                    write(command, call, LogResponses::appended);
                    dispatch.proposed(request.getLog());
                }
            }
        }
    }

    @Override
    public void trim(TrimRequest request, StreamObserver<LogSummary> call) {
        if (!context.rejectIfInvalid(call, LogRequests.check(request), request)) {
            write(LogRequests.operation(request), call, LogResponses::trimmed);
        }
    }

    @Override
    public void retain(RetainRequest request, StreamObserver<LogSummary> call) {
        if (!context.rejectIfInvalid(call, LogRequests.check(request), request)) {
            write(LogRequests.operation(request), call, LogResponses::trimmed);
        }
    }

    @Override
    public void retainPrefix(RetainPrefixRequest request, StreamObserver<LogSummary> call) {
        if (!context.rejectIfInvalid(call, LogRequests.check(request), request)) {
            write(LogRequests.operation(request), call, LogResponses::trimmed);
        }
    }

    @Override
    public void inheritRetention(InfoRequest request, StreamObserver<LogSummary> call) {
        if (!context.rejectIfInvalid(call, LogRequests.check(request.getLog()), request)) {
            write(new InheritRetention(request.getLog()), call, LogResponses::trimmed);
        }
    }

    @Override
    public void listRetentions(ListRetentionsRequest request, StreamObserver<ListRetentionsResponse> call) {
        Caller caller = Caller.ofCall();
        context.replies().encode(context.reads().linearizable(), call, (view, attempt, out) -> {
            caller.check(view, RequiredPermission.USER);
            view.logs().retentions((prefix, retention) -> {
                attempt.count(prefix.length());
                if (caller.denial(view, LogRequests.toRead(LogSelector.prefix(prefix))) == null) {
                    out.add(
                            ListRetentionsResponse.RETENTIONS_FIELD_NUMBER,
                            RetainPrefixRequest.newBuilder()
                                    .setPrefix(prefix)
                                    .setRetention(LogResponses.retention(retention))
                                    .build());
                }
            });
        });
    }

    @Override
    public void redact(RedactRequest request, StreamObserver<LogSummary> call) {
        if (!context.rejectIfInvalid(call, LogRequests.check(request), request)) {
            write(LogRequests.operation(request), call, LogResponses::trimmed);
        }
    }

    @Override
    public void erase(EraseRequest request, StreamObserver<EraseResponse> call) {
        if (request.getTag().isEmpty()
                || request.getLogsCase() == EraseRequest.LogsCase.LOGS_NOT_SET
                || request.getLog().endsWith("*")) {
            context.replies()
                    .fail(
                            call,
                            Status.INVALID_ARGUMENT
                                    .withDescription(
                                            "cairn: an erasure needs a tag, and a log or a prefix; a name is not a pattern, so it cannot end with *")
                                    .asRuntimeException());
        } else if (!context.rejectIfInvalid(call, LogRequests.check(request), request)) {
            write(LogRequests.operation(request), call, LogResponses::erased);
        }
    }

    @Override
    public void delete(DeleteLogRequest request, StreamObserver<LogSummary> call) {
        if (!context.rejectIfInvalid(call, LogRequests.check(request), request)) {
            write(LogRequests.operation(request), call, LogResponses::trimmed);
        }
    }

    @Override
    public void acquireCursor(AcquireCursorRequest request, StreamObserver<CursorResponse> call) {
        if (!context.rejectIfInvalid(call, LogRequests.check(request.getCursor(), request.getResetAfter()), request)) {
            write(LogRequests.operation(request), call, LogResponses::cursor);
        }
    }

    @Override
    public void moveCursor(MoveCursorRequest request, StreamObserver<CursorResponse> call) {
        if (!context.rejectIfInvalid(call, LogRequests.check(request), request)) {
            write(LogRequests.operation(request), call, LogResponses::cursor);
        }
    }

    @Override
    public void deleteCursor(DeleteCursorRequest request, StreamObserver<CursorResponse> call) {
        if (!context.rejectIfInvalid(call, LogRequests.check(request.getCursor()), request)) {
            write(
                    new DeleteCursor(LogRequests.cursor(request.getCursor()).with(Shard.ALL)),
                    call,
                    LogResponses::cursor);
        }
    }

    @Override
    public void claimCursor(ClaimCursorRequest request, StreamObserver<CursorResponse> call) {
        if (!context.rejectIfInvalid(call, LogRequests.check(request), request)) {
            write(LogRequests.operation(request), call, LogResponses::cursor);
        }
    }

    @Override
    public void takeJobs(TakeJobsRequest request, StreamObserver<TakeJobsResponse> call) {
        if (!context.rejectIfInvalid(call, QueueRequests.check(request), request)) {
            TakeJobs take = QueueRequests.operation(request, context.reads()::versions);
            long millis = Integer.toUnsignedLong(request.getAwaitMs());
            new QueueCalls(context).take(take, DelayedTake.turn(context, subscriptions, dispatch, take, millis), call);
        }
    }

    @Override
    public void settleJobs(SettleJobsRequest request, StreamObserver<CursorResponse> call) {
        if (!context.rejectIfInvalid(call, QueueRequests.checkAlone(request), request)) {
            write(QueueRequests.operation(request, context.reads()::versions), call, LogResponses::cursor);
        }
    }

    @Override
    public void listDelayed(ListDelayedRequest request, StreamObserver<ListDelayedResponse> call) {
        new QueueCalls(context).listDelayed(request, call);
    }

    @Override
    public void cancelAppend(CancelAppendRequest request, StreamObserver<LogSummary> call) {
        if (!context.rejectIfInvalid(call, QueueRequests.check(request), request)) {
            write(QueueRequests.operation(request), call, LogResponses::trimmed);
        }
    }

    @Override
    public void describeCursor(CursorName request, StreamObserver<DescribeCursorResponse> call) {
        if (!context.rejectIfInvalid(call, LogRequests.check(request), request)) {
            Caller caller = Caller.ofCall();
            CursorId cursor = LogRequests.cursor(request);
            context.replies()
                    .respond(context.reads().linearizable(), context.replies().reader(), call, view -> {
                        caller.check(view, LogRequests.toRead(cursor.logs()));
                        return LogResponses.shards(view, cursor);
                    });
        }
    }

    private <R> void write(Command command, StreamObserver<R> call, Function<Outcome, R> response) {
        context.replies().write(LogAudit.of(command, LiteralRetention.propose(context, command)), call, response);
    }

    @Override
    public void read(ReadRequest request, StreamObserver<ReadResponse> call) {
        if (!context.rejectIfInvalid(call, LogRequests.check(request), request)) {
            LogRead read = new LogRead(context, Caller.ofCall(), request);
            context.replies()
                    .encode(
                            LogViews.ofCall(context).forRead(request),
                            call,
                            (view, attempt, out) -> read.encode(view, attempt::count, out));
        }
    }

    @Override
    public StreamObserver<FollowRequest> follow(StreamObserver<FollowResponse> call) {
        return new FollowCall(context, subscriptions, dispatch, call).start();
    }

    @Override
    public void info(InfoRequest request, StreamObserver<LogSummary> call) {
        if (!context.rejectIfInvalid(call, LogRequests.check(request.getLog()), request)) {
            Caller caller = Caller.ofCall();
            context.linearizable(call, view -> {
                caller.check(view, LogRequests.toRead(LogSelector.log(request.getLog())));
                return LogResponses.summary(view.logs().info(request.getLog()));
            });
        }
    }

    @Override
    public void list(ListRequest request, StreamObserver<ListResponse> call) {
        Caller caller = Caller.ofCall();
        long limit = request.getLimit() > 0 ? Math.min(request.getLimit(), LOGS_PER_PAGE_MAX) : LOGS_PER_PAGE_MAX;
        context.replies().encode(context.reads().linearizable(), call, (view, attempt, out) -> {
            caller.check(view, RequiredPermission.USER);
            AtomicLong left = new AtomicLong(limit);
            view.logs().list(names(request), log -> {
                attempt.count(log.name().length());
                if (caller.denial(view, LogRequests.toRead(LogSelector.log(log.name()))) == null
                        && left.decrementAndGet() >= 0) {
                    out.add(ListResponse.LOGS_FIELD_NUMBER, LogResponses.summary(log));
                }
                return left.get() >= 0;
            });
            out.merge(ListResponse.newBuilder().setMore(left.get() < 0).build());
        });
    }

    private static KeyRange names(ListRequest request) {
        KeyRange prefix = KeyRange.prefix(Bytes.utf8(request.getPrefix()));
        Bytes after = Bytes.utf8(request.getAfter()).next();
        return after.compareTo(prefix.start()) > 0 ? new KeyRange(after, prefix.end()) : prefix;
    }

    @Override
    public void listCursors(ListCursorsRequest request, StreamObserver<ListCursorsResponse> call) {
        if (context.rejectIfInvalid(call, LogRequests.check(request), request)) {
            return;
        }
        Caller caller = Caller.ofCall();
        LogSelector logs = LogRequests.selector(request);
        Replies replies = context.replies();
        replies.respond(context.reads().linearizable(), replies.lane(Lane.LARGE, caller.client()), call, view -> {
            caller.check(view, RequiredPermission.USER);
            ListCursorsResponse.Builder response = ListCursorsResponse.newBuilder();
            lags.of(
                            view,
                            cursor -> cursor.logs().overlaps(logs)
                                    && caller.denial(view, LogRequests.toRead(cursor.logs())) == null)
                    .forEach(lag -> response.addCursors(LogResponses.summary(lag)));
            return response.build();
        });
    }
}
