package io.cairn.chaos.fault;

import io.cairn.chaos.cluster.LatencyProxy;
import io.cairn.chaos.cluster.PeerUnderTest;
import io.cairn.testkit.Await;
import io.cairn.testkit.Network;
import io.cairn.testkit.NetworkNamespaces;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/** A fault of the network between peers. */
sealed interface NetworkFault extends Fault {

    /** A partition that silently drops packets between peers; clients still reach every peer. */
    record Cut(Target target, Shape shape, Duration length) implements NetworkFault {
        /** The shape of the partition, from the victim's point of view. */
        enum Shape {
            /** Can neither send nor receive. */
            ALONE,
            /** Can send, but not receive. */
            DEAF,
            /** Can receive, but not send. */
            MUTE,
            /** Cannot send to one other peer; all other links work. */
            UNHEARD_BY_ONE,
            /** The other peers are partitioned from each other. */
            BRIDGE,
            /** Five peers form a ring and reach only their two neighbours, so each sees a different majority. */
            RING
        }

        private static final int PEERS_OF_A_RING = 5;

        @Override
        public Set<Network.Capability> needs() {
            return Set.of(Network.Capability.FILTER);
        }

        @Override
        public int peers() {
            return shape == Shape.RING ? PEERS_OF_A_RING : PEERS;
        }

        @Override
        public void strike(FaultContext arena) {
            PeerUnderTest victim = arena.peer(target);
            arena.say(shape + " " + victim.name());
            List<PeerUnderTest> others = arena.cluster().others(victim);
            if (shape == Shape.BRIDGE) {
                PeerUnderTest one = others.get(0);
                others.stream().skip(1).forEach(other -> cut(arena, one, other));
            } else if (shape == Shape.RING) {
                ring(arena);
            } else if (shape == Shape.UNHEARD_BY_ONE) {
                arena.network().silence(victim.number(), arena.oneOf(others).number());
            } else {
                others.forEach(other -> cut(arena, victim, other));
            }
            Await.pause(length);
            arena.network().heal();
        }

        private void ring(FaultContext arena) {
            List<PeerUnderTest> circle = new ArrayList<>(arena.cluster().peers());
            Collections.shuffle(circle, arena.random());
            arena.say(circle.stream().map(PeerUnderTest::name).toList() + " in a circle");
            for (int i = 0; i < circle.size(); i++) {
                for (int j = i + 2; j < circle.size(); j++) {
                    if (i > 0 || j < circle.size() - 1) {
                        cut(arena, circle.get(i), circle.get(j));
                    }
                }
            }
        }

        private void cut(FaultContext arena, PeerUnderTest one, PeerUnderTest other) {
            NetworkNamespaces network = arena.network();
            if (shape != Shape.MUTE) {
                network.silence(other.number(), one.number());
            }
            if (shape != Shape.DEAF) {
                network.silence(one.number(), other.number());
            }
        }
    }

    /**
     * Adds variable latency between peers in both directions, which reorders messages across connections. Clients are
     * affected only indirectly.
     *
     * @param target the peers whose links to all others are delayed
     * @param jitter the maximum deviation from the delay, up or down
     */
    record Delay(Target target, Duration each, Duration jitter, Duration length) implements NetworkFault {
        @Override
        public Set<Network.Capability> needs() {
            return Set.of(Network.Capability.DELAY);
        }

        @Override
        public void strike(FaultContext arena) {
            List<PeerUnderTest> slow = arena.peers(target);
            arena.say("delays between " + slow.stream().map(PeerUnderTest::name).toList() + " and the others");
            try (LatencyProxy detour = new LatencyProxy(arena.network(), each, jitter)) {
                for (PeerUnderTest one : arena.cluster().peers()) {
                    for (PeerUnderTest other : arena.cluster().others(one)) {
                        if (slow.contains(one) || slow.contains(other)) {
                            detour.lead(one.number(), other.number());
                        }
                    }
                }
                Await.pause(length);
                arena.network().heal();
            }
            arena.say("no delays any more");
        }
    }

    /** Packets between peers get lost. */
    record Loss(int percent, Duration length) implements NetworkFault {
        @Override
        public Set<Network.Capability> needs() {
            return Set.of(Network.Capability.FILTER);
        }

        @Override
        public void strike(FaultContext arena) {
            arena.say(percent + " % of the packets between peers get lost");
            for (PeerUnderTest peer : arena.cluster().peers()) {
                arena.network().lose(peer.number(), percent);
            }
            Await.pause(length);
            arena.network().heal();
        }
    }

    /** Resets all existing and new connections between two peers, repeatedly and for varying pairs. */
    record Resets(int storms, Duration each) implements NetworkFault {
        @Override
        public Set<Network.Capability> needs() {
            return Set.of(Network.Capability.FILTER);
        }

        @Override
        public void strike(FaultContext arena) {
            for (int i = 0; i < storms; i++) {
                PeerUnderTest one = arena.peer(Target.ANY);
                List<PeerUnderTest> others = arena.cluster().others(one);
                PeerUnderTest other = arena.oneOf(others);
                arena.say("resets between " + one.name() + " and " + other.name());
                arena.network().reset(one.number(), other.number());
                arena.network().reset(other.number(), one.number());
                Await.pause(each);
                arena.network().heal();
                Await.pause(each);
            }
        }
    }

    /** Throttles one peer's outgoing traffic, which queues for hundreds of milliseconds under load. */
    record SlowLine(Target target, int kilobitsPerSecond, Duration length) implements NetworkFault {
        @Override
        public Set<Network.Capability> needs() {
            return Set.of(Network.Capability.SLOW);
        }

        @Override
        public void strike(FaultContext arena) {
            PeerUnderTest victim = arena.peer(target);
            arena.say(victim.name() + " sends " + kilobitsPerSecond + " kbit/s");
            arena.network().slow(victim.number(), kilobitsPerSecond);
            Await.pause(length);
            arena.network().heal();
        }
    }

    /** Disconnects one peer from both the other peers and its clients. */
    record Unplug(Target target, Duration length) implements NetworkFault {
        @Override
        public Set<Network.Capability> needs() {
            return Set.of(Network.Capability.UNPLUG);
        }

        @Override
        public void strike(FaultContext arena) {
            PeerUnderTest victim = arena.peer(target);
            arena.say("unplugged " + victim.name());
            arena.network().unplug(victim.number());
            Await.pause(length);
            arena.network().heal();
        }
    }
}
