package io.cairn.spring;

import io.cairn.client.CairnClient;
import io.cairn.client.ChangeStream;
import io.cairn.client.WatchOptions;
import io.cairn.common.concurrent.DaemonThreads;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.source.ConfigurationPropertyCaching;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.env.ConfigurableEnvironment;

/** Keeps imported properties up to date while the application runs, with one thread for each import. */
final class ConfigRefresher implements SmartLifecycle {
    private static final Logger LOG = LoggerFactory.getLogger(ConfigRefresher.class);

    /** Retry delay. Every failure is logged. */
    private static final Duration PAUSE = Duration.ofSeconds(2);

    /** How long stopping waits for each thread. Bounded because a listener may ignore interrupts. */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    private final Supplier<CairnClient> client;
    private final ConfigurableEnvironment environment;
    private final ApplicationEventPublisher events;
    private volatile List<Thread> threads = List.of();

    /** @param client the supplier of the client, which is called only if there is an import */
    ConfigRefresher(
            Supplier<CairnClient> client, ConfigurableEnvironment environment, ApplicationEventPublisher events) {
        this.client = client;
        this.environment = environment;
        this.events = events;
    }

    @Override
    public void start() {
        threads = environment.getPropertySources().stream()
                .filter(CairnPropertySource.class::isInstance)
                .map(source -> thread(client.get(), (CairnPropertySource) source))
                .toList();
        threads.forEach(Thread::start);
    }

    private Thread thread(CairnClient cluster, CairnPropertySource source) {
        return DaemonThreads.of("cairn-config", () -> follow(cluster, source));
    }

    private boolean isActive() {
        return threads.contains(Thread.currentThread());
    }

    private void follow(CairnClient cluster, CairnPropertySource source) {
        try {
            while (isActive()) {
                try {
                    refreshAndWait(cluster, source);
                } catch (RuntimeException e) {
                    if (isActive()) {
                        LOG.warn("refreshing {} failed; retrying", source.getName(), e);
                        Thread.sleep(PAUSE.toMillis());
                    }
                }
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Rereads all imported keys after each change. There are few settings, and rereading avoids a special case for
     * compacted history.
     */
    private void refreshAndWait(CairnClient cluster, CairnPropertySource source) throws InterruptedException {
        CairnConfigChangedEvent change = source.reload(cluster);
        if (!change.names().isEmpty()) {
            ConfigurationPropertyCaching.get(environment).clear();
            events.publishEvent(change);
        }
        try (ChangeStream changes =
                cluster.watches().tail(source.keys(), WatchOptions.DEFAULTS.fromRevision(change.revision() + 1))) {
            changes.next();
        }
    }

    @Override
    public void stop() {
        List<Thread> ending = threads;
        threads = List.of();
        ending.forEach(Thread::interrupt);
        try {
            for (Thread thread : ending) {
                thread.join(STOP_TIMEOUT.toMillis());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public boolean isRunning() {
        return !threads.isEmpty();
    }
}
