package io.cairn.spring;

import io.cairn.client.CairnClient;
import io.cairn.client.CallObserver;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Auto-configuration that provides a {@link CairnClient} bean from the {@code cairn.*} properties, unless the
 * application defines its own. The client connects on first use, so an unreachable cluster does not prevent startup.
 */
@AutoConfiguration
@EnableConfigurationProperties(CairnProperties.class)
public final class CairnAutoConfiguration {
    @Bean
    @ConditionalOnMissingBean
    CairnClient cairnClient(CairnProperties properties, ObjectProvider<CallObserver> observer) {
        CairnClient.Builder client = properties.client();
        observer.ifUnique(client::observer);
        return client.build();
    }

    @Bean
    CairnListeners cairnListeners(ConfigurableApplicationContext context) {
        return new CairnListeners(context);
    }

    @Bean
    ConfigRefresher cairnConfigRefresher(
            ObjectProvider<CairnClient> client, ConfigurableEnvironment environment, ApplicationEventPublisher events) {
        return new ConfigRefresher(client::getObject, environment, events);
    }
}
