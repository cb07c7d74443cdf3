package io.cairn.server.port.http;

import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpHeadersFactory;
import io.netty.handler.codec.http.TooLongHttpHeaderException;

/**
 * Limits the number of a request's headers. Netty limits only their bytes, and a header of six bytes can take 140 bytes
 * of heap.
 */
final class BoundedHeaders implements HttpHeadersFactory {
    /** The maximum number of headers per request, which is the same as in Apache httpd and Tomcat. */
    private static final int HEADERS_MAX = 100;

    @Override
    public HttpHeaders newHeaders() {
        return new DefaultHttpHeaders() {
            @Override
            public HttpHeaders add(CharSequence name, Object value) {
                if (size() == HEADERS_MAX) {
                    throw new TooLongHttpHeaderException("more than " + HEADERS_MAX + " headers");
                }
                return super.add(name, value);
            }
        };
    }

    @Override
    public HttpHeaders newEmptyHeaders() {
        return newHeaders();
    }
}
