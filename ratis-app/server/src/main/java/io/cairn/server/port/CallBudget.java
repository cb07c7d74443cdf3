package io.cairn.server.port;

import com.google.protobuf.Message;
import io.cairn.api.admin.AdminGrpc;
import io.cairn.api.error.ApiError;
import io.cairn.server.budget.Budget;
import io.cairn.server.budget.PortBudgets;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.InternalMetadata;
import io.grpc.KnownLength;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Charges the calls of one method to the port's memory budgets, for the memory that the transport cannot see: large
 * headers, the parsed request, and responses. It works on encoded messages.
 */
final class CallBudget implements ServerCallHandler<InputStream, InputStream> {
    /**
     * The size up to which a call's headers are not charged separately, because they are part of
     * {@link InboundFrames#CALL_BYTES}.
     */
    private static final int ORDINARY_HEADER_BYTES = 2 << 10;

    private static final int ORDINARY_FIELDS = 32;

    /** The approximate heap size of a parsed field and of the objects that handlers derive from it. */
    private static final int FIELD_BYTES = 96;

    /**
     * How long a cancelled request stays charged at most. The queues of reads and writes drop a cancelled request
     * within their timeout of seven seconds.
     */
    private static final long CANCELLED_SECONDS = 10;

    private final ServerCallHandler<InputStream, InputStream> next;
    /**
     * An empty request, which provides the descriptor on demand. The descriptor is slow to build, and only large
     * requests need it.
     */
    private final Message prototype;

    private final PortBudgets budgets;

    /**
     * @param method the method's descriptor, with the marshallers that the handler uses for parsing
     * @param next the next handler, which must not throw
     */
    CallBudget(MethodDescriptor<?, ?> method, ServerCallHandler<InputStream, InputStream> next, PortBudgets budgets) {
        this.prototype = (Message)
                ((MethodDescriptor.PrototypeMarshaller<?>) method.getRequestMarshaller()).getMessagePrototype();
        this.next = next;
        this.budgets = budgets;
    }

    @Override
    public ServerCall.Listener<InputStream> startCall(ServerCall<InputStream, InputStream> call, Metadata headers) {
        GrpcConnection connection = call.getAttributes().get(GrpcConnection.KEY);
        long headerBytes = connection == null ? 0 : largeHeaderBytes(headers);
        if (headerBytes > 0 && !connection.memory().beginCall(headerBytes)) {
            call.close(ApiError.TOO_MANY_REQUESTS.status(), new Metadata());
            return new ServerCall.Listener<>() {};
        }
        Runnable ended = headerBytes == 0 ? () -> {} : () -> connection.memory().endCall(headerBytes);
        MeteredCall metered = new MeteredCall(call, budgets.spools(), connection);
        ServerCall.Listener<InputStream> handler = next.startCall(metered, headers);
        metered.notifyWhenReady(handler);
        return new Requests(
                handler,
                metered,
                ended,
                connection == null ? null : connection.inbound().opening().largeRequestError());
    }

    /**
     * Returns the bytes to charge for large headers, or 0 for ordinary headers. The size counts twice, because names
     * and values are kept both as Netty decoded them and as gRPC converted them.
     */
    private static long largeHeaderBytes(Metadata headers) {
        long bytes = 0;
        for (byte[] part : InternalMetadata.serialize(headers)) {
            bytes += part.length + Long.BYTES;
        }
        return bytes > ORDINARY_HEADER_BYTES ? 2 * bytes : 0;
    }

    private final class Requests extends SimpleForwardingServerCallListener<InputStream> {
        private final MeteredCall call;
        private final Runnable ended;

        /**
         * The error for a large request from an unauthenticated caller, who may not use the request budget. Null for
         * other callers.
         */
        private final @Nullable Status largeRequestError;

        private int requestBytes;
        private boolean rejected;

        Requests(
                ServerCall.Listener<InputStream> handler,
                MeteredCall call,
                Runnable ended,
                @Nullable Status largeRequestError) {
            super(handler);
            this.largeRequestError = largeRequestError;
            this.call = call;
            this.ended = ended;
        }

        @Override
        public void onMessage(InputStream encoded) {
            if (rejected) {
                return;
            }
            InputStream message;
            try {
                message = charged(encoded);
            } catch (StatusRuntimeException | IOException e) {
                rejected = true;
                call.close(Status.fromThrowable(e), new Metadata());
                return;
            }
            super.onMessage(message);
        }

        @Override
        public void onHalfClose() {
            if (!rejected) {
                super.onHalfClose();
            }
        }

        /**
         * Charges the message, and returns a stream of its bytes. A compressed or in-process message is read completely
         * first, because its length is unknown.
         */
        private InputStream charged(InputStream encoded) throws IOException {
            boolean plain = encoded instanceof KnownLength && encoded.markSupported();
            InputStream message = plain ? encoded : new ByteArrayInputStream(encoded.readAllBytes());
            requestBytes = message.available();
            int fields = requestBytes <= 2 * ORDINARY_FIELDS
                    ? 0
                    : FieldCount.of(message, requestBytes, prototype.getDescriptorForType());
            boolean inflated = !(encoded instanceof KnownLength) && requestBytes > RequestAdmission.SMALL_BYTES;
            charge(fields <= ORDINARY_FIELDS ? 0 : (long) fields * FIELD_BYTES, inflated ? requestBytes : 0);
            return message;
        }

        private void charge(long fieldBytes, long inflatedBytes) {
            long bytes = fieldBytes + inflatedBytes;
            if (bytes == 0) {
                return;
            }
            if (largeRequestError != null) {
                throw largeRequestError.asRuntimeException();
            }
            MethodDescriptor<?, ?> method = call.getMethodDescriptor();
            boolean retained = method.getType().clientSendsOneMessage();
            // Reject a large request that a lock call or a stream would retain, because it could stay charged to the
            // budget indefinitely. Backup requests are exempt, because they must list many files and are rare.
            boolean endless = OpenStreams.isStream(method) && !isBackup(method);
            if (fieldBytes > budgets.requests().limit() || retained && endless) {
                throw ApiError.REQUEST_TOO_LARGE.exception();
            }
            if (retained && !chargeUntilHandled(bytes)) {
                throw ApiError.TOO_MANY_REQUESTS.exception();
            }
        }

        private static boolean isBackup(MethodDescriptor<?, ?> method) {
            return method.getFullMethodName()
                    .equals(AdminGrpc.getSaveBackupMethod().getFullMethodName());
        }

        private boolean chargeUntilHandled(long bytes) {
            Budget requests = budgets.requests();
            boolean covered = requests.charge(bytes);
            call.handled().thenRun(() -> requests.release(bytes));
            return covered;
        }

        /**
         * The HTTP/2 stream has released its charge, but the request may still be in a queue, so it is charged here.
         */
        @Override
        public void onCancel() {
            CompletableFuture<Void> handled = call.handled();
            if (!handled.isDone() && call.getMethodDescriptor().getType().clientSendsOneMessage()) {
                if (requestBytes > RequestAdmission.SMALL_BYTES) {
                    chargeUntilHandled(requestBytes);
                }
                if (handled.getNumberOfDependents() > 0) {
                    handled.completeOnTimeout(null, CANCELLED_SECONDS, TimeUnit.SECONDS);
                }
            }
            call.cancelled();
            ended.run();
            super.onCancel();
        }

        @Override
        public void onComplete() {
            call.handled().complete(null);
            ended.run();
            super.onComplete();
        }
    }
}
