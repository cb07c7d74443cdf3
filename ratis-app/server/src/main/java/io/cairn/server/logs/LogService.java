package io.cairn.server.logs;

import io.cairn.api.log.AppendRequest;
import io.cairn.api.log.AppendResponse;
import io.cairn.api.log.InfoRequest;
import io.cairn.api.log.ListRequest;
import io.cairn.api.log.ListResponse;
import io.cairn.api.log.LogGrpc;
import io.cairn.api.log.LogSummary;
import io.cairn.api.log.ReadRequest;
import io.cairn.api.log.ReadResponse;
import io.cairn.api.log.RetainRequest;
import io.cairn.api.log.TrimRequest;
import io.cairn.common.Bytes;
import io.cairn.server.rpc.Caller;
import io.cairn.server.rpc.EtcdError;
import io.cairn.server.rpc.RequestIds;
import io.cairn.server.rpc.ServiceContext;
import io.cairn.server.rpc.Streaming;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.command.Command;
import io.cairn.store.command.Outcome;
import io.cairn.store.command.RequiredPermission;
import io.grpc.BindableService;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/** cairn.v1.Log. Handlers run on event loops and never block. */
public final class LogService implements LogGrpc.AsyncService, BindableService, Streaming {
    private final ServiceContext context;
    private final Arrivals arrivals;

    /** @param context the service context, whose proposals must honor {@link RequestIds} */
    public LogService(ServiceContext context, Arrivals arrivals) {
        this.context = context;
        this.arrivals = arrivals;
    }

    static RequiredPermission toRead(String log) {
        return RequiredPermission.read(KeyRange.single(Bytes.utf8(log)));
    }

    @Override
    public ServerServiceDefinition bindService() {
        return ServerInterceptors.intercept(LogGrpc.bindService(this), new RequestIds());
    }

    @Override
    public void append(AppendRequest request, StreamObserver<AppendResponse> call) {
        if (!context.rejectIfInvalid(call, LogMessages.check(request), request)) {
            write(LogMessages.append(request), call, LogMessages::appended);
        }
    }

    @Override
    public void trim(TrimRequest request, StreamObserver<LogSummary> call) {
        if (!context.rejectIfInvalid(call, LogMessages.check(request), request)) {
            write(LogMessages.trim(request), call, LogMessages::trimmed);
        }
    }

    @Override
    public void retain(RetainRequest request, StreamObserver<LogSummary> call) {
        if (!context.rejectIfInvalid(call, LogMessages.check(request), request)) {
            write(LogMessages.retain(request), call, LogMessages::trimmed);
        }
    }

    private <R> void write(Command command, StreamObserver<R> call, Function<Outcome, R> response) {
        context.replies().write(Caller.ofCall().propose(context.proposals(), command), call, response);
    }

    @Override
    public void read(ReadRequest request, StreamObserver<ReadResponse> call) {
        EtcdError error =
                LogMessages.check(request.getLog(), request.getFrom(), request.getLimit(), request.getWaitMs());
        if (!context.rejectIfInvalid(call, error, request)) {
            new LogRead(context, request, call).start(arrivals);
        }
    }

    @Override
    public void info(InfoRequest request, StreamObserver<LogSummary> call) {
        if (!context.rejectIfInvalid(call, LogMessages.check(request.getLog()), request)) {
            Caller caller = Caller.ofCall();
            context.linearizable(call, view -> {
                caller.check(view, toRead(request.getLog()));
                return LogMessages.summary(view.logs().info(request.getLog()));
            });
        }
    }

    @Override
    public void list(ListRequest request, StreamObserver<ListResponse> call) {
        Caller caller = Caller.ofCall();
        KeyRange names = KeyRange.prefix(Bytes.utf8(request.getPrefix()));
        context.replies().encode(context.reads().linearizable(), call, (view, attempt, out) -> {
            caller.check(view, RequiredPermission.USER);
            AtomicLong left = new AtomicLong(request.getLimit() > 0 ? request.getLimit() : Long.MAX_VALUE);
            view.logs().list(names, log -> {
                attempt.count(log.name().length());
                if (caller.denial(view, toRead(log.name())) == null) {
                    out.add(ListResponse.LOGS_FIELD_NUMBER, LogMessages.summary(log));
                    left.decrementAndGet();
                }
                return left.get() > 0;
            });
        });
    }

    @Override
    public void endStreams() {
        arrivals.stop();
    }
}
