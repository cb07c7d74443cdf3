package io.cairn.chaos.fault;

import io.cairn.chaos.cluster.DelayedCalls;
import io.cairn.chaos.cluster.PeerUnderTest;
import io.cairn.chaos.cluster.RaftLogDirectory;
import io.cairn.testkit.LossyDisk;
import io.cairn.testkit.Network;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The defect that the victims of a {@link LastingFault} suffer from. An impairment is independent of the victims' role
 * and of what is checked.
 */
sealed interface Impairment
        permits CorruptSegments,
                EndlessTransfer,
                FailedDisk,
                Impairment.FullDisk,
                Impairment.HungLog,
                Impairment.HungDisk,
                Impairment.SlowDisk,
                Impairment.SmallFrames,
                Impairment.StuckApply,
                Impairment.ThinLink,
                TornPages {
    /** A prerequisite of an impairment, other than a network capability. */
    enum Need {
        /** A dedicated disk for each peer. */
        DISKS,
        STRACE,
        /** A new cluster whose peers use the default snapshot thresholds. */
        LONG_RAFT_LOG
    }

    default Set<Need> needs() {
        return Set.of();
    }

    default Set<Network.Capability> capabilities() {
        return Set.of();
    }

    /**
     * Returns the findings of {@code cairn doctor} that identify this impairment. Any one of them is enough. The set is
     * empty if a peer must recover automatically and therefore counts as healthy.
     */
    Set<String> findings();

    /**
     * Impairs the victims, and returns while the impairment is still in effect.
     *
     * @param repairs receives each step that undoes the impairment, as soon as that step becomes necessary. The steps
     *     run in reverse order.
     */
    void begin(FaultContext context, List<PeerUnderTest> victims, Consumer<Runnable> repairs);

    /** Every write and sync blocks. */
    record HungDisk() implements Impairment {
        @Override
        public Set<Need> needs() {
            return Set.of(Need.DISKS);
        }

        @Override
        public Set<String> findings() {
            return Set.of("disk_stalled");
        }

        @Override
        public void begin(FaultContext context, List<PeerUnderTest> victims, Consumer<Runnable> repairs) {
            for (PeerUnderTest victim : victims) {
                LossyDisk disk = victim.disk().orElseThrow();
                repairs.accept(disk::thaw);
                disk.freeze();
            }
        }
    }

    /** Every write and sync blocks, and the peer's log file is on the same disk. */
    record HungLog() implements Impairment {
        @Override
        public Set<Need> needs() {
            return Set.of(Need.DISKS, Need.STRACE);
        }

        @Override
        public Set<String> findings() {
            return Set.of("disk_stalled");
        }

        @Override
        public void begin(FaultContext context, List<PeerUnderTest> victims, Consumer<Runnable> repairs) {
            victims.forEach(victim -> repairs.accept(DelayedCalls.blockWrites(victim, victim.log())::close));
            new HungDisk().begin(context, victims, repairs);
        }
    }

    /** Every sync takes longer by the given delay. */
    record SlowDisk(Duration delay) implements Impairment {
        @Override
        public Set<Need> needs() {
            return Set.of(Need.STRACE);
        }

        @Override
        public Set<String> findings() {
            return Set.of("disk_slow");
        }

        @Override
        public void begin(FaultContext context, List<PeerUnderTest> victims, Consumer<Runnable> repairs) {
            victims.forEach(victim -> repairs.accept(DelayedCalls.slowSyncs(victim, delay)::close));
        }
    }

    /** Another program has used up all free space. */
    record FullDisk() implements Impairment {
        @Override
        public Set<Need> needs() {
            return Set.of(Need.DISKS);
        }

        @Override
        public Set<String> findings() {
            return Set.of("disk_low");
        }

        @Override
        public void begin(FaultContext context, List<PeerUnderTest> victims, Consumer<Runnable> repairs) {
            for (PeerUnderTest victim : victims) {
                context.allowExit(victim);
                LossyDisk disk = victim.disk().orElseThrow();
                repairs.accept(disk::empty);
                disk.fill();
            }
        }
    }

    /** The thread that applies entries blocks, while the Raft log is still written and synced. */
    record StuckApply() implements Impairment {
        @Override
        public Set<Need> needs() {
            return Set.of(Need.STRACE);
        }

        @Override
        public Set<String> findings() {
            return Set.of("apply_stalled");
        }

        @Override
        public void begin(FaultContext context, List<PeerUnderTest> victims, Consumer<Runnable> repairs) {
            for (PeerUnderTest victim : victims) {
                repairs.accept(DelayedCalls.blockWrites(victim, new RaftLogDirectory(victim).commitIndex())::close);
            }
        }
    }

    /**
     * The link to the other peers has less bandwidth than the cluster's write rate. Client traffic is not limited. The
     * leader must retain the entries that the victim lacks, or this impairment turns into an {@link EndlessTransfer}.
     */
    record ThinLink(int kilobitsPerSecond) implements Impairment {
        @Override
        public Set<Need> needs() {
            return Set.of(Need.LONG_RAFT_LOG);
        }

        @Override
        public Set<Network.Capability> capabilities() {
            return Set.of(Network.Capability.SLOW);
        }

        @Override
        public Set<String> findings() {
            return Set.of("network");
        }

        @Override
        public void begin(FaultContext context, List<PeerUnderTest> victims, Consumer<Runnable> repairs) {
            repairs.accept(context.network()::heal);
            victims.forEach(victim -> context.network().throttlePeerTraffic(victim.number(), kilobitsPerSecond));
        }
    }

    /**
     * The link to the other peers silently drops large packets, as with a wrong MTU. Heartbeats get through, but most
     * entries do not. As with a {@link ThinLink}, the leader must retain the entries that the victim lacks.
     */
    record SmallFrames(int bytesMax) implements Impairment {
        @Override
        public Set<Need> needs() {
            return Set.of(Need.LONG_RAFT_LOG);
        }

        @Override
        public Set<Network.Capability> capabilities() {
            return Set.of(Network.Capability.FILTER);
        }

        @Override
        public Set<String> findings() {
            return Set.of("network");
        }

        @Override
        public void begin(FaultContext context, List<PeerUnderTest> victims, Consumer<Runnable> repairs) {
            repairs.accept(context.network()::heal);
            victims.forEach(victim -> context.network().dropLargePackets(victim.number(), bytesMax));
        }
    }
}
