package io.cairn.spring;

import io.cairn.client.CairnClient;
import io.cairn.client.ConsumerOptions;
import io.cairn.client.CursorConsumer;
import io.cairn.client.LogRecord;
import io.cairn.client.LogSource;
import io.cairn.client.Op;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.context.ApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Runs a consumer for each method with a {@link CairnListener}. They start after all other beans, and stop before them.
 * Thread-safe.
 */
final class ListenerConsumers implements SmartLifecycle {
    private final ApplicationContext context;
    private final List<CursorConsumer> consumers = new ArrayList<>();
    private volatile boolean running;

    ListenerConsumers(ApplicationContext context) {
        this.context = context;
    }

    /**
     * Validates all listeners before starting any. Otherwise, if an invalid listener made startup fail, a consumer that
     * had already started would keep the JVM running.
     */
    @Override
    public synchronized void start() {
        List<Supplier<CursorConsumer>> listeners = new ArrayList<>();
        for (String name : context.getBeanDefinitionNames()) {
            Class<?> type = context.getType(name, false);
            if (type != null
                    && !ScopedProxyUtils.isScopedTarget(name)
                    && AnnotationUtils.isCandidateClass(type, CairnListener.class)) {
                MethodIntrospector.MetadataLookup<CairnListener> annotation =
                        method -> AnnotatedElementUtils.findMergedAnnotation(method, CairnListener.class);
                MethodIntrospector.selectMethods(type, annotation)
                        .forEach((method, listener) -> listeners.add(prepare(context.getBean(name), method, listener)));
            }
        }
        running = true;
        listeners.forEach(listener -> consumers.add(listener.get()));
    }

    private Supplier<CursorConsumer> prepare(Object bean, Method method, CairnListener listener) {
        boolean batches = method.getParameterCount() == 1
                && isListOf(LogRecord.class, ResolvableType.forMethodParameter(method, 0));
        require(
                batches || List.of(method.getParameterTypes()).equals(List.of(LogRecord.class)),
                method,
                "must take a LogRecord or a List<LogRecord>");
        require(
                method.getReturnType() == void.class
                        || method.getReturnType() == Op.class
                        || isListOf(Op.class, ResolvableType.forMethodReturnType(method)),
                method,
                "must return void, an Op or a List<Op>");
        require(listener.log().isEmpty() != listener.prefix().isEmpty(), method, "must have either a log or a prefix");

        CairnClient client = context.getBean(CairnClient.class);
        LogSource source = listener.log().isEmpty()
                ? client.logs(resolve(listener.prefix()))
                : client.log(resolve(listener.log()));
        String cursor = resolve(listener.cursor());
        ConsumerOptions options = listener.options().isEmpty()
                ? ConsumerOptions.DEFAULTS
                : context.getBean(resolve(listener.options()), ConsumerOptions.class);
        // Calling the proxy keeps annotations such as @Transactional in effect.
        Method invocable = AopUtils.selectInvocableMethod(method, bean.getClass());
        ReflectionUtils.makeAccessible(invocable);
        return () -> batches
                ? source.consumeBatches(cursor, options, records -> invoke(bean, invocable, records))
                : source.consume(cursor, options, record -> invoke(bean, invocable, record));
    }

    private static boolean isListOf(Class<?> element, ResolvableType type) {
        return type.toClass() == List.class && type.getGeneric(0).toClass() == element;
    }

    private static void require(boolean valid, Method method, String rule) {
        if (!valid) {
            throw new IllegalStateException("the @CairnListener "
                    + method.getDeclaringClass().getSimpleName() + "." + method.getName() + " " + rule);
        }
    }

    private String resolve(String text) {
        return context.getEnvironment().resolveRequiredPlaceholders(text);
    }

    private static List<Op> invoke(Object bean, Method method, Object argument) throws Exception {
        Object result = null;
        try {
            result = method.invoke(bean, argument);
        } catch (InvocationTargetException e) {
            ReflectionUtils.rethrowException(e.getTargetException());
        }
        if (result instanceof List<?> operations) {
            return operations.stream().map(Op.class::cast).toList();
        }
        return result == null ? List.of() : List.of((Op) result);
    }

    @Override
    public synchronized void stop() {
        consumers.forEach(CursorConsumer::close);
        consumers.clear();
        running = false;
    }

    @Override
    public boolean isRunning() {
        return running;
    }
}
