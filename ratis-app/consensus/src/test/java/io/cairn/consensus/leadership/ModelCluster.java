package io.cairn.consensus.leadership;

import io.cairn.common.concurrent.Scheduler;
import io.cairn.common.concurrent.SimulatedTime;
import io.cairn.consensus.peer.PeerCalls;
import io.cairn.consensus.peer.PeerNetwork;
import io.cairn.consensus.peer.PeerService;
import io.cairn.consensus.raft.ScriptedRaft;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * Runs real watchdogs on simulated peers with configurable disk, apply and network latencies. Peer 1 is the leader and
 * has one entry in flight. It remains the leader, so a test sees every attempt to transfer leadership.
 */
final class ModelCluster {
    static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);
    static final Duration FOREVER = Duration.ofDays(1);

    /** Shared, because filling in a stack trace for each call would take most of a test's time. */
    @SuppressWarnings("StaticAssignmentOfThrowable")
    private static final IOException TIMED_OUT = new IOException("timed out");

    final SimulatedTime time = new SimulatedTime();
    final Peer leader;

    private final Scheduler events = time.newScheduler();
    private final Map<Long, Peer> peers = new HashMap<>();
    private final Configuration members;

    /** The time at which each directed link finishes sending its queued messages. */
    private final Map<List<Long>, Long> linkFreeNanos = new HashMap<>();

    private int entryBytes;
    private Duration pause = Duration.ZERO;

    final class Peer implements LocalProgress {
        final long id;
        final ScriptedRaft raft = new ScriptedRaft();
        final PeerService service;
        Duration sync = Duration.ofMillis(2);
        Duration apply = Duration.ofMillis(1);
        Duration delay = Duration.ofMillis(1);

        /** How long a call waits before this peer handles it, as during a garbage collection. */
        Duration paused = Duration.ZERO;

        long bytesPerSecond = 100_000_000;
        int frameBytesMax = Integer.MAX_VALUE;
        boolean acceptsCalls = true;
        boolean cutOff;
        long proposalBytes;
        long receivedBytes;
        long last;
        private long flushed;
        private long applied;
        private boolean syncing;
        private boolean applying;

        Peer(long id) {
            this.id = id;
            this.service = new PeerService(id, () -> 0);
            raft.configuration = members;
            raft.term = 1;
            raft.leader = 1;
            raft.leads = id == 1;
            members.memberIds().forEach(member -> raft.silentMillis.put(member, 0L));
        }

        void startWatchdog() {
            PeerCalls calls = new PeerCalls(this::call, id, () -> 0, Long::toString);
            PeerNetwork network = new PeerNetwork(id, () -> members, calls, service);
            new LeaderWatchdog(raft, this, network, ELECTION_TIMEOUT, time, time.newScheduler()).start();
        }

        private CompletableFuture<byte[]> call(String address, byte[] request, Duration timeout, boolean quick) {
            Peer callee = peer(Long.parseLong(address));
            CompletableFuture<byte[]> response = new CompletableFuture<>();
            events.schedule(timeout, () -> response.completeExceptionally(TIMED_OUT));
            if (callee.acceptsCalls) {
                Runnable handle = () -> callee.service
                        .handle(request)
                        .thenAccept(bytes -> events.schedule(callee.delay, () -> response.complete(bytes)));
                send(callee, request.length, () -> events.schedule(callee.paused, handle));
            }
            return response;
        }

        /** Small messages do not wait behind large ones, since they have connections of their own. */
        void send(Peer to, int bytes, Runnable arrived) {
            if (bytes > Math.min(frameBytesMax, to.frameBytesMax)) {
                return;
            }
            to.receivedBytes += bytes;
            long now = time.nanoTime();
            long nanos = bytes * 1_000_000_000L / Math.min(bytesPerSecond, to.bytesPerSecond);
            if (bytes > 100) {
                nanos += Math.max(0, linkFreeNanos.getOrDefault(List.of(id, to.id), now) - now);
                linkFreeNanos.put(List.of(id, to.id), now + nanos);
            }
            events.schedule(delay.plusNanos(nanos), arrived);
        }

        void receive(long index) {
            last = Math.max(last, index);
            work();
        }

        void work() {
            if (!syncing && flushed < last) {
                long upTo = last;
                syncing = true;
                events.schedule(sync, () -> {
                    syncing = false;
                    flushed = upTo;
                    commit();
                });
            }
            if (!applying && applied < Math.min(raft.commit, flushed)) {
                applying = true;
                events.schedule(apply, () -> {
                    applying = false;
                    applied++;
                    work();
                    if (this == leader) {
                        events.schedule(pause, ModelCluster.this::append);
                    }
                });
            }
        }

        @Override
        public long lastIndex() {
            return last;
        }

        @Override
        public long flushIndex() {
            return flushed;
        }

        @Override
        public long appliedIndex() {
            return applied;
        }

        @Override
        public long entryBytes() {
            return applied < last ? entryBytes : 0;
        }

        @Override
        public long proposalBytes() {
            return proposalBytes;
        }

        @Override
        public boolean isCutOff() {
            return cutOff;
        }
    }

    ModelCluster(int voters) {
        members = new Configuration(
                LongStream.rangeClosed(1, voters)
                        .mapToObj(id -> new Participant(id, "n" + id, true))
                        .toList(),
                List.of());
        members.memberIds().forEach(id -> peers.put(id, new Peer(id)));
        leader = peer(1);
    }

    Peer peer(long id) {
        return peers.get(id);
    }

    List<Peer> all() {
        return List.copyOf(peers.values());
    }

    /** Writes entries of this size indefinitely, with a pause after each. */
    void write(int bytes, Duration between) {
        entryBytes = bytes;
        pause = between;
        append();
    }

    private void append() {
        long index = leader.last + 1;
        leader.receive(index);
        all().stream()
                .filter(peer -> peer != leader)
                .forEach(peer -> leader.send(peer, entryBytes, () -> peer.receive(index)));
    }

    /** As in Ratis, nothing is committed before it is on the leader's disk. */
    private void commit() {
        Set<Long> synced = all().stream()
                .filter(peer -> peer.flushed == leader.last)
                .map(peer -> peer.id)
                .collect(Collectors.toSet());
        boolean committed = synced.contains(leader.id) && members.isMajority(synced);
        for (Peer peer : all()) {
            peer.raft.commit = Math.min(peer.flushed, committed ? leader.last : leader.raft.commit);
            peer.work();
        }
    }
}
