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
    default boolean possibleHere() {
        return LossyDisk.isSupported();
    }

    @Override
    default void prepare(FaultContext arena) {
        arena.giveDisks();
    }

    @Override
    default boolean canStrike(ClusterUnderTest running) {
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

        private static final Duration STOPS_TIMEOUT = Duration.ofSeconds(60);

        @Override
        public void strike(FaultContext arena) {
            PeerUnderTest victim = arena.peer(target);
            arena.excuse(victim);
            LossyDisk disk = victim.disk().orElseThrow();
            if (how == How.ERROR) {
                LossyDisk.cut(List.of(disk));
            } else {
                disk.turnReadOnly();
            }
            arena.say("the disk of " + victim.name() + " fails: " + how);
            if (!victim.exited(STOPS_TIMEOUT)) {
                throw new IllegalStateException(victim.name() + " goes on although its disk takes nothing any more");
            }
            arena.say(victim.name() + " ended, exits so far " + victim.exits());
            disk.powerOn();
            victim.start();
        }
    }

    /** The disk of one peer fills up, and after a while has room again. */
    record DiskFull(Target target, Duration length) implements DiskFault {
        @Override
        public boolean costsData() {
            return true;
        }

        @Override
        public void strike(FaultContext arena) {
            PeerUnderTest victim = arena.peer(target);
            arena.excuse(victim);
            LossyDisk disk = victim.disk().orElseThrow();
            disk.fill();
            arena.say("the disk of " + victim.name() + " is full");
            Await.pause(length);
            disk.empty();
            arena.say("the disk of " + victim.name() + " has room again");
        }
    }

    /** One peer's writes and fsyncs stall, either once for a long time or repeatedly. No data is lost. */
    record DiskStalls(Target target, int times, Duration each) implements DiskFault {
        /** The gap between stalls, which lets some writes through. */
        private static final Duration BETWEEN = Duration.ofMillis(50);

        @Override
        public void strike(FaultContext arena) {
            PeerUnderTest victim = arena.peer(target);
            LossyDisk disk = victim.disk().orElseThrow();
            arena.say("the disk of " + victim.name() + " stalls");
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
        public void strike(FaultContext arena) {
            List<PeerUnderTest> victims = arena.peers(target);
            arena.say(
                    "power loss of " + victims.stream().map(PeerUnderTest::name).toList());
            strike(victims);
            Await.pause(down);
            victims.forEach(PeerUnderTest::start);
        }

        /** Cuts and restores power, leaving the peers stopped. */
        static void strike(List<PeerUnderTest> victims) {
            List<LossyDisk> disks =
                    victims.stream().flatMap(peer -> peer.disk().stream()).toList();
            LossyDisk.cut(disks);
            victims.parallelStream().forEach(PeerUnderTest::kill);
            disks.parallelStream().forEach(LossyDisk::powerOn);
        }
    }
}
