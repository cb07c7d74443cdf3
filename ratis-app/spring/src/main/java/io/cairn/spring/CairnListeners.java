package io.cairn.spring;

import io.cairn.client.CairnClient;
import io.cairn.client.ConsumerOptions;
import io.cairn.client.CursorConsumer;
import io.cairn.client.LogSource;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;

/**
 * The bean that runs a consumer for each method with a {@link CairnListener}. The consumers start after all other beans,
 * and stop together before them. Thread-safe.
 *
 * <pre>{@code
 * listeners.consumers("billing").forEach(CursorConsumer::pause);
 * }</pre>
 */
public final class CairnListeners implements SmartLifecycle {
    /** Leaves a third of Kubernetes' default grace period to the web server, which stops afterwards. */
    private static final Duration HANDLER_GRACE = Duration.ofSeconds(20);

    private record Listener(String cursor, Supplier<CursorConsumer> start) {}

    private record Running(String cursor, CursorConsumer consumer) {}

    private final ConfigurableApplicationContext context;
    private final List<Running> consumers = new CopyOnWriteArrayList<>();
    private volatile boolean running;

    CairnListeners(ConfigurableApplicationContext context) {
        this.context = context;
    }

    /** Returns the consumers of the listeners with this cursor name. The list is empty for a disabled listener. */
    public List<CursorConsumer> consumers(String cursor) {
        return consumers.stream()
                .filter(one -> one.cursor().equals(cursor))
                .map(Running::consumer)
                .toList();
    }

    /** Returns why consumers have stopped while the application is running, by the name of their cursor. */
    Map<String, String> failures() {
        Map<String, String> failures = new TreeMap<>();
        for (Running one : consumers) {
            CompletableFuture<Void> stopped = one.consumer().stopped();
            if (running && stopped.isDone()) {
                failures.put(
                        one.cursor(),
                        stopped.handle((closed, failure) ->
                                        failure == null ? "closed" : String.valueOf(failure.getCause()))
                                .join());
            }
        }
        return failures;
    }

    /** Returns what keeps running consumers from continuing. */
    List<String> problems() {
        return consumers.stream()
                .flatMap(one -> one.consumer().problems().stream())
                .toList();
    }

    /** Validates all listeners before starting any, so that an invalid listener leaves no consumer that keeps the JVM running. */
    @Override
    public synchronized void start() {
        List<Listener> listeners = new ArrayList<>();
        Set<String> cursors = new TreeSet<>();
        for (String name : context.getBeanDefinitionNames()) {
            // The type of a bean behind an interface proxy lacks the annotations of its class.
            Class<?> type = AutoProxyUtils.determineTargetClass(context.getBeanFactory(), name);
            if (type != null
                    && !ScopedProxyUtils.isScopedTarget(name)
                    && AnnotationUtils.isCandidateClass(type, CairnListener.class)) {
                MethodIntrospector.MetadataLookup<CairnListener> annotation =
                        method -> AnnotatedElementUtils.findMergedAnnotation(method, CairnListener.class);
                MethodIntrospector.selectMethods(type, annotation)
                        .forEach((method, listener) ->
                                prepare(name, method, listener, cursors).ifPresent(listeners::add));
            }
        }
        ListenerProperties.requireKnown(context.getEnvironment(), cursors);
        running = true;
        try {
            listeners.forEach(listener -> consumers.add(
                    new Running(listener.cursor(), listener.start().get())));
        } catch (RuntimeException invalidOptions) {
            stop();
            throw invalidOptions;
        }
    }

    /** @param cursors receives the name of the cursor, even if the listener is disabled */
    private Optional<Listener> prepare(String bean, Method declared, CairnListener listener, Set<String> cursors) {
        ListenerMethod method = new ListenerMethod(context, context.getBean(bean), declared);
        method.require(listener.log().isEmpty() != listener.prefix().isEmpty(), "must have either a log or a prefix");
        CairnClient client = context.getBean(CairnClient.class);
        LogSource logs = listener.log().isEmpty()
                ? client.logs(resolve(listener.prefix()))
                : client.log(resolve(listener.log()));
        LogSource source = listener.tag().isEmpty() ? logs : logs.tagged(resolve(listener.tag()));
        method.require(
                listener.cursor().isEmpty() != listener.queue().isEmpty(), "must have either a cursor or a queue");
        boolean isQueue = !listener.queue().isEmpty();
        method.requireFits(isQueue);
        String cursor = resolve(isQueue ? listener.queue() : listener.cursor());
        cursors.add(cursor);
        ConsumerOptions options = listener.options().isEmpty()
                ? ConsumerOptions.DEFAULTS
                : context.getBean(resolve(listener.options()), ConsumerOptions.class);
        boolean enabled = true;
        for (ListenerProperties properties : ListenerProperties.of(context.getEnvironment(), cursor)) {
            options = properties.applyTo(options);
            enabled = Objects.requireNonNullElse(properties.enabled(), enabled);
        }
        // The shards and the concurrency of all listeners must not break those of a single log.
        ConsumerOptions effective = listener.log().isEmpty() || isQueue
                ? options
                : options.shards(1).concurrency(1);
        return enabled
                ? Optional.of(new Listener(
                        cursor,
                        () -> isQueue
                                ? method.work(source, cursor, effective)
                                : method.consume(source, cursor, effective)))
                : Optional.empty();
    }

    private String resolve(String text) {
        return context.getEnvironment().resolveRequiredPlaceholders(text);
    }

    @Override
    public synchronized void stop() {
        running = false;
        consumers.forEach(one -> one.consumer().stop());
        consumers.forEach(one -> one.consumer().close());
        consumers.clear();
    }

    /** Does not block, so that Spring's shutdown timeout applies. */
    @Override
    public synchronized void stop(Runnable stopped) {
        running = false;
        consumers.forEach(one -> one.consumer().stop(HANDLER_GRACE));
        CompletableFuture<?>[] all =
                consumers.stream().map(one -> one.consumer().stopped()).toArray(CompletableFuture[]::new);
        consumers.clear();
        CompletableFuture.allOf(all).whenComplete((_, _) -> stopped.run());
    }

    @Override
    public boolean isRunning() {
        return running;
    }
}
