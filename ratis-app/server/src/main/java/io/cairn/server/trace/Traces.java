package io.cairn.server.trace;

import io.cairn.common.Version;
import io.cairn.consensus.Consensus;
import io.cairn.consensus.WriteTrace;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import io.opentelemetry.exporter.otlp.trace.OtlpGrpcSpanExporter;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.export.BatchSpanProcessor;
import io.opentelemetry.sdk.trace.samplers.Sampler;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Creates the spans of one peer, and sends them to a collector on a dedicated thread. Thread-safe. */
public final class Traces implements AutoCloseable {
    /** Maximum queued spans. Further ones are dropped, so that requests never wait for the collector. */
    private static final int WAITING_MAX = 4096;

    /**
     * The interval at which spans are sent to the collector. It is short enough for a trace to show up right after its
     * request.
     */
    private static final Duration SEND_INTERVAL = Duration.ofSeconds(1);

    /**
     * How long a shutdown waits for the last spans to be sent. It is short, because those spans are not worth a slow
     * shutdown.
     */
    private static final long CLOSE_SECONDS = 2;

    private final SdkTracerProvider provider;
    private final Tracer tracer;

    public Traces(Tracing config) {
        OtlpGrpcSpanExporter exporter = OtlpGrpcSpanExporter.builder()
                .setEndpoint(config.collector().url())
                .build();
        provider = SdkTracerProvider.builder()
                .addResource(Resource.builder()
                        .put("service.name", config.serviceName())
                        .put("service.instance.id", config.instanceId())
                        .build())
                .setSampler(Sampler.parentBased(Sampler.traceIdRatioBased(config.share())))
                .addSpanProcessor(BatchSpanProcessor.builder(exporter)
                        .setMaxQueueSize(WAITING_MAX)
                        .setScheduleDelay(SEND_INTERVAL)
                        .build())
                .build();
        tracer = provider.get("io.cairn", Version.current());
    }

    public Tracer tracer() {
        return tracer;
    }

    /** Traces a write if the current thread is in a traced call; see {@link Consensus.Listener#trace}. */
    public @Nullable WriteTrace begin(LongSupplier applyBegan) {
        return Span.current().isRecording() ? new WriteSpans(tracer, Context.current(), applyBegan) : null;
    }

    @Override
    public void close() {
        provider.shutdown().join(CLOSE_SECONDS, TimeUnit.SECONDS);
    }
}
