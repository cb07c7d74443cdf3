package io.cairn.chaos.fault;

import static io.cairn.chaos.fault.LastingFault.Victim.ALL;
import static io.cairn.chaos.fault.LastingFault.Victim.FOLLOWER;
import static io.cairn.chaos.fault.LastingFault.Victim.LEADER;
import static io.cairn.chaos.fault.LastingFault.Victim.LEARNER;

import io.cairn.chaos.fault.DiskFault.DiskFails;
import io.cairn.chaos.fault.DiskFault.DiskFull;
import io.cairn.chaos.fault.DiskFault.DiskStalls;
import io.cairn.chaos.fault.DiskFault.PowerLoss;
import io.cairn.chaos.fault.Fault.Target;
import io.cairn.chaos.fault.FileFault.BitFlip;
import io.cairn.chaos.fault.FileFault.LostFile;
import io.cairn.chaos.fault.FileFault.TornEntry;
import io.cairn.chaos.fault.Impairment.FullDisk;
import io.cairn.chaos.fault.Impairment.HungDisk;
import io.cairn.chaos.fault.Impairment.SlowDisk;
import io.cairn.chaos.fault.Impairment.SmallFrames;
import io.cairn.chaos.fault.Impairment.StuckApply;
import io.cairn.chaos.fault.Impairment.ThinLink;
import io.cairn.chaos.fault.LastingFault.Victim;
import io.cairn.chaos.fault.MemberFault.LeaderTransfers;
import io.cairn.chaos.fault.MemberFault.Learner;
import io.cairn.chaos.fault.MemberFault.Replace;
import io.cairn.chaos.fault.MemberFault.Wipe;
import io.cairn.chaos.fault.NetworkFault.Delay;
import io.cairn.chaos.fault.NetworkFault.Far;
import io.cairn.chaos.fault.NetworkFault.Loss;
import io.cairn.chaos.fault.NetworkFault.Partition;
import io.cairn.chaos.fault.NetworkFault.Resets;
import io.cairn.chaos.fault.NetworkFault.SlowLine;
import io.cairn.chaos.fault.NetworkFault.Unplug;
import io.cairn.chaos.fault.ProcessFault.ClockJump;
import io.cairn.chaos.fault.ProcessFault.Kill;
import io.cairn.chaos.fault.ProcessFault.Pause;
import io.cairn.chaos.fault.ProcessFault.RollingRestart;
import io.cairn.chaos.hostile.Attack;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;

/** All fault kinds by command-line name, ordered by how likely they are to find a bug. */
public final class Faults {
    private static final Map<String, Function<Random, Fault>> KINDS = new LinkedHashMap<>();

    /**
     * The faults that also have a "far-" variant, with latency between all peers. They interrupt a stream of batches or
     * entries, or change the leader.
     */
    private static final List<String> ALSO_FAR = List.of(
            "kill-leader",
            "resets",
            "isolate-leader",
            "mute-leader",
            "deaf-leader",
            "pause-leader",
            "transfer",
            "kill-all",
            "one-way",
            "cut-install");

    /**
     * The faults that also have a "code-" variant, in which they follow a change of the state machine's code. They make
     * a peer replay old commands, or receive their results in a snapshot.
     */
    private static final List<String> AFTER_CHANGES_OF_CODE =
            List.of("kill-all", "power-loss-all", "wipe", "purge-install");

    private static final List<Victim> ONE_PEER = List.of(LEADER, FOLLOWER, LEARNER);

    /** The victims to choose from for an impairment that is most dangerous when it affects every peer. */
    private static final List<Victim> MOSTLY_ALL = List.of(ALL, ALL, ALL, ALL, LEADER, FOLLOWER, LEARNER);

