package io.cairn.chaos.fault;

import io.cairn.chaos.cluster.ClusterUnderTest;
import io.cairn.chaos.cluster.PeerUnderTest;
import io.cairn.chaos.fault.DiskFault.PowerLoss;
import io.cairn.chaos.fault.Fault.Target;
import io.cairn.store.model.CrashPoint;
import io.cairn.testkit.Await;
import io.cairn.testkit.LossyDisk;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;

/**
 * Crashes a peer at each of the given crash points in turn, restarting it each time.
 *
 * @param power whether its machine also loses power
 */
record CrashPoints(List<Step> steps, boolean power) implements Fault {
    /** @param times how many times the point must be hit to trigger the crash */
    record Step(CrashPoint point, int times) {
        @Override
        public String toString() {
            return point + "@" + times;
        }
    }

    private static final int STEPS = 2;

    /**
     * The maximum number of hits before a frequent crash point triggers. Such a point is hit about this often in a
     * second or two.
     */
    private static final int TIMES_MAX = 50;

    /**
     * How long to wait for the crash. Not every crash point is reached in every run, and missing one is not a
     * violation.
     */
    private static final Duration REACHED_TIMEOUT = Duration.ofSeconds(20);

    /** @param among the triggers whose crash points may be chosen */
    static CrashPoints draw(Random random, Set<CrashTrigger> among, boolean power) {
        List<CrashPoint> points = new ArrayList<>(CrashTrigger.points(among));
        Collections.shuffle(points, random);
        List<Step> steps = points.stream()
                .limit(STEPS)
                .map(point -> new Step(point, isHitOften(point) ? 1 + random.nextInt(TIMES_MAX) : 1))
                .toList();
        return new CrashPoints(steps, power);
    }

    private static boolean isHitOften(CrashPoint point) {
        return point.name().startsWith("ENTRY_") || point.name().startsWith("BATCH_");
    }

    @Override
    public boolean isSupported() {
        return !power || LossyDisk.isSupported();
    }

    @Override
    public void prepare(FaultContext context) {
        if (power) {
            context.giveDisks();
        }
    }

    @Override
    public boolean canInject(ClusterUnderTest running) {
        return !power || running.hasDisks();
    }

    @Override
    public void inject(FaultContext context) {
        for (Step step : steps) {
            PeerUnderTest victim = context.peer(Target.FOLLOWER);
            ClusterUnderTest.awaitReady(victim);
            victim.kill();
            if (CrashTrigger.of(step.point()) == CrashTrigger.INSTALL) {
                CrashPointDriver.leaveBehind(context, victim);
            }
            victim.start("-D" + CrashPoint.PROPERTY + "=" + step);
            if (reached(context, victim, step)) {
                context.log(victim.name() + " crashed at " + step);
                context.mark(step.point().name());
            } else {
                context.log(victim.name() + " did not crash at " + step + "; exit codes so far: " + victim.exits());
                victim.kill();
            }
            if (power) {
                PowerLoss.inject(List.of(victim));
            }
            victim.start();
        }
    }

    private static boolean reached(FaultContext context, PeerUnderTest victim, Step step) {
        try {
            // Start the crash point's timeout only once the peer is up, however slow the machine is.
            Await.until(
                    victim.name() + " crashes or is ready",
                    ClusterUnderTest.READY_TIMEOUT,
                    () -> !victim.alive() || victim.ready());
            Await.until(victim.name() + " crashes", REACHED_TIMEOUT, () -> {
                if (victim.ready()) {
                    CrashPointDriver.step(context, CrashTrigger.of(step.point()), victim);
                }
                return !victim.alive();
            });
        } catch (Await.Overdue e) {
            return false;
        }
        List<Integer> exits = victim.exits();
        return exits.get(exits.size() - 1) == CrashPoint.EXIT;
    }
}
