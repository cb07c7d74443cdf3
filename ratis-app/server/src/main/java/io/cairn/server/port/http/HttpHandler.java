package io.cairn.server.port.http;

import io.cairn.store.model.Tenant;
import io.netty.handler.codec.http.HttpHeaders;

/** Handles requests. Called on an event loop, so it must not block: slow work belongs on other threads. */
public interface HttpHandler {
    void handle(Exchange exchange);

    /** Identifies the caller of a request before its body is read. The default suits a handler that needs no login. */
    default Tenant tenant(HttpHeaders headers) {
        return Tenant.ADMIN;
    }
}
