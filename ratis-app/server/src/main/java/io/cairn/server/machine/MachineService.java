package io.cairn.server.machine;

import static io.cairn.server.rpc.WireBytes.fromWire;
import static io.cairn.server.rpc.WireBytes.toWire;

import com.google.protobuf.ByteString;
import io.cairn.api.error.ApiError;
import io.cairn.api.error.ErrorTrailers;
import io.cairn.api.machine.MachineGrpc;
import io.cairn.api.machine.QueryRequest;
import io.cairn.api.machine.QueryResponse;
import io.cairn.api.machine.SubmitAllRequest;
import io.cairn.api.machine.SubmitAllResponse;
import io.cairn.api.machine.SubmitRequest;
import io.cairn.api.machine.SubmitResponse;
import io.cairn.api.machine.SubmitResult;
import io.cairn.common.Bytes;
import io.cairn.server.rpc.Caller;
import io.cairn.server.rpc.Replies;
import io.cairn.server.rpc.RequestIds;
import io.cairn.server.rpc.ServiceContext;
import io.cairn.store.View;
import io.cairn.store.machine.MachinePermissions;
import io.cairn.store.machine.Submit;
import io.cairn.store.machine.SubmitAll;
import io.cairn.store.model.Outcome;
import io.cairn.store.sessions.IdempotencyKeys;
import io.grpc.BindableService;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Implements cairn.v1.Machine, which serves commands and queries for the application's state machine. Never blocks. */
public final class MachineService implements MachineGrpc.AsyncService, BindableService {
    /** The maximum number of commands per request, which bounds the outcome that a session stores. */
    private static final int COMMANDS_MAX = 256;

    private final ServiceContext context;
    private final Querying machine;

    /** See {@link MachineHost#query}. */
    @FunctionalInterface
    public interface Querying {
        CompletableFuture<Outcome> query(
                Bytes query, CompletableFuture<View> after, Caller caller, Consumer<View> check);
    }

    /**
     * Creates the service.
     *
     * @param context the service context, whose proposals must honor {@link RequestIds}
     */
    public MachineService(ServiceContext context, Querying machine) {
        this.context = context;
        this.machine = machine;
    }

    public static Submit operation(SubmitRequest request) {
        return new Submit(fromWire(request.getCommand()), request.getIdempotencyKey());
    }

    /** Returns null if the commands are valid. */
    public static @Nullable ApiError check(List<SubmitRequest> commands) {
        if (commands.isEmpty() || commands.size() > COMMANDS_MAX) {
            return ApiError.COMMAND_COUNT;
        }
        boolean tooLong = commands.stream()
                .anyMatch(command -> command.getIdempotencyKeyBytes().size() > IdempotencyKeys.KEY_BYTES_MAX);
        return tooLong ? ApiError.IDEMPOTENCY_KEY : null;
    }

    public static SubmitResponse response(Outcome outcome) {
        long sequence = ((Outcome.MachineResult) outcome).sequence();
        SubmitResponse.Builder response = SubmitResponse.newBuilder().setResult(result(outcome));
        return (sequence == Outcome.NO_SEQUENCE ? response : response.setSequence(sequence)).build();
    }

    public static QueryResponse queryResponse(Outcome outcome) {
        return QueryResponse.newBuilder().setResult(result(outcome)).build();
    }

    private static ByteString result(Outcome outcome) {
        return toWire(((Outcome.MachineResult) outcome).result());
    }

    @Override
    public ServerServiceDefinition bindService() {
        return ServerInterceptors.intercept(MachineGrpc.bindService(this), new RequestIds());
    }

    @Override
    public void submit(SubmitRequest request, StreamObserver<SubmitResponse> call) {
        if (!context.rejectIfInvalid(call, check(List.of(request)), request)) {
            context.replies()
                    .write(
                            Caller.ofCall().propose(context.proposals(), operation(request)),
                            call,
                            MachineService::response);
        }
    }

    @Override
    public void submitAll(SubmitAllRequest request, StreamObserver<SubmitAllResponse> call) {
        if (!context.rejectIfInvalid(call, check(request.getCommandsList()), request)) {
            var all = new SubmitAll(request.getCommandsList().stream()
                    .map(MachineService::operation)
                    .toList());
            context.replies().write(Caller.ofCall().propose(context.proposals(), all), call, MachineService::responses);
        }
    }

    private static SubmitAllResponse responses(Outcome submitted) {
        SubmitAllResponse.Builder response = SubmitAllResponse.newBuilder();
        for (Outcome outcome : ((Outcome.Submitted) submitted).outcomes()) {
            try {
                SubmitResponse one = response(Replies.accepted(outcome));
                SubmitResult.Builder result = SubmitResult.newBuilder().setResult(one.getResult());
                response.addResults(one.hasSequence() ? result.setSequence(one.getSequence()) : result);
            } catch (StatusRuntimeException e) {
                Status status = e.getStatus();
                response.addResults(SubmitResult.newBuilder()
                        .setCode(status.getCode().value())
                        .setMessage(String.valueOf(status.getDescription()))
                        .setReason(ErrorTrailers.details(e.getTrailers()).getReason()));
            }
        }
        return response.build();
    }

    @Override
    public void query(QueryRequest request, StreamObserver<QueryResponse> call) {
        ApiError invalid = context.peer().isReadReplica() && !request.getSerializable() ? ApiError.LEARNER : null;
        if (!context.rejectIfInvalid(call, invalid, request)) {
            Caller caller = Caller.ofCall();
            CompletableFuture<Outcome> outcome = machine.query(
                    fromWire(request.getQuery()),
                    context.view(request.getSerializable()),
                    caller,
                    view -> caller.check(view, MachinePermissions.ANY_QUERY));
            context.replies().write(outcome, call, MachineService::queryResponse);
        }
    }
}
