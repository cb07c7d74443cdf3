package io.cairn.server.port.gateway;

import com.google.protobuf.Message;
import io.cairn.api.error.ApiError;
import io.cairn.api.error.ErrorTrailers;
import io.cairn.api.etcd.AuthGrpc;
import io.cairn.api.log.ErrorDetails;
import io.cairn.common.Utf8;
import io.cairn.server.budget.Spool;
import io.cairn.server.budget.SpoolException;
import io.cairn.server.port.http.Exchange;
import io.cairn.server.rpc.Origin;
import io.cairn.store.model.Tenant;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.netty.handler.codec.http.HttpHeaderNames;
import java.io.BufferedWriter;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One HTTP request and the gRPC call behind it. A stream requests its next message when the client has consumed the
 * previous one. gRPC calls the listener's methods one at a time.
 */
final class GatewayCall extends ClientCall.Listener<Response> {
    static final String JSON = "application/json";

    private static final int UNARY_MESSAGES = 2;

    /**
     * The size above which a response is printed on a separate executor, because printing it would delay other calls.
     */
    private static final long LARGE_BYTES = 1 << 20;

    /** Other values are ignored, since some clients name their character set in Content-Encoding. */
    private static final Pattern COMPRESSED = Pattern.compile("(?i)gzip|deflate|compress|\\bbr\\b|zstd");

    private static final int TEXT_CHARS = 1 << 10;
    private static final Logger LOG = LoggerFactory.getLogger(GatewayCall.class);

    private interface Printer {
        void print(Writer out) throws IOException;
    }

    private final Exchange exchange;
    private final Route route;
    private final Executor large;
    private final Consumer<GatewayCall> ended;

    /** Cancels the call from any thread, even before it has started, which {@link ClientCall#cancel} cannot. */
    private final Context.CancellableContext context = Context.ROOT.withCancellation();

    private @Nullable ClientCall<Message, Response> call;
    private @Nullable Response unaryResponse;

    /** The steps that write the response, in order. */
    private CompletableFuture<?> output = CompletableFuture.completedFuture(null);

    private boolean begun;

    /**
     * @param large the executor that prints large responses
     * @param ended a callback that is called exactly once, when the call has finished
     */
    GatewayCall(Exchange exchange, Route route, Executor large, Consumer<GatewayCall> ended) {
        this.large = large;
        this.exchange = exchange;
        this.route = route;
        this.ended = ended;
    }

    boolean isStream() {
        return route.streamsResponses();
    }

    /**
     * Returns the tenant whose share the call counts against. Logins count as administrator calls, because a flood of
     * other unauthenticated calls could otherwise use up the unauthenticated share and prevent all logins. Logins are
     * instead limited by their own fair queue.
     */
    Tenant tenant() {
        return route.method().equals(AuthGrpc.getAuthenticateMethod())
                ? Tenant.ADMIN
                : exchange.request().tenant();
    }

    boolean waits() {
        return route.waits();
    }

    void start(Channel channel) {
        List<Message> requests;
        try {
            requests = parse().stream()
                    .map(request ->
                            MachineBodies.withKey(request, exchange.request().headers()))
                    .toList();
        } catch (StatusRuntimeException rejected) {
            end(rejected.getStatus(), rejected.getTrailers());
            return;
        }
        context.run(() -> call(channel, requests));
    }

    private List<Message> parse() {
        if (route.format() != Route.Format.EVENTS
                && ProtoJson.isOwn(route.request())
                && !exchange.request().parameters().isEmpty()) {
            throw Status.INVALID_ARGUMENT
                    .withDescription("cairn: this path takes no query parameters; put the fields in the body")
                    .asRuntimeException();
        }
        return switch (route.format()) {
            case MESSAGES -> ProtoJson.requests(route, body());
            case VERBATIM -> List.of(MachineBodies.request(route, body()));
            case EVENTS -> List.of(RecordEvents.request(exchange.request()));
        };
    }

    private void call(Channel channel, List<Message> requests) {
        ClientCall<Message, Response> started = channel.newCall(route.spoolingMethod(), options());
        call = started;
        started.start(this, headers());
        requests.forEach(started::sendMessage);
        if (route.endsWithBody()) {
            started.halfClose();
        }
        started.request(route.streamsResponses() ? 1 : UNARY_MESSAGES);
    }

    private Metadata headers() {
        Metadata headers = RequestHeaders.metadata(exchange.request().headers());
        InetSocketAddress client = exchange.client();
        headers.discardAll(Origin.OF_GATEWAY);
        headers.put(Origin.OF_GATEWAY, client.getAddress().getHostAddress() + ":" + client.getPort());
        return headers;
    }

    /** Cancels the call. Any thread may call this method. */
    void cancel(String why) {
        context.cancel(Status.CANCELLED.withDescription(why).asRuntimeException());
    }

