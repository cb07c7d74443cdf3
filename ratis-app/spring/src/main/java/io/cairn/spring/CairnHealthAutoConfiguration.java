package io.cairn.spring;

import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.GetOptions;
import io.cairn.client.KeyRange;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.AbstractHealthIndicator;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;

/**
 * Auto-configuration that adds a health indicator for the cluster. Disable it with
 * {@code management.health.cairn.enabled=false}.
 */
@AutoConfiguration(after = CairnAutoConfiguration.class)
@ConditionalOnClass(HealthIndicator.class)
@ConditionalOnBean(CairnClient.class)
@ConditionalOnEnabledHealthIndicator("cairn")
public final class CairnHealthAutoConfiguration {
    @Bean
    @ConditionalOnMissingBean(name = "cairnHealthIndicator")
    HealthIndicator cairnHealthIndicator(CairnClient client, ObjectProvider<CairnListeners> listeners) {
        return new CairnHealthIndicator(client, listeners);
    }

    /** Reports the status UP if a majority of the cluster confirms a read, and no listener has stopped or is blocked. */
    static final class CairnHealthIndicator extends AbstractHealthIndicator {
        /** The key that etcd's own health check reads. It need not exist. */
        private static final KeyRange ANY = KeyRange.key("health");

        /**
         * The error message for a missing permission. The error kind is not specific enough, because a failed login has
         * the same kind and must be reported as DOWN.
         */
        private static final String MAY_NOT_READ = "etcdserver: permission denied";

        private final CairnClient client;
        private final ObjectProvider<CairnListeners> listeners;

        CairnHealthIndicator(CairnClient client, ObjectProvider<CairnListeners> listeners) {
            super("cannot read from Cairn");
            this.listeners = listeners;
            this.client = client;
        }

        @Override
        protected void doHealthCheck(Health.Builder health) {
            health.up().withDetail("endpoints", client.endpoints());
            listeners.stream()
                    .map(CairnListeners::failures)
                    .filter(failures -> !failures.isEmpty())
                    .forEach(failures -> health.down().withDetail("stoppedListeners", failures));
            listeners.stream()
                    .map(CairnListeners::problems)
                    .filter(problems -> !problems.isEmpty())
                    .forEach(problems -> health.down().withDetail("blockedListeners", problems));
            try {
                health.withDetail(
                        "revision",
                        client.kv().range(ANY, GetOptions.DEFAULTS).header().revision());
            } catch (CairnException e) {
                // A permission error for this key still shows that the cluster is up.
                if (!MAY_NOT_READ.equals(e.getMessage())) {
                    throw e;
                }
            }
        }
    }
}
