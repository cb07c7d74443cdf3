package io.cairn.server.port.http;

/** Handles requests. Called on an event loop, so it must not block: slow work belongs on other threads. */
public interface HttpHandler {
    void handle(Exchange exchange);
}
