package io.cairn.junit;

import io.cairn.client.CairnClient;
import io.cairn.embedded.CairnCluster;
import io.cairn.statemachine.StateMachine;
import java.lang.reflect.Constructor;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.Store;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/** Starts and closes the cluster of a {@link CairnTest}. */
final class CairnExtension implements BeforeAllCallback, AfterAllCallback, ParameterResolver {
    private static final Namespace NAMESPACE = Namespace.create(CairnExtension.class);

    private static @Nullable CairnCluster cluster(ExtensionContext context) {
        return store(context).get(CairnCluster.class, CairnCluster.class);
    }

    private static Store store(ExtensionContext context) {
        return context.getStore(NAMESPACE);
    }

    /** Also called for nested classes, which reuse the enclosing class's cluster. */
    @Override
    public void beforeAll(ExtensionContext context) {
        if (cluster(context) == null) {
            store(context).put(CairnCluster.class, start(context.getRequiredTestClass()));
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

    private static CairnCluster start(Class<?> tests) {
        CairnTest wanted = Objects.requireNonNull(tests.getAnnotation(CairnTest.class));
        CairnCluster.Builder cluster = CairnCluster.builder().peers(wanted.peers());
        for (String setting : wanted.settings()) {
            int equals = setting.indexOf('=');
            if (equals < 1) {
                throw new IllegalArgumentException("'" + setting + "' is not name=value");
            }
            cluster.setting(setting.substring(0, equals), setting.substring(equals + 1));
        }
        if (wanted.stateMachine() != StateMachine.class) {
            cluster.stateMachine(() -> instanceOf(wanted.stateMachine()));
        }
        return cluster.start();
    }

    private static StateMachine instanceOf(Class<? extends StateMachine> machine) {
        try {
            Constructor<? extends StateMachine> constructor = machine.getDeclaredConstructor();
            constructor.setAccessible(true);
            return constructor.newInstance();
        } catch (NoSuchMethodException e) {
            throw new IllegalArgumentException(
                    machine.getName() + " needs a constructor without parameters; a nested class must be static", e);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException("cannot create a " + machine.getName(), e);
        }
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
