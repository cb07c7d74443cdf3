package io.cairn.junit;

import io.cairn.client.CairnClient;
import io.cairn.embedded.CairnCluster;
import io.cairn.statemachine.StateMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.Store;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/** Starts and closes the cluster of a {@link CairnTest}, and replays the calls of its state machine in a second JVM. */
final class CairnExtension implements BeforeAllCallback, AfterEachCallback, AfterAllCallback, ParameterResolver {
    private static final Namespace NAMESPACE = Namespace.create(CairnExtension.class);

    /** The maximum number of calls per test that are kept for the replay, which takes about a millisecond per call. */
    private static final int TRACES_MAX = 3000;

    private record Replay(ConstructorFactory factory, BlockingQueue<TracedMachine.Trace> traces) {}

    private static @Nullable CairnCluster cluster(ExtensionContext context) {
        return store(context).get(CairnCluster.class, CairnCluster.class);
    }

    private static Store store(ExtensionContext context) {
        return context.getStore(NAMESPACE);
    }

    /**
     * Starts the cluster. JUnit also calls this method for nested classes, which reuse the enclosing class's cluster.
     */
    @Override
    public void beforeAll(ExtensionContext context) {
        if (cluster(context) == null) {
            store(context).put(CairnCluster.class, start(context));
        }
    }

    /**
     * Closes the cluster explicitly, because JUnit closes the values in its store only since 5.13. A nested class
     * cannot remove the enclosing class's cluster.
     */
    @Override
    public void afterAll(ExtensionContext context) {
        CairnCluster own = store(context).remove(CairnCluster.class, CairnCluster.class);
        if (own != null) {
            own.close();
        }
    }

    @Override
    public void afterEach(ExtensionContext context) {
        Replay replay = store(context).get(Replay.class, Replay.class);
        if (replay != null) {
            List<TracedMachine.Trace> traces = new ArrayList<>();
            replay.traces().drainTo(traces);
            byte[] factory = SecondJvm.serialize(replay.factory());
            // Each peer records the same call.
            traces.stream()
                    .distinct()
                    .forEach(trace ->
                            SecondJvm.requireSameEffect(replay.factory().className(), factory, trace));
        }
    }

    private static CairnCluster start(ExtensionContext context) {
        CairnTest wanted = Objects.requireNonNull(context.getRequiredTestClass().getAnnotation(CairnTest.class));
        CairnCluster.Builder cluster = CairnCluster.builder().peers(wanted.peers());
        for (String setting : wanted.settings()) {
            int equals = setting.indexOf('=');
            if (equals < 1) {
                throw new IllegalArgumentException("'" + setting + "' is not name=value");
            }
            cluster.setting(setting.substring(0, equals), setting.substring(equals + 1));
        }
        if (wanted.stateMachine() != StateMachine.class) {
            Replay replay = new Replay(
                    new ConstructorFactory(wanted.stateMachine().getName()), new ArrayBlockingQueue<>(TRACES_MAX));
            store(context).put(Replay.class, replay);
            cluster.stateMachine(() ->
                    new TracedMachine(TracedMachine.deployable(replay.factory().get()), replay.traces()::offer));
        }
        return cluster.start();
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        Class<?> type = parameter.getParameter().getType();
        return type == CairnCluster.class || type == CairnClient.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        CairnCluster cluster = Objects.requireNonNull(cluster(context));
        return parameter.getParameter().getType() == CairnClient.class ? cluster.client() : cluster;
    }
}
