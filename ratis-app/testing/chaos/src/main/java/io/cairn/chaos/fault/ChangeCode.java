package io.cairn.chaos.fault;

import io.cairn.chaos.cluster.ClusterUnderTest;
import io.cairn.chaos.cluster.JournalJar;
import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.testkit.Await;
import io.cairn.testkit.Network;
import java.time.Duration;
import java.util.Set;

/** Changes the state machine's code under load, and then injects another fault. */
record ChangeCode(int changes, Fault then) implements Fault {
    /**
     * The pause between changes of code. It is long enough for each build to run a few commands that the other build
     * would treat differently.
     */
    private static final Duration BETWEEN = Duration.ofSeconds(1);

    @Override
    public void inject(FaultContext context) {
        for (int i = 0; i < changes; i++) {
            change(context);
            Await.pause(BETWEEN);
        }
        then.inject(context);
    }

    /**
     * Activates the strict or the lenient build at random, and then replaces the peers' jar with the other build. The
     * peers must not run that other build when they restart.
     */
    static void change(FaultContext context) {
        context.cluster().stateMachineFlag().ifPresent(flag -> {
            boolean strict = context.random().nextBoolean();
            JournalJar.replace(flag, strict);
            try (CairnClient client =
                    context.cluster().connect(context.cluster().peers(), ClusterUnderTest.READY_TIMEOUT)) {
                context.log("activated a " + (strict ? "strict" : "lenient") + " build: "
                        + client.machineAdmin().reload());
            } catch (CairnException e) {
                // Another fault may be under way, and may even have replaced the file.
                context.log("the code may not have changed: " + e);
            }
            JournalJar.replace(flag, !strict);
        });
    }

    @Override
    public Set<Network.Capability> requiredCapabilities() {
        return then.requiredCapabilities();
    }

    @Override
    public boolean isSupported() {
        return then.isSupported();
    }

    @Override
    public void prepare(FaultContext context) {
        then.prepare(context);
    }

    @Override
    public boolean canInject(ClusterUnderTest running) {
        return then.canInject(running);
    }

    @Override
    public boolean mayLoseData() {
        return then.mayLoseData();
    }
}
