package io.cairn.system.cluster;

import static io.opentelemetry.api.common.AttributeKey.stringKey;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.client.CairnClient;
import io.cairn.client.OpenTelemetryTracing;
import io.cairn.testkit.Await;
import io.cairn.testkit.Clusters;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.TracerProvider;
import io.opentelemetry.context.propagation.ContextPropagators;
import io.opentelemetry.sdk.common.CompletableResultCode;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Holds the spans of handlers to OpenTelemetry's conventions for messaging. */
class ConsumerSpansIT {
    @RegisterExtension
    final Clusters clusters = new Clusters();

    private record Telemetry(TracerProvider getTracerProvider, ContextPropagators getPropagators)
            implements OpenTelemetry {}

    private record Collector(List<SpanData> spans) implements SpanExporter {
        @Override
        public CompletableResultCode export(Collection<SpanData> ended) {
            spans.addAll(ended);
            return flush();
        }

        @Override
        public CompletableResultCode flush() {
            return CompletableResultCode.ofSuccess();
        }

        @Override
        public CompletableResultCode shutdown() {
            return flush();
        }
    }

    @Test
    void shouldNameTheDestinationTheOperationAndTheError(@TempDir Path directory) {
        List<SpanData> spans = new CopyOnWriteArrayList<>();
        String endpoint = "127.0.0.1:"
                + clusters.of(1, directory).start().peer(1).address().clientPort();
        SdkTracerProvider tracers = SdkTracerProvider.builder()
                .addSpanProcessor(SimpleSpanProcessor.create(new Collector(spans)))
                .build();
        try (tracers;
                CairnClient client = CairnClient.builder(List.of(endpoint))
                        .requestTimeout(Await.LONG)
                        .tracing(new OpenTelemetryTracing(new Telemetry(tracers, ContextPropagators.noop())))
                        .build()) {
            Span producer = tracers.get("test").spanBuilder("order").startSpan();
            try (var _ = producer.makeCurrent()) {
                client.log("order/7").append("placed");
            }
            try (var _ = client.logs("order/").consume("billing", _ -> {
                throw new IllegalStateException("the bank is closed");
            })) {
                Await.until("the handler has failed", () -> !spans.isEmpty());
            }

            SpanData span = spans.getFirst();
            assertThat(span.getName()).isEqualTo("process order/*");
            assertThat(span.getParentSpanId())
                    .isEqualTo(producer.getSpanContext().getSpanId());
            assertThat(span.getLinks())
                    .extracting(link -> link.getSpanContext().getSpanId())
                    .containsExactly(span.getParentSpanId());
            Map.of(
                            "messaging.operation.name", "process",
                            "messaging.operation.type", "process",
                            "messaging.destination.template", "order/*",
                            "messaging.destination.name", "order/7",
                            "messaging.consumer.group.name", "billing",
                            "error.type", "java.lang.IllegalStateException")
                    .forEach((name, value) -> assertThat(span.getAttributes().get(stringKey(name)))
                            .as(name)
                            .isEqualTo(value));
        }
    }
}
