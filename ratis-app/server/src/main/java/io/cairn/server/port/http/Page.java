package io.cairn.server.port.http;

import io.cairn.common.WarningThrottle;
import io.cairn.server.port.http.Exchange.Request;
import io.netty.handler.codec.http.HttpHeaderNames;
import java.nio.charset.StandardCharsets;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A page for GET and HEAD whose response is built in memory. */
record Page(Source source) {
    static final String TEXT = "text/plain; charset=utf-8";
    static final String JSON = "application/json";

    private static final Logger LOG = LoggerFactory.getLogger(Page.class);
    private static final WarningThrottle THROTTLE = new WarningThrottle();

    /** Builds the response to a request. */
    interface Source {
        Response respond(Request request);
    }

    /** @param status the HTTP status code */
    record Response(int status, String contentType, String body) {
        void send(Exchange exchange) {
            exchange.headers().set("X-Content-Type-Options", "nosniff");
            exchange.send(status, contentType, body.getBytes(StandardCharsets.UTF_8));
        }
    }

    /** Rejects methods other than GET and HEAD; returns true if it did. */
    static boolean rejectsMethod(Exchange exchange) {
        String method = exchange.request().method();
        if (method.equals("GET") || method.equals("HEAD")) {
            return false;
        }
        exchange.headers().set(HttpHeaderNames.ALLOW, "GET, HEAD");
        new Response(405, TEXT, "Method Not Allowed\n").send(exchange);
        return true;
    }

    /** Responds on the calling thread, blocking as long as the source does. */
    void respond(Exchange exchange) {
        if (rejectsMethod(exchange)) {
            return;
        }
        Request request = exchange.request();
        Response response;
        try {
            response = source.respond(request);
        } catch (RuntimeException e) {
            THROTTLE.log(line -> LOG.error(line, e), "The page " + request.path() + " failed");
            response = new Response(500, TEXT, "Internal Server Error\n");
        }
        response.send(exchange);
    }
}
