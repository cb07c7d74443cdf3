package io.cairn.client;

import io.cairn.common.Preview;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanBuilder;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import io.opentelemetry.context.propagation.TextMapPropagator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * Traces records with OpenTelemetry, whose API the application must have on its class path. Thread-safe.
 *
 * <pre>{@code
 * CairnClient client = CairnClient.builder(endpoints).tracing(new OpenTelemetryTracing(openTelemetry)).build();
 * }</pre>
 *
 * <p>The span of a handler follows OpenTelemetry's conventions for messaging. It is named {@code process LOG} or {@code
 * process PREFIX*}, and has a link to the span that appended each of its records. With one record, it is also a child of that span.
 */
@Preview
public final class OpenTelemetryTracing implements Tracing {
    private static final TextMapPropagator W3C = W3CTraceContextPropagator.getInstance();

    private static final TextMapGetter<LogRecord> HEADERS = new TextMapGetter<>() {
        @Override
        @SuppressWarnings("deprecation") // The versions that applications have still require this method.
        public Iterable<String> keys(LogRecord record) {
            return record.headers().keySet();
        }

        @Override
        public @Nullable String get(@Nullable LogRecord record, String name) {
            return record == null ? null : record.headers().get(name);
        }
    };

    private final Tracer tracer;

    /** Creates an instance whose spans go to the given provider. */
    public OpenTelemetryTracing(OpenTelemetry openTelemetry) {
        this.tracer = openTelemetry.getTracer("io.cairn.client");
    }

    @Override
    public Map<String, String> current() {
        Map<String, String> headers = new HashMap<>();
        W3C.inject(Context.current(), headers, (_, name, value) -> headers.put(name, value));
        return headers;
    }

    @Override
    @SuppressWarnings("try") // The scope is only opened and closed.
    public <T> T process(Subscription subscription, List<LogRecord> records, Callable<T> handler) throws Exception {
        Span span = start(subscription, records);
        try (var _ = span.makeCurrent()) {
            return handler.call();
        } catch (Exception | Error e) {
            span.recordException(e)
                    .setAttribute("error.type", e.getClass().getName())
                    .setStatus(StatusCode.ERROR);
            throw e;
        } finally {
            span.end();
        }
    }

    private Span start(Subscription subscription, List<LogRecord> records) {
        String destination = subscription.logs() + (subscription.isPrefix() ? "*" : "");
        SpanBuilder span = tracer.spanBuilder("process " + destination)
                .setSpanKind(SpanKind.CONSUMER)
                .setAttribute("messaging.system", "cairn")
                .setAttribute("messaging.operation.name", "process")
                .setAttribute("messaging.operation.type", "process")
                .setAttribute("messaging.consumer.group.name", subscription.cursor());
        if (subscription.isPrefix()) {
            span.setAttribute("messaging.destination.template", destination);
        }
        LogRecord first = records.getFirst();
        if (records.stream().allMatch(record -> record.log().equals(first.log()))) {
            span.setAttribute("messaging.destination.name", first.log());
        }
        records.forEach(
                record -> span.addLink(Span.fromContext(producer(record)).getSpanContext()));
        return records.size() == 1
                ? span.setParent(producer(first))
                        .setAttribute("messaging.message.id", Long.toString(first.sequence()))
                        .startSpan()
                : span.setNoParent()
                        .setAttribute("messaging.batch.message_count", records.size())
                        .startSpan();
    }

    private static Context producer(LogRecord record) {
        return W3C.extract(Context.root(), record, HEADERS);
    }
}
