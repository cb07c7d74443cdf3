package io.cairn.spring;

import io.cairn.client.CallObserver;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;

/**
 * Auto-configuration that records client calls in the Micrometer timer {@code cairn.client.calls}, tagged by method and
 * outcome, if there is a meter registry.
 */
@AutoConfiguration(
        afterName = {
            "org.springframework.boot.micrometer.metrics.autoconfigure.CompositeMeterRegistryAutoConfiguration",
            // Spring Boot 3.
            "org.springframework.boot.actuate.autoconfigure.metrics.CompositeMeterRegistryAutoConfiguration"
        })
@ConditionalOnClass(MeterRegistry.class)
@ConditionalOnBean(MeterRegistry.class)
public final class CairnMetricsAutoConfiguration {
    @Bean
    @ConditionalOnMissingBean
    CallObserver cairnCallObserver(MeterRegistry registry) {
        return (method, outcome, took) -> Timer.builder("cairn.client.calls")
                .description("Calls to the cluster. Each retry counts as a call.")
                .tags("method", method, "outcome", outcome)
                .register(registry)
                .record(took);
    }
}