    static {
        KINDS.put("kill-leader", r -> new Kill(Target.LEADER, millis(r, 0, 2_000)));
        KINDS.put("pause-leader", r -> new Pause(Target.LEADER, millis(r, 2_000, 5_000)));
        KINDS.put("isolate-leader", r -> cut(r, Target.LEADER, Partition.Shape.ALONE));
        KINDS.put("kill-all", r -> new Kill(Target.ALL, millis(r, 0, 1_000)));
        KINDS.put("wipe", r -> new Wipe(Target.FOLLOWER, millis(r, 0, 1_500)));
        KINDS.put("deaf-leader", r -> cut(r, Target.LEADER, Partition.Shape.DEAF));
        KINDS.put("mute-leader", r -> cut(r, Target.LEADER, Partition.Shape.MUTE));
        KINDS.put("kill-follower", r -> new Kill(Target.FOLLOWER, millis(r, 0, 3_000)));
        KINDS.put("transfer", r -> new LeaderTransfers(2 + r.nextInt(4)));
        KINDS.put("resets", r -> new Resets(3 + r.nextInt(5), millis(r, 100, 500)));
        KINDS.put("loss", r -> new Loss(List.of(5, 20, 50).get(r.nextInt(3)), millis(r, 2_000, 5_000)));
        KINDS.put("bridge", r -> cut(r, Target.ANY, Partition.Shape.BRIDGE));
        KINDS.put("isolate-follower", r -> cut(r, Target.FOLLOWER, Partition.Shape.ALONE));
        KINDS.put("one-way", r -> cut(r, Target.ANY, Partition.Shape.ONE_WAY));
        KINDS.put("pause-follower", r -> new Pause(Target.FOLLOWER, millis(r, 1_000, 5_000)));
        KINDS.put("unplug", r -> new Unplug(Target.ANY, millis(r, 2_000, 5_000)));
        KINDS.put("slow-line", r -> new SlowLine(Target.ANY, 64 << r.nextInt(4), millis(r, 2_000, 5_000)));
        KINDS.put("purge", r -> new PurgeStorm(2 + r.nextInt(2), PurgeStorm.Absent.NONE));
        KINDS.put("purge-install", r -> new PurgeStorm(2 + r.nextInt(2), PurgeStorm.Absent.DOWN));
        KINDS.put("cut-install", r -> new PurgeStorm(2 + r.nextInt(2), PurgeStorm.Absent.CUT_OFF));
        KINDS.put("flip-log", r -> new BitFlip(BitFlip.Where.LOG));
        KINDS.put("flip-table", r -> new BitFlip(BitFlip.Where.TABLE));
        KINDS.put("flip-any", r -> new BitFlip(r.nextBoolean() ? BitFlip.Where.SNAPSHOT : BitFlip.Where.ANY));
        KINDS.put("bit-rot", r -> new BitRot(r.nextInt(3) == 0));
        KINDS.put("lost-file", r -> new LostFile(r.nextBoolean() ? Duration.ZERO : millis(r, 500, 3_000)));
        KINDS.put("drop-write", r -> new DropWrite(leaderOrAny(r)));
        KINDS.put("torn-tail", r -> new TornEntry(1 + r.nextInt(200)));
        KINDS.put("disk-full", r -> new DiskFull(leaderOrAny(r), millis(r, 1_000, 4_000)));
        KINDS.put("replace", r -> new Replace(r.nextBoolean()));
        KINDS.put("clock", r -> new ClockJump(leaderOrAny(r), r.nextInt(7_200) - 3_600, millis(r, 2_000, 4_000)));
        KINDS.put("rolling-restart", r -> new RollingRestart(Target.ALL));
        KINDS.put("power-loss-all", r -> new PowerLoss(Target.ALL, millis(r, 0, 1_000)));
        KINDS.put("power-loss-one", r -> new PowerLoss(leaderOrAny(r), millis(r, 0, 2_000)));
        KINDS.put("crash-point", r -> CrashPoints.draw(r, CrashTrigger.OTHERS, false));
        KINDS.put("crash-snapshot", r -> CrashPoints.draw(r, CrashTrigger.SNAPSHOTS, false));
        KINDS.put("crash-power", r -> CrashPoints.draw(r, CrashTrigger.OF_A_RUNNING_CLUSTER, true));
        KINDS.put("fsync-error", r -> new DiskFails(leaderOrAny(r), DiskFails.How.ERROR));
        KINDS.put("sync-error-once", r -> new SyncError(leaderOrAny(r)));
        KINDS.put("read-only", r -> new DiskFails(leaderOrAny(r), DiskFails.How.READ_ONLY));
        KINDS.put("slow-fsync", Faults::stalls);
        KINDS.put("delay", Faults::delay);
        for (String name : ALSO_FAR) {
            KINDS.put("far-" + name, r -> far(r, name));
        }
        for (String name : AFTER_CHANGES_OF_CODE) {
            KINDS.put("code-" + name, r -> new ChangeCode(2 + r.nextInt(3), make(name, r)));
        }
        KINDS.put("ring", r -> cut(r, Target.ANY, Partition.Shape.RING));
        KINDS.put("renew-certificates", r -> new RenewCertificates(leaderOrAny(r)));
        KINDS.put("learner", r -> new Learner(r.nextInt(3) == 0, millis(r, 0, 1_500)));
        KINDS.put("huge-lists", r -> hostile(r, Attack.HUGE_LISTS));
        KINDS.put("write-flood", r -> hostile(r, Attack.WRITE_FLOOD));
        KINDS.put("stalled-readers", r -> hostile(r, Attack.STALLED_READERS));
        KINDS.put("idle-connections", r -> hostile(r, Attack.IDLE_CONNECTIONS));
        KINDS.put("failing-commands", r -> hostile(r, Attack.FAILING_COMMANDS));
        KINDS.put("disaster", Disaster::draw);
        KINDS.put("lasting-stuck-apply", r -> lasting(r, new StuckApply(), ONE_PEER));
        KINDS.put("lasting-transfer", r -> lasting(r, new EndlessTransfer(), List.of(FOLLOWER, LEARNER)));
        KINDS.put("lasting-torn-pages", r -> lasting(r, new TornPages(r.nextInt(3) == 0 ? 512 : 4_096), MOSTLY_ALL));
        KINDS.put("lasting-hung-disk", r -> lasting(r, new HungDisk(), ONE_PEER));
        KINDS.put("lasting-thin-link", r -> lasting(r, new ThinLink(128 + 64 * r.nextInt(3)), ONE_PEER));
        KINDS.put("lasting-slow-disk", r -> lasting(r, new SlowDisk(millis(r, 700, 1_500)), ONE_PEER));
        KINDS.put("lasting-corrupt-segments", r -> lasting(r, new CorruptSegments(), List.of(LEADER, FOLLOWER)));
        KINDS.put("lasting-full-disk", r -> lasting(r, new FullDisk(), ONE_PEER));
        KINDS.put("lasting-small-frames", r -> lasting(r, new SmallFrames(600 + r.nextInt(800)), ONE_PEER));
        KINDS.put("lasting-failed-disk", r -> lasting(r, new FailedDisk(), List.of(LEADER, LEADER, FOLLOWER)));
        KINDS.put("lasting-hung-log", r -> lasting(r, new Impairment.HungLog(), List.of(LEADER, LEADER, FOLLOWER)));
        KINDS.put("lasting-term-write", r -> new ControlFault.TermWriteError());
        KINDS.put("lasting-idle-change", r -> new ControlFault.IdleChange());
        KINDS.put(
                "lasting-spare",
                r -> new ControlFault.Spare(r.nextBoolean() ? Target.LEADER : Target.FOLLOWER, r.nextBoolean()));
        KINDS.put("lasting-slow-disks", r -> lasting(r, new SlowDisk(millis(r, 300, 500)), List.of(ALL)));
    }

