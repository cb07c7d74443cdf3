package io.cairn.server.http;

import io.cairn.server.contract.ClientAddress;
import io.cairn.server.tls.CommonName;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.ssl.SslHandler;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;

/**
 * One request and its response. Thread-safe may respond, but only one at a time. No method blocks on the client: unsent
 * data is buffered, and {@link WriteTimeout} closes the connection if the client stops reading.
 */
public final class Exchange {
    private final ChannelHandlerContext connection;
    private final Request request;
    private final HttpHeaders headers = new DefaultHttpHeaders();
    private final Runnable ended;
    private ChannelFuture written;
    private Runnable gone = () -> {};

    /** @param ended called on the event loop when the client has consumed the whole response, or never will */
    Exchange(ChannelHandlerContext connection, Request request, Runnable ended) {
        this.connection = connection;
        this.request = request;
        this.ended = ended;
        this.written = connection.newSucceededFuture();
    }

    public Request request() {
        return request;
    }

    /** Where the request comes from. */
    public InetSocketAddress client() {
        return ClientAddress.of(connection.channel());
    }

    /** Whether the connection uses TLS. */
    boolean secure() {
        return connection.pipeline().get(SslHandler.class) != null;
    }

    /** The common name of the client's certificate; empty if there is none. */
    public String commonName() {
        SslHandler encryption = connection.pipeline().get(SslHandler.class);
        return encryption == null ? "" : CommonName.of(encryption.engine().getSession());
    }

    /** The response headers; set them before the response starts. */
    public HttpHeaders headers() {
        return headers;
    }

    /** Responds with a complete body. */
    public void send(int status, String contentType, byte[] body) {
        headers.setInt(HttpHeaderNames.CONTENT_LENGTH, body.length);
        begin(status, contentType);
        write(body, 0, body.length);
        end();
    }

    /**
     * Starts a response of unknown length.
     *
     * @return the body stream; closing it ends the response, and writes throw IOException once the client has gone
     */
    public OutputStream stream(int status, String contentType) {
        // Older clients do not support chunked encoding: closing the connection ends their response.
        if (request.version().equals(HttpVersion.HTTP_1_1)) {
            headers.set(HttpHeaderNames.TRANSFER_ENCODING, HttpHeaderValues.CHUNKED);
        }
        begin(status, contentType);
        return new BufferedOutputStream(new Body(), WriteTimeout.PIECE_BYTES);
    }

    /** Calls back on the event loop if and when the client has consumed everything written so far. */
    public void whenTaken(Runnable next) {
        written.addListener(taken -> {
            if (taken.isSuccess()) {
                next.run();
            }
        });
    }

    /**
     * Calls back on the event loop if the client disconnects before the response is complete. Call from the handler.
     */
    public void whenGone(Runnable action) {
        gone = action;
    }

    void gone() {
        gone.run();
    }

    private void begin(int status, String contentType) {
        headers.set(HttpHeaderNames.CONTENT_TYPE, contentType);
        connection.write(new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(status), headers));
    }

    private void write(byte[] bytes, int from, int length) {
        int end = from + length;
        for (int at = from; at < end; at += WriteTimeout.PIECE_BYTES) {
            int piece = Math.min(WriteTimeout.PIECE_BYTES, end - at);
            written = connection.write(new DefaultHttpContent(Unpooled.copiedBuffer(bytes, at, piece)));
        }
    }

    private void end() {
        connection.writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT).addListener(taken -> ended.run());
    }

    private final class Body extends OutputStream {
        @Override
        public void write(int b) throws IOException {
            write(new byte[] {(byte) b}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            if (!connection.channel().isActive()) {
                throw new IOException("the client has gone");
            }
            Exchange.this.write(bytes, from, length);
        }

        @Override
        public void flush() {
            connection.flush();
        }

        @Override
        public void close() {
            end();
        }
    }

    /**
     * A complete request.
     *
     * @param parameters the query parameters; a missing value is the empty string
     * @param body the request body, truncated one byte past {@link #BODY_MAX_BYTES}
     */
    public record Request(
            HttpVersion version,
            String method,
            String path,
            Map<String, List<String>> parameters,
            HttpHeaders headers,
            byte[] body) {
        /** Fits the largest configurable request in base64, plus the surrounding JSON. */
        public static final int BODY_MAX_BYTES = 16 << 20;

        /** All values of a repeatable parameter. */
        List<String> values(String parameter) {
            return parameters.getOrDefault(parameter, List.of());
        }

        /** Whether the path belongs to the JSON API. */
        boolean isApiCall() {
            return path.startsWith("/v3/") || path.startsWith("/v3beta/");
        }

        /** Whether the body exceeded the limit. */
        public boolean tooLarge() {
            return body.length > BODY_MAX_BYTES;
        }
    }
}
