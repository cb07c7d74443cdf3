package io.cairn.server.port;

import io.cairn.api.admin.TrafficGrpc;
import io.cairn.api.etcd.KVGrpc;
import io.cairn.server.etcd.kv.SessionService;
import io.cairn.server.rpc.Caller;
import io.cairn.server.rpc.Origin;
import io.cairn.server.traffic.Sample.Sender;
import io.cairn.server.traffic.TrafficMonitor;
import io.cairn.store.model.Principal;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.util.Set;

/**
 * Reports calls to {@link TrafficMonitor}. With no recording active, reads pass through and only the author of a write
 * is recorded. Runs after {@link Authorization}, which identifies the user.
 */
record TrafficInterceptor(TrafficMonitor traffic) implements ServerInterceptor {
    private static final Set<String> WRITES = Set.of(
            KVGrpc.getPutMethod().getFullMethodName(),
            KVGrpc.getDeleteRangeMethod().getFullMethodName(),
            KVGrpc.getTxnMethod().getFullMethodName());

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        MethodDescriptor<Q, R> method = call.getMethodDescriptor();
        ServerCall<Q, R> recorded = WRITES.contains(SessionService.etcdName(method.getFullMethodName()))
                ? recordAuthor(call, sender(call, headers))
                : call;
        // Always wrap streams, because a recording may start while they are open.
        boolean sampled = !method.getType().serverSendsOneMessage()
                || traffic.isRecorded()
                        && !BatchInterceptor.isBatch(method)
                        && !TrafficGrpc.SERVICE_NAME.equals(method.getServiceName());
        return sampled
                ? new SampledCall<>(recorded, sender(call, headers), traffic).start(headers, next)
                : next.startCall(recorded, headers);
    }

    private <Q, R> ServerCall<Q, R> recordAuthor(ServerCall<Q, R> call, Sender sender) {
        return new SimpleForwardingServerCall<>(call) {
            @Override
            public void sendMessage(R response) {
                traffic.authors().record(sender, response);
                super.sendMessage(response);
            }
        };
    }

    static Sender sender(ServerCall<?, ?> call, Metadata headers) {
        Principal principal = Caller.ofCall().principal();
        return new Sender(principal == null ? "" : principal.user(), Origin.address(call, headers));
    }
}