    private Faults() {}

    public static List<String> names() {
        return List.copyOf(KINDS.keySet());
    }

    /** Returns whether this kind of fault {@link Fault#isLasting lasts}. */
    public static boolean isLasting(String name) {
        return make(name, new Random(0)).isLasting();
    }

    /** @throws IllegalArgumentException if the name is unknown */
    public static Fault make(String name, Random random) {
        Function<Random, Fault> kind = KINDS.get(name);
        if (kind == null) {
            throw new IllegalArgumentException(
                    "unknown fault " + name + "; expected one of: " + String.join(", ", names()));
        }
        return kind.apply(random);
    }

    private static Fault lasting(Random random, Impairment impairment, List<Victim> roles) {
        return new LastingFault(impairment, roles.get(random.nextInt(roles.size())), OperatorStep.draw(random));
    }

    private static Fault cut(Random random, Target target, Partition.Shape shape) {
        return new Partition(target, shape, millis(random, 2_000, 5_000));
    }

    private static Fault hostile(Random random, Attack attack) {
        return new HostileClient(attack, leaderOrAny(random), millis(random, 3_000, 5_000));
    }

    private static Target leaderOrAny(Random random) {
        return random.nextBoolean() ? Target.LEADER : Target.ANY;
    }

    /** Returns either one long disk stall or many short ones. */
    private static Fault stalls(Random random) {
        return random.nextBoolean()
                ? new DiskStalls(leaderOrAny(random), 1, millis(random, 1_000, 4_000))
                : new DiskStalls(leaderOrAny(random), 5 + random.nextInt(6), millis(random, 100, 500));
    }

    private static Fault delay(Random random) {
        Duration each = millis(random, 20, 300);
        Target slow = random.nextBoolean() ? Target.ALL : leaderOrAny(random);
        return new Delay(slow, each, each.dividedBy(1 + random.nextInt(4)), millis(random, 2_000, 5_000));
    }

    private static Fault far(Random random, String name) {
        Duration each = millis(random, 10, 50);
        return new Far(each, each.dividedBy(1 + random.nextInt(4)), make(name, random));
    }

    private static Duration millis(Random random, int from, int to) {
        return Duration.ofMillis(from + random.nextInt(to - from + 1));
    }
}
