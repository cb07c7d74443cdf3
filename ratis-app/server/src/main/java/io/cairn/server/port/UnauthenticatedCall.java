package io.cairn.server.port;

import io.cairn.api.error.ApiError;
import io.cairn.common.concurrent.Scheduler;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * Limits a call whose caller has not authenticated while authentication is on. Such a call is not rejected immediately,
 * because etcd reports an invalid request before a missing login, and because the login call itself is unauthenticated.
 * Instead, the call gets a deadline, and may send only small messages, which do not use the request budget.
 */
final class UnauthenticatedCall<Q> extends SimpleForwardingServerCallListener<Q> {
    /**
     * The deadline of an unauthenticated call. It equals the time that a new connection is given to send its first
     * bytes.
     */
    static final Duration DEADLINE = Duration.ofSeconds(10);

    private static final Status NO_REQUEST = Status.DEADLINE_EXCEEDED.withDescription(
            "cairn: the request did not arrive within " + DEADLINE.toSeconds() + " s");

    private final Future<?> deadline;
    private final boolean isPublic;

    private UnauthenticatedCall(ServerCall.Listener<Q> handler, Future<?> deadline, boolean isPublic) {
        super(handler);
        this.deadline = deadline;
        this.isPublic = isPublic;
    }

    /**
     * Starts the call with these limits.
     *
     * @param call a call that any thread may close
     * @param noLogin the error for the missing login, or null if the method needs no login. In that case, the deadline
     *     applies only until the request has arrived
     */
    static <Q, R> ServerCall.Listener<Q> start(
            ServerCall<Q, R> call,
            Metadata headers,
            ServerCallHandler<Q, R> next,
            @Nullable ApiError noLogin,
            Scheduler scheduler) {
        GrpcConnection connection = call.getAttributes().get(GrpcConnection.KEY);
        if (connection != null) {
            Status tooLarge = Objects.requireNonNullElse(noLogin, ApiError.REQUEST_TOO_LARGE)
                    .status();
            connection
                    .inbound()
                    .opening()
                    .acceptOnlySmallMessages(tooLarge, status -> call.close(status, new Metadata()));
        }
        ServerCall.Listener<Q> handler = next.startCall(call, headers);
        Status late = noLogin == null ? NO_REQUEST : noLogin.status();
        return new UnauthenticatedCall<>(
                handler, scheduler.schedule(DEADLINE, () -> call.close(late, new Metadata())), noLogin == null);
    }

    @Override
    public void onHalfClose() {
        if (isPublic) {
            deadline.cancel(false);
        }
        super.onHalfClose();
    }

    @Override
    public void onCancel() {
        deadline.cancel(false);
        super.onCancel();
    }

    @Override
    public void onComplete() {
        deadline.cancel(false);
        super.onComplete();
    }
}
