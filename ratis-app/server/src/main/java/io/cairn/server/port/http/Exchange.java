package io.cairn.server.port.http;

import io.cairn.server.budget.ClientAddress;
import io.cairn.server.budget.Spool;
import io.cairn.server.budget.SpoolException;
import io.cairn.server.budget.Spools;
import io.cairn.store.model.Tenant;
import io.cairn.tls.endpoint.CommonName;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * One request and its response. Any thread may respond, but only one at a time. No method blocks on the client: unsent
 * data is spooled, and {@link WriteTimeout} closes the connection if the client stops reading.
 */
public final class Exchange {
    private final ChannelHandlerContext connection;
    private final Request request;
    private final HttpHeaders headers = new DefaultHttpHeaders();
    private final Spools spools;
    private final Runnable ended;
    private ChannelFuture written;
    private Runnable disconnected = () -> {};

    /**
     * @param ended a callback that runs on the event loop when the client has consumed the whole response, or never
     *     will
     */
    Exchange(ChannelHandlerContext connection, Request request, Spools spools, Runnable ended) {
        this.spools = spools;
        this.connection = connection;
        this.request = request;
        this.ended = ended;
        this.written = connection.newSucceededFuture();
    }

    public Request request() {
        return request;
    }

    /** Returns the client's address. */
    public InetSocketAddress client() {
        return ClientAddress.of(connection.channel());
    }

    /** Returns whether the connection uses TLS. */
    boolean secure() {
        return connection.pipeline().get(SslHandler.class) != null;
    }

    /** Returns the common name of the client's certificate; empty if there is none. */
    public String commonName() {
        SslHandler encryption = connection.pipeline().get(SslHandler.class);
        return encryption == null ? "" : CommonName.of(encryption.engine().getSession());
    }

    /** Returns the response headers; set them before the response starts. */
    public HttpHeaders headers() {
        return headers;
    }

    /** Responds with a complete body, or closes the connection if there is no space for it. */
    public void send(int status, String contentType, byte[] body) {
        try (Spool spool = spool()) {
            spool.write(body);
            Spool.Reader bytes = spool.open();
            headers.setInt(HttpHeaderNames.CONTENT_LENGTH, body.length);
            begin(status, contentType);
            write(bytes);
            end();
        } catch (SpoolException full) {
            connection.close();
        }
    }

    /** Creates an empty spool for a part of the response. The caller must close it. */
    public Spool spool() {
        return spools.create();
    }

    /** Starts a response of unknown length, which {@link #end} completes. */
    public void stream(int status, String contentType) {
        // Older clients do not support chunked encoding: closing the connection ends their response.
        if (request.version().equals(HttpVersion.HTTP_1_1)) {
            headers.set(HttpHeaderNames.TRANSFER_ENCODING, HttpHeaderValues.CHUNKED);
        }
        begin(status, contentType);
    }

    /** Sends the next part of the body, and closes the reader. */
    public void write(Spool.Reader part) {
        written = connection
                .writeAndFlush(new SpooledBody(part))
                .addListener(done -> part.close())
                .addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
    }

    public void end() {
        connection.writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT).addListener(taken -> ended.run());
    }

    /** Calls back on the event loop if and when the client has consumed everything written so far. */
    public void whenConsumed(Runnable next) {
        written.addListener(taken -> {
            if (taken.isSuccess()) {
                next.run();
            }
        });
    }

    /**
     * Calls back on the event loop if the client disconnects before the response is complete. Call from the handler.
     */
    public void whenDisconnected(Runnable action) {
        disconnected = action;
    }

    void disconnected() {
        disconnected.run();
    }

    private void begin(int status, String contentType) {
        headers.set(HttpHeaderNames.CONTENT_TYPE, contentType);
        connection.write(new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(status), headers));
    }

    /**
     * A complete request.
     *
     * @param parameters the query parameters; a missing value is the empty string
     * @param body the request body; empty if it was too large
     * @param tooLarge whether the body exceeded the limit of its port, or the far lower one for an unauthenticated
     *     caller
     * @param tenant the tenant whose shares the request counts against
     */
    public record Request(
            HttpVersion version,
            String method,
            String path,
            Map<String, List<String>> parameters,
            HttpHeaders headers,
            byte[] body,
            boolean tooLarge,
            Tenant tenant) {
        private static final Pattern PROBE = Pattern.compile("/(health|version|metrics|(livez|readyz)(/\\w+)?)");

        /** Returns all values of a repeatable parameter. */
        List<String> values(String parameter) {
            return parameters.getOrDefault(parameter, List.of());
        }

        /**
         * Returns whether the path is one that health probes and metrics scrapers request. By default, these paths are
         * served under any host name, because they expose no keys and no records.
         */
        boolean isProbe() {
            return PROBE.matcher(path).matches();
        }

        /** Returns whether the path belongs to the JSON API. */
        boolean isApiCall() {
            return path.startsWith("/v3/") || path.startsWith("/v3beta/");
        }
    }
}
