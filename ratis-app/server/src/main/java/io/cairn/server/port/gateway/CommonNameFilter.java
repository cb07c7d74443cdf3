package io.cairn.server.port.gateway;

import io.cairn.server.port.http.Exchange;
import io.cairn.server.port.http.HttpHandler;
import io.cairn.server.rpc.Reads;
import io.cairn.store.model.Tenant;
import io.netty.handler.codec.http.HttpHeaders;
import java.nio.charset.StandardCharsets;

/**
 * While authentication is on, rejects clients whose certificate has a common name, as etcd does. The JSON gateway
 * ignores that name, so a client relying on it would act as another user, or anonymously.
 */
public final class CommonNameFilter implements HttpHandler {
    private static final byte[] REJECTION =
            "CommonName of client sending a request against gateway will be ignored and not used as expected\n"
                    .getBytes(StandardCharsets.US_ASCII);

    private final HttpHandler api;
    private final Reads reads;

    public CommonNameFilter(HttpHandler api, Reads reads) {
        this.api = api;
        this.reads = reads;
    }

    @Override
    public Tenant tenant(HttpHeaders headers) {
        return api.tenant(headers);
    }

    @Override
    public void handle(Exchange exchange) {
        if (reads.tokenKey() != null && !exchange.commonName().isEmpty()) {
            exchange.send(400, "text/plain; charset=utf-8", REJECTION);
        } else {
            api.handle(exchange);
        }
    }
}
