package io.cairn.client;

import com.codahale.metrics.MetricRegistry;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Records call timings in a Dropwizard Metrics registry, under names such as {@code cairn.client.calls.KV.Put.OK}. Pass
 * it to {@link CairnClient.Builder#observer}. The application must provide {@code metrics-core}.
 */
public record DropwizardObserver(MetricRegistry registry) implements CallObserver {
    @Override
    public void ended(String method, String outcome, Duration took) {
        registry.timer(MetricRegistry.name("cairn.client.calls", method.replace('/', '.'), outcome))
                .update(took.toNanos(), TimeUnit.NANOSECONDS);
    }
}
