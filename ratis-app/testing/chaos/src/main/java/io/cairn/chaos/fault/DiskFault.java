package io.cairn.chaos.fault;

import io.cairn.chaos.cluster.ClusterUnderTest;
import io.cairn.chaos.cluster.PeerUnderTest;
import io.cairn.chaos.fault.Fault.Target;
import io.cairn.testkit.Await;
import io.cairn.testkit.LossyDisk;
import java.time.Duration;
import java.util.List;

/** A disk fault. Each peer has a dedicated disk in such a run. */
sealed interface DiskFault extends Fault {
    @Override
    default boolean isSupported() {
        return LossyDisk.isSupported();
    }

    @Override
    default void prepare(FaultContext context) {
        context.giveDisks();
    }

    @Override
    default boolean canInject(ClusterUnderTest running) {
        return running.hasDisks();
    }

    /** One peer's disk rejects all writes. The peer must exit on its own, and is restarted on a working disk. */
    record DiskFails(Target target, How how) implements DiskFault {
        /** The error that the peer gets on a write or fsync. */
        enum How {
            /** Every operation fails with an I/O error, and unsynced data is lost. */
            ERROR,
            /** The file system becomes read-only, as ext4 does when it detects corruption. */
            READ_ONLY
        }

        private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(60);

        @Override
        public void inject(FaultContext context) {
            PeerUnderTest victim = context.peer(target);
            context.allowExit(victim);
            LossyDisk disk = victim.disk().orElseThrow();
            if (how == How.ERROR) {
                disk.cut();
            } else {
                disk.turnReadOnly();
            }
            context.log("the disk of " + victim.name() + " fails: " + how);
            if (!victim.exited(EXIT_TIMEOUT)) {
                throw new IllegalStateException(victim.name() + " is still running although its disk rejects writes");
            }
            context.log(victim.name() + " exited; exit codes so far: " + victim.exits());
            disk.powerOn();
            victim.start();
        }
    }

    /** The disk of one peer fills up, and after a while has free space again. */
    record DiskFull(Target target, Duration length) implements DiskFault {
        @Override
        public boolean mayLoseData() {
            return true;
        }

        @Override
        public void inject(FaultContext context) {
            PeerUnderTest victim = context.peer(target);
            context.allowExit(victim);
            LossyDisk disk = victim.disk().orElseThrow();
            disk.fill();
            context.log("the disk of " + victim.name() + " is full");
            Await.pause(length);
            disk.empty();
            context.log("the disk of " + victim.name() + " has free space again");
        }
    }

    /** One peer's writes and fsyncs stall, either once for a long time or repeatedly. No data is lost. */
    record DiskStalls(Target target, int times, Duration each) implements DiskFault {
        /** The gap between stalls, which lets some writes through. */
        private static final Duration BETWEEN = Duration.ofMillis(50);

        @Override
        public void inject(FaultContext context) {
            PeerUnderTest victim = context.peer(target);
            LossyDisk disk = victim.disk().orElseThrow();
            context.log("the disk of " + victim.name() + " stalls");
            for (int i = 0; i < times; i++) {
                disk.freeze();
                try {
                    Await.pause(each);
                } finally {
                    disk.thaw();
                }
                Await.pause(BETWEEN);
            }
        }
    }

    /** Machines lose power simultaneously, and with it all unsynced data. Power returns after a while. */
    record PowerLoss(Target target, Duration down) implements DiskFault {
        @Override
        public void inject(FaultContext context) {
            List<PeerUnderTest> victims = context.peers(target);
            context.log(
                    "power loss of " + victims.stream().map(PeerUnderTest::name).toList());
            inject(victims);
            Await.pause(down);
            victims.forEach(PeerUnderTest::start);
        }

        /** Cuts and restores power, leaving the peers stopped. */
        static void inject(List<PeerUnderTest> victims) {
            List<LossyDisk> disks =
                    victims.stream().flatMap(peer -> peer.disk().stream()).toList();
            LossyDisk.cut(disks, victims);
            victims.parallelStream().forEach(PeerUnderTest::kill);
            disks.parallelStream().forEach(LossyDisk::powerOn);
        }
    }
}
