package io.cairn.server.etcd.kv;

import com.google.protobuf.InvalidProtocolBufferException;
import io.cairn.api.error.ApiError;
import io.cairn.api.etcd.KVGrpc;
import io.cairn.api.etcd.TxnRequest;
import io.cairn.api.session.SessionGrpc;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoUtils;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;

/**
 * Lets the KV service parse transactions nested as deeply as etcd allows. Java protobuf stops at 100 levels, and each
 * nested transaction takes two. Without any limit, a hostile request would overflow the stack.
 */
public final class NestedTxnParser implements MethodDescriptor.PrototypeMarshaller<TxnRequest> {
    /**
     * The maximum nesting depth of protobuf messages. It allows two levels per transaction, plus headroom for the
     * contents of the innermost transaction.
     */
    private static final int MESSAGE_DEPTH = 2 * TxnValidation.MAX_DEPTH + 44;

    /** Protobuf's message when the limit is exceeded; there is no dedicated exception type. */
    private static final String TOO_DEEP = "too many levels of nesting";

    private final MethodDescriptor.PrototypeMarshaller<TxnRequest> deep =
            (MethodDescriptor.PrototypeMarshaller<TxnRequest>)
                    ProtoUtils.marshallerWithRecursionLimit(TxnRequest.getDefaultInstance(), MESSAGE_DEPTH);

    private NestedTxnParser() {}

    /** Raises the nesting limit for a service that takes transactions; returns other services unchanged. */
    public static ServerServiceDefinition readableIn(ServerServiceDefinition service) {
        String name = service.getServiceDescriptor().getName();
        if (!name.equals(KVGrpc.SERVICE_NAME) && !name.equals(SessionGrpc.SERVICE_NAME)) {
            return service;
        }
        List<ServerMethodDefinition<?, ?>> methods = new ArrayList<>();
        service.getMethods().forEach(method -> methods.add(readable(method)));
        ServiceDescriptor.Builder descriptor = ServiceDescriptor.newBuilder(name)
                .setSchemaDescriptor(service.getServiceDescriptor().getSchemaDescriptor());
        methods.forEach(method -> descriptor.addMethod(method.getMethodDescriptor()));
        ServerServiceDefinition.Builder readable = ServerServiceDefinition.builder(descriptor.build());
        methods.forEach(readable::addMethod);
        return readable.build();
    }

    private static <Q, R> ServerMethodDefinition<?, R> readable(ServerMethodDefinition<Q, R> method) {
        MethodDescriptor<Q, R> descriptor = method.getMethodDescriptor();
        if (!SessionService.etcdName(descriptor.getFullMethodName())
                .equals(KVGrpc.getTxnMethod().getFullMethodName())) {
            return method;
        }
        // Safe: the Txn method takes a TxnRequest.
        @SuppressWarnings("unchecked")
        MethodDescriptor.Marshaller<Q> marshaller = (MethodDescriptor.Marshaller<Q>) new NestedTxnParser();
        return ServerMethodDefinition.create(
                descriptor.toBuilder().setRequestMarshaller(marshaller).build(), method.getServerCallHandler());
    }

    @Override
    public InputStream stream(TxnRequest request) {
        return deep.stream(request);
    }

    /**
     * Parses a transaction. A request that is nested too deeply gets etcd's "too many operations" error, because it
     * also has more operations on one path than etcd allows.
     */
    @Override
    public TxnRequest parse(InputStream message) {
        try {
            return deep.parse(message);
        } catch (StatusRuntimeException e) {
            if (e.getCause() instanceof InvalidProtocolBufferException malformed
                    && String.valueOf(malformed.getMessage()).contains(TOO_DEEP)) {
                throw ApiError.TOO_MANY_OPERATIONS.exception();
            }
            throw e;
        }
    }

    @Override
    public TxnRequest getMessagePrototype() {
        return TxnRequest.getDefaultInstance();
    }

    @Override
    public Class<TxnRequest> getMessageClass() {
        return TxnRequest.class;
    }
}