    private String body() {
        if (exchange.request().tooLarge() && tenant().equals(Tenant.ANONYMOUS)) {
            throw (exchange.request().headers().contains(HttpHeaderNames.AUTHORIZATION)
                            ? ApiError.INVALID_TOKEN
                            : ApiError.USER_NAME_EMPTY)
                    .exception();
        }
        if (exchange.request().tooLarge()) {
            throw Status.RESOURCE_EXHAUSTED
                    .withDescription("cairn: received a body larger than max")
                    .asRuntimeException();
        }
        String encoding = exchange.request().headers().get(HttpHeaderNames.CONTENT_ENCODING, "");
        if (COMPRESSED.matcher(encoding).find()) {
            throw Status.INVALID_ARGUMENT
                    .withDescription("cairn: Content-Encoding is not supported; send the body uncompressed")
                    .asRuntimeException();
        }
        try {
            return Utf8.decode(exchange.request().body(), "the body");
        } catch (IllegalArgumentException e) {
            throw Status.INVALID_ARGUMENT
                    .withDescription("cairn: " + e.getMessage())
                    .asRuntimeException();
        }
    }

    private CallOptions options() {
        if (route.streamsResponses()) {
            return CallOptions.DEFAULT;
        }
        long nanos = RequestHeaders.timeout(exchange.request().headers()).toNanos();
        return CallOptions.DEFAULT.withDeadlineAfter(nanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public void onMessage(Response message) {
        if (route.streamsResponses()) {
            then(message, () -> writeLine(message));
        } else {
            unaryResponse = message;
        }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        end(status, trailers);
    }

    private void then(@Nullable Response message, Runnable step) {
        output = message != null && message.bytes() > LARGE_BYTES
                ? output.whenCompleteAsync((done, failure) -> step.run(), large)
                : output.whenComplete((done, failure) -> step.run());
    }

    private void writeLine(Response message) {
        try (message) {
            write(Status.OK, out -> printLine(message, out));
        } catch (IOException | RuntimeException e) {
            context.cancel(failure(e).asRuntimeException());
            return;
        }
        ClientCall<Message, Response> running = call;
        if (running != null) {
            exchange.whenConsumed(() -> running.request(1));
        }
    }

    private void printLine(Response message, Appendable out) throws IOException {
        if (route.format() == Route.Format.EVENTS) {
            RecordEvents.print(message, out);
        } else {
            out.append("{\"result\":");
            message.print(out);
            out.append("}\n");
        }
    }

    private String errorText(String error) {
        if (route.format() == Route.Format.EVENTS) {
            return begun ? RecordEvents.error(error) : error;
        }
        return route.streamsResponses() ? "{\"error\":" + error + "}\n" : error;
    }

    private void end(Status status, @Nullable Metadata trailers) {
        Response last = unaryResponse;
        then(last, () -> {
            try (last) {
                writeEnd(status, ErrorTrailers.details(trailers), last);
            } finally {
                exchange.end();
                ended.accept(this);
            }
        });
    }

    private void writeEnd(Status status, ErrorDetails details, @Nullable Response last) {
        try {
            if (status.isOk()) {
                write(status, last == null ? out -> {} : printer(last));
            } else {
                writeError(status, details);
            }
        } catch (IOException | RuntimeException e) {
            writeError(failure(e), ErrorDetails.getDefaultInstance());
        }
    }

    private Printer printer(Response response) {
        return route.format() == Route.Format.VERBATIM ? out -> MachineBodies.print(response, out) : response::print;
    }

    private void writeError(Status status, ErrorDetails details) {
        String error = ProtoJson.error(status, details);
        try {
            write(status, out -> out.append(errorText(error)));
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    private static Status failure(Exception cause) {
        LOG.debug("printing a response failed", cause);
        return cause instanceof SpoolException
                ? Status.RESOURCE_EXHAUSTED.withDescription(cause.getMessage())
                : Status.fromThrowable(cause);
    }

    /** Prints a part of the response and sends it. Nothing is sent unless the whole text could be printed. */
    private void write(Status status, Printer printer) throws IOException {
        try (Spool spool = exchange.spool()) {
            Writer out = new BufferedWriter(
                    new OutputStreamWriter(untilCancelled(spool), StandardCharsets.UTF_8), TEXT_CHARS);
            printer.print(out);
            out.flush();
            Spool.Reader text = spool.open();
            if (!begun) {
                begun = true;
                boolean events = status.isOk() && route.format() == Route.Format.EVENTS;
                exchange.stream(ProtoJson.httpStatus(status.getCode()), events ? RecordEvents.CONTENT_TYPE : JSON);
            }
            exchange.write(text);
        }
    }

    /** Wraps the spool so that printing a long response is aborted once its client has disconnected. */
    private OutputStream untilCancelled(Spool spool) {
        return new FilterOutputStream(spool) {
            @Override
            public void write(byte[] bytes, int offset, int length) {
                if (spool.size() > LARGE_BYTES && context.isCancelled()) {
                    throw Status.CANCELLED.asRuntimeException();
                }
                spool.write(bytes, offset, length);
            }
        };
    }
}
