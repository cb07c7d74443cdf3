package io.cairn.client.internal;

import io.cairn.api.error.ApiError;
import io.cairn.api.etcd.AuthGrpc;
import io.cairn.api.etcd.AuthenticateRequest;
import io.cairn.api.etcd.AuthenticateResponse;
import io.grpc.CallCredentials;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Attaches the user's token to each call. Logs in if there is no token; concurrent calls to the same peer share that
 * login, and calls to other peers do not depend on it. Discards a token that a server rejects, so that the next call
 * logs in again.
 */
public final class Login implements ClientInterceptor {
    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
    private static final String NOT_ENABLED = ApiError.AUTH_NOT_ENABLED.text();

    /** Server errors that a new login can fix. */
    private static final Set<String> LOGGED_OUT = Set.of(
            ApiError.INVALID_TOKEN.text(),
            "etcdserver: revision of auth store is old",
            ApiError.USER_NAME_EMPTY.text());

    private final AuthenticateRequest request;
    private final Duration timeout;
    private final AtomicReference<@Nullable String> token = new AtomicReference<>();

    /** The logins in progress, keyed by the peer's {@code host:port}. */
    private final Map<String, CompletableFuture<String>> pending = new ConcurrentHashMap<>();

    public Login(String user, String password, Duration timeout) {
        this.request = AuthenticateRequest.newBuilder()
                .setName(user)
                .setPassword(password)
                .build();
        this.timeout = timeout;
    }

    /** Returns whether the call may succeed with a new token. If so, the failed call was not applied. */
    static boolean isLoggedOut(Status status) {
        return status.getDescription() != null && isLoggedOut(status.getDescription());
    }

    /**
     * Returns whether a cancelled watch may succeed with a new token. The cancel reason ends with the server's error
     * message.
     */
    static boolean isLoggedOut(String reason) {
        return LOGGED_OUT.stream().anyMatch(reason::endsWith);
    }

    /** Discards the token, so that the next call logs in. */
    void forget() {
        token.set(null);
    }

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        CompletableFuture<String> pendingToken = token(next);
        return new SimpleForwardingClientCall<>(
                next.newCall(method, options.withCallCredentials(new TokenCredentials(pendingToken)))) {
            @Override
            public void start(Listener<A> listener, Metadata headers) {
                super.start(
                        new SimpleForwardingClientCallListener<>(listener) {
                            @Override
                            public void onClose(Status status, Metadata trailers) {
                                if (isLoggedOut(status)) {
                                    pendingToken.thenAccept(rejected -> token.compareAndSet(rejected, null));
                                }
                                super.onClose(status, trailers);
                            }
                        },
                        headers);
            }
        };
    }

    private CompletableFuture<String> token(Channel channel) {
        String known = token.get();
        if (known != null) {
            return CompletableFuture.completedFuture(known);
        }
        CompletableFuture<String> mine = new CompletableFuture<>();
        CompletableFuture<String> first = pending.putIfAbsent(channel.authority(), mine);
        if (first != null) {
            return first;
        }
        // Another login may have completed since the first check.
        known = token.get();
        if (known == null) {
            logIn(channel, mine);
        } else {
            succeed(channel, mine, known);
        }
        return mine;
    }

    private void logIn(Channel channel, CompletableFuture<String> result) {
        new Attempt<AuthenticateRequest, AuthenticateResponse>(
                        channel, AuthGrpc.getAuthenticateMethod(), timeout.toNanos(), (done, status) -> {
                            AuthenticateResponse response = done.response();
                            if (status.isOk() && response != null) {
                                succeed(channel, result, response.getToken());
                            } else if (NOT_ENABLED.equals(status.getDescription())) {
                                succeed(channel, result, "");
                            } else {
                                pending.remove(channel.authority(), result);
                                result.completeExceptionally(Calls.lost(status).asRuntimeException());
                            }
                        })
                .send(request, new Metadata(), false);
    }

    private void succeed(Channel channel, CompletableFuture<String> login, String text) {
        token.set(text);
        pending.remove(channel.authority(), login);
        login.complete(text);
    }

    /** Supplies the token once it is available. An empty token means that authentication is disabled. */
    private static final class TokenCredentials extends CallCredentials {
        private final CompletableFuture<String> token;

        private TokenCredentials(CompletableFuture<String> token) {
            this.token = token;
        }

        @Override
        public void applyRequestMetadata(RequestInfo call, Executor executor, MetadataApplier to) {
            token.whenComplete((text, failure) -> {
                if (failure != null) {
                    Status status = Status.fromThrowable(failure);
                    // gRPC would treat the code INVALID_ARGUMENT as a bug in the call credentials.
                    boolean badCredentials = status.getCode() == Status.Code.INVALID_ARGUMENT;
                    to.fail(badCredentials ? Status.UNAUTHENTICATED.withDescription(status.getDescription()) : status);
                    return;
                }
                Metadata headers = new Metadata();
                if (!text.isEmpty()) {
                    headers.put(TOKEN, text);
                }
                to.apply(headers);
            });
        }
    }
}
