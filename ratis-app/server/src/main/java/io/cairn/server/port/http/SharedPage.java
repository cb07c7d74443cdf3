package io.cairn.server.port.http;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves JSON that is expensive to build. Requests share the result, which is built on demand and at most once per
 * second, however many browsers are open. Thread-safe; never blocks.
 */
final class SharedPage implements HttpHandler {
    private static final Logger LOG = LoggerFactory.getLogger(SharedPage.class);

    /**
     * How long the JSON is reused before it is built again. This is fresh enough for users, and causes negligible load.
     */
    static final Duration MAX_AGE = Duration.ofSeconds(1);

    /**
     * The timeout for building the JSON. It is longer than the source needs even with unresponsive peers, and shorter
     * than browser timeouts.
     */
    private static final long BUILD_TIMEOUT_SECONDS = 3;

    private final Supplier<CompletableFuture<String>> source;
    private final LongSupplier nanos;
    private @Nullable CompletableFuture<String> latest;
    private long requestedNanos;

    /** @param source the supplier of the JSON; must not block */
    SharedPage(Supplier<CompletableFuture<String>> source) {
        this(source, System::nanoTime);
    }

    SharedPage(Supplier<CompletableFuture<String>> source, LongSupplier nanos) {
        this.source = source;
        this.nanos = nanos;
    }

    @Override
    public void handle(Exchange exchange) {
        if (Page.rejectsMethod(exchange)) {
            return;
        }
        latest().whenComplete((json, failure) -> {
            exchange.headers().set("Cache-Control", "no-store");
            if (failure == null) {
                new Page.Response(200, Page.JSON, json).send(exchange);
            } else {
                LOG.debug("building {} failed", exchange.request().path(), failure);
                new Page.Response(503, Page.TEXT, "the cluster status is unavailable\n").send(exchange);
            }
        });
    }

    private synchronized CompletableFuture<String> latest() {
        long now = nanos.getAsLong();
        CompletableFuture<String> before = latest;
        if (before != null && (!before.isDone() || now - requestedNanos < MAX_AGE.toNanos())) {
            return before;
        }
        requestedNanos = now;
        CompletableFuture<String> next = source.get().orTimeout(BUILD_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        latest = next;
        return next;
    }
}
