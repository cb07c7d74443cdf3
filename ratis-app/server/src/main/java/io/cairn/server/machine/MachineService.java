package io.cairn.server.machine;

import static io.cairn.server.rpc.WireBytes.fromWire;
import static io.cairn.server.rpc.WireBytes.toWire;

import com.google.protobuf.ByteString;
import io.cairn.api.machine.MachineGrpc;
import io.cairn.api.machine.QueryRequest;
import io.cairn.api.machine.QueryResponse;
import io.cairn.api.machine.SubmitRequest;
import io.cairn.api.machine.SubmitResponse;
import io.cairn.common.Bytes;
import io.cairn.consensus.ClientId;
import io.cairn.server.rpc.Caller;
import io.cairn.server.rpc.EtcdError;
import io.cairn.server.rpc.RequestIds;
import io.cairn.server.rpc.ServiceContext;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.View;
import io.cairn.store.command.Operation.Submit;
import io.cairn.store.command.Outcome;
import io.cairn.store.command.RequiredPermission;
import io.grpc.BindableService;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** cairn.v1.Machine: commands and queries for the application's state machine. Never blocks. */
public final class MachineService implements MachineGrpc.AsyncService, BindableService {
    private static final RequiredPermission MAY_QUERY = RequiredPermission.read(KeyRange.single(Submit.PERMISSION_KEY));

    private final ServiceContext context;
    private final Querying machine;

    /** See {@link MachineHost#query}. */
    @FunctionalInterface
    public interface Querying {
        CompletableFuture<Outcome> query(
                Bytes query, CompletableFuture<View> after, ClientId client, Consumer<View> check);
    }

    /** @param context the service context, whose proposals must honor {@link RequestIds} */
    public MachineService(ServiceContext context, Querying machine) {
        this.context = context;
        this.machine = machine;
    }

    public static Submit operation(SubmitRequest request) {
        return new Submit(fromWire(request.getCommand()));
    }

    public static SubmitResponse response(Outcome outcome) {
        return SubmitResponse.newBuilder().setResult(result(outcome)).build();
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
        if (!context.rejectIfInvalid(call, null, request)) {
            context.replies()
                    .write(
                            Caller.ofCall().propose(context.proposals(), operation(request)),
                            call,
                            MachineService::response);
        }
    }

    @Override
    public void query(QueryRequest request, StreamObserver<QueryResponse> call) {
        EtcdError invalid = context.peer().isLearner() && !request.getSerializable() ? EtcdError.LEARNER : null;
        if (!context.rejectIfInvalid(call, invalid, request)) {
            Caller caller = Caller.ofCall();
            CompletableFuture<Outcome> outcome = machine.query(
                    fromWire(request.getQuery()),
                    context.view(request.getSerializable()),
                    caller.client(),
                    view -> caller.check(view, MAY_QUERY));
            context.replies()
                    .write(
                            outcome,
                            call,
                            done -> QueryResponse.newBuilder()
                                    .setResult(result(done))
                                    .build());
        }
    }
}
