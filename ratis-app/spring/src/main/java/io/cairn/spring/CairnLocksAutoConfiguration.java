package io.cairn.spring;

import io.cairn.client.CairnClient;
import io.cairn.client.concurrency.Locks;
import java.util.UUID;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * Auto-configuration that provides a {@link CairnLockRegistry} for Spring Integration, unless the application defines
 * its own lock registry. If {@code cairn.leader.role} is set, it also provides a leader initiator for that role.
 */
@AutoConfiguration(after = CairnAutoConfiguration.class)
@ConditionalOnClass(LockRegistry.class)
@ConditionalOnBean(CairnClient.class)
public final class CairnLocksAutoConfiguration {
    @Bean
    @ConditionalOnMissingBean(LockRegistry.class)
    CairnLockRegistry cairnLockRegistry(CairnClient client) {
        return new CairnLockRegistry(Locks.of(client));
    }

    /** Creates Spring's standard initiator, which publishes leader events and starts and stops the role's endpoints. */
    @Bean
    @ConditionalOnMissingBean
    @ConditionalOnProperty("cairn.leader.role")
    LockRegistryLeaderInitiator cairnLeaderInitiator(CairnClient client, Environment environment) {
        DefaultCandidate candidate = new DefaultCandidate(
                UUID.randomUUID().toString(), environment.getRequiredProperty("cairn.leader.role"));
        return new LockRegistryLeaderInitiator(new CairnLockRegistry(Locks.of(client)), candidate);
    }
}
