package io.cairn.consensus.simulation;

import io.cairn.common.concurrent.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiPredicate;

/** Manages the peers of a run and injects faults into them. */
final class Cluster {
    private static final int DOWN_MICROS_MAX = 1_500_000;
    private static final int FIRST_ENTRY_MICROS = 3000;

    private final World world;
    private final Network network;
    private final Checker checker;
    private final Map<Integer, Disk> disks = new TreeMap<>();

    Cluster(World world, Network network, Checker checker) {
        this.world = world;
        this.network = network;
        this.checker = checker;
        for (int id = 1; id <= world.scenario.peers(); id++) {
            disks.put(id, new Disk());
            start(id);
        }
    }

    void start(int id) {
        new SimulatedPeer(id, world, network, checker, disks.get(id), () -> elected(id)).start();
    }

    List<SimulatedPeer> running() {
        return disks.keySet().stream()
                .map(network::peer)
                .filter(Objects::nonNull)
                .toList();
    }

    /** Injects faults until the scheduler is closed. */
    void injectFaults(Scheduler scheduler) {
        scheduler.schedule(world.upTo(world.scenario.faultMicros()), () -> {
            switch (world.random.nextInt(10)) {
                case 0, 1, 2 -> crash(target());
                case 3 -> running().stream().filter(peer -> world.chance(0.6)).forEach(peer -> crash(peer.id));
                case 4, 5, 6 -> split(List.of(target()));
                case 7 -> split(List.of(target(), world.anyPeer()));
                case 8 -> cutSomeDirections();
                default -> heal();
            }
            injectFaults(scheduler);
        });
    }

    /** Fails some leaders before their first entry is committed. Randomly timed faults would rarely hit that window. */
    private void elected(int id) {
        if (world.fault(0.2)) {
            world.scheduler.schedule(world.chance(0.5) ? Duration.ZERO : world.upTo(FIRST_ENTRY_MICROS), () -> {
                if (world.fault(0.5)) {
                    split(List.of(id));
                } else if (world.fault(0.5)) {
                    crash(id);
                }
            });
        }
    }

    /** Picks the target of a fault. Prefers leaders, since most bugs need a leader change. */
    private int target() {
        int any = world.anyPeer();
        return world.chance(0.5)
                ? any
                : running().stream()
                        .filter(peer -> peer.raft.leads())
                        .mapToInt(peer -> peer.id)
                        .findFirst()
                        .orElse(any);
    }

    private void crash(int id) {
        if (network.peer(id) != null) {
            network.peer(id).crash();
            world.scheduler.schedule(world.upTo(world.chance(0.3) ? DOWN_MICROS_MAX / 100 : DOWN_MICROS_MAX), () -> {
                world.record(Event.RESTART, id, () -> "from " + disks.get(id).snapshot);
                start(id);
            });
        }
    }

    private void split(List<Integer> minority) {
        partition((from, to) -> minority.contains(from) != minority.contains(to));
    }

    private void cutSomeDirections() {
        partition((from, to) -> from.intValue() != to && world.chance(0.3));
    }

    /** Replaces the previous partition. */
    private void partition(BiPredicate<Integer, Integer> isCut) {
        network.heal();
        List<String> cuts = new ArrayList<>();
        for (int from : disks.keySet()) {
            for (int to : disks.keySet()) {
                if (isCut.test(from, to)) {
                    network.cut(from, to);
                    cuts.add("p" + from + ">p" + to);
                }
            }
        }
        world.record(Event.PARTITION, 0, () -> String.join(" ", cuts));
    }

    void heal() {
        world.record(Event.HEAL, 0, () -> "");
        network.heal();
    }
}
