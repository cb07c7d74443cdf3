package io.cairn.log.disk;

import io.cairn.log.DiskHeadroom;
import io.cairn.log.DiskSpace;
import io.cairn.log.DiskSpace.Level;
import io.cairn.log.peer.PeerCalls;
import io.cairn.log.peer.PeerCalls.PeerRefusal;
import io.cairn.log.peer.PeerService;
import io.cairn.log.proto.DiskRequest;
import io.cairn.log.proto.DiskResponse;
import io.cairn.log.proto.PeerRequest;
import io.cairn.log.proto.PeerResponse;
import io.cairn.log.proto.Refusal;
import io.cairn.log.raft.MemberChanges;
import io.cairn.statemachine.Configuration;
import io.cairn.statemachine.Configuration.Participant;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a peer with a nearly full disk from stalling the cluster. Such a peer transfers leadership, and stops accepting
 * entries when space drops further. It is needed only if no majority has room without such peers: it then participates
 * as long as it can, and the cluster rejects writes that grow the store. The leader decides this from the periodic
 * reports of peers that are low on space. Nothing is sent while no disk is nearly full.
 */
public final class DiskPressure implements DiskHeadroom, PeerService.Call {
    private static final Logger LOG = LoggerFactory.getLogger(DiskPressure.class);

    private static final Duration TELL_INTERVAL = Duration.ofSeconds(1);

    /** Tolerates two lost reports. A new leader waits this long before deciding, so that all reports have arrived. */
    private static final Duration HEARD_TIMEOUT = TELL_INTERVAL.multipliedBy(3);

    private static final Duration HAND_OVER_TIMEOUT = Duration.ofSeconds(3);

    /** Clients wait during a leadership transfer, so a failed one is not retried immediately. */
    private static final Duration HAND_OVER_INTERVAL = Duration.ofSeconds(10);

    private final long ownId;
    private final Supplier<DiskSpace> space;
    private final MemberChanges log;
    private final PeerCalls calls;
    private final long silenceMaxMillis;
    private final LongSupplier nanos;

    /** Each peer's latest report to this leader. */
    private final Map<Long, Told> told = new ConcurrentHashMap<>();

    private volatile boolean needed;

    /** The leader as known to this peer, and since when. */
    private volatile Leader leader;

    private boolean toldFull;
    private long nextTell;
    private long nextHandOver;

    private record Told(long atNanos, boolean full, boolean needed) {}

    private record Leader(long id, long sinceNanos) {}

    /**
     * @param space the result of the latest disk check
     * @param silenceMax a follower that is unresponsive for this long counts as not accepting entries
     */
    public DiskPressure(
            long ownId, Supplier<DiskSpace> space, MemberChanges log, PeerCalls calls, Duration silenceMax) {
        this(ownId, space, log, calls, silenceMax, System::nanoTime);
    }

    DiskPressure(
            long ownId,
            Supplier<DiskSpace> space,
            MemberChanges log,
            PeerCalls calls,
            Duration silenceMax,
            LongSupplier nanos) {
        this.ownId = ownId;
        this.space = space;
        this.log = log;
        this.calls = calls;
        this.silenceMaxMillis = silenceMax.toMillis();
        this.nanos = nanos;
        this.leader = new Leader(0, nanos.getAsLong());
        this.nextTell = leader.sinceNanos();
        this.nextHandOver = leader.sinceNanos();
    }

    @Override
    public boolean rejectsWrites() {
        return needed;
    }

    @Override
    public boolean hasFree(long bytes) {
        return space.get().freeBytes() >= bytes;
    }

    /** Whether this peer currently rejects entries. Thread-safe. */
    public boolean takesNoEntries() {
        return takesNoEntries(ownId);
    }

    /** Whether a peer currently rejects entries. Known for this peer, and for others while this peer is leader. */
    public boolean takesNoEntries(long peer) {
        if (peer == ownId) {
            // A peer that knows no leader may be needed to establish a new one.
            return space.get().level() == Level.FULL && !needed && leader.id() != ownId && leader.id() != 0;
        }
        Told last = lastOf(peer);
        return last != null && last.full() && !last.needed();
    }

    private @Nullable Told lastOf(long peer) {
        Told last = told.get(peer);
        return last != null && nanos.getAsLong() - last.atNanos() < HEARD_TIMEOUT.toNanos() ? last : null;
    }

    /** Call after each disk check. Single-threaded; never blocks. */
    public void poll() {
        long now = nanos.getAsLong();
        if (log.leader() != leader.id()) {
            leader = new Leader(log.leader(), now);
            nextTell = now;
        }
        Level level = space.get().level();
        if (level.compareTo(Level.REFUSING) < 0) {
            needed = false;
            return;
        }
        boolean full = level == Level.FULL;
        if (now - nextTell < 0 && full == toldFull) {
            return;
        }
        nextTell = now + TELL_INTERVAL.toNanos();
        toldFull = full;
        if (leader.id() == ownId) {
            lead(now);
        } else if (leader.id() != 0) {
            tell(leader.id(), full);
        }
    }

    private void tell(long to, boolean full) {
        PeerRequest.Builder request =
                PeerRequest.newBuilder().setDisk(DiskRequest.newBuilder().setFull(full));
        calls.call(to, request, TELL_INTERVAL).whenComplete((answer, failure) -> {
            if (failure == null) {
                // A stale response is corrected by the next one.
                needed = answer.getDisk().getNeeded() && space.get().level().compareTo(Level.REFUSING) >= 0;
            } else {
                LOG.debug("could not tell the leader that the disk is nearly full: {}", failure.toString());
            }
        });
    }

    @Override
    public CompletableFuture<PeerResponse.Builder> answer(PeerRequest request) {
        long sender = request.getSender();
        boolean full = request.getDisk().getFull();
        Told before = lastOf(sender);
        told.put(sender, new Told(nanos.getAsLong(), full, before != null && before.needed()));
        if (!hasHeardOfAll()) {
            throw new PeerRefusal(Refusal.Reason.NOT_READY, "does not lead, or not for long enough");
        }
        boolean now = !doWithout();
        told.put(sender, new Told(nanos.getAsLong(), full, now));
        return CompletableFuture.completedFuture(
                PeerResponse.newBuilder().setDisk(DiskResponse.newBuilder().setNeeded(now)));
    }

    private boolean hasHeardOfAll() {
        Leader current = leader;
        return current.id() == ownId && nanos.getAsLong() - current.sinceNanos() >= HEARD_TIMEOUT.toNanos();
    }

    private void lead(long now) {
        if (!hasHeardOfAll()) {
            return;
        }
        needed = !doWithout();
        if (!needed && now - nextHandOver >= 0) {
            nextHandOver = now + HAND_OVER_INTERVAL.toNanos();
            log.configuration().current().stream()
                    .filter(p -> p.voter() && p.id() != ownId && hasSpace(p.id()) && answers(p.id()))
                    .max(Comparator.comparingLong(p -> log.commitOf(p.id())))
                    .ifPresent(this::handOver);
        }
    }

    private void handOver(Participant successor) {
        String name = Long.toHexString(successor.id());
        LOG.warn("handing leadership to {}: the disk here is nearly full", name);
        log.transfer(successor.id(), HAND_OVER_TIMEOUT).whenComplete((done, failure) -> {
            if (failure != null) {
                LOG.warn("could not hand leadership to {}: {}", name, failure.toString());
            }
        });
    }

    /**
     * Whether a majority has room without the nearly full peers, and a majority accepts entries without the full ones.
     */
    private boolean doWithout() {
        Configuration configuration = log.configuration();
        return doWithout(configuration.current()) && (configuration.isStable() || doWithout(configuration.previous()));
    }

    private boolean doWithout(List<Participant> participants) {
        List<Long> voters = participants.stream()
                .filter(Participant::voter)
                .map(Participant::id)
                .toList();
        long roomy = voters.stream().filter(this::hasSpace).count();
        long taking = voters.stream().filter(v -> !isFull(v) && answers(v)).count();
        return 2 * Math.min(roomy, taking) > voters.size();
    }

    /** Whether a peer's disk is not nearly full, as far as is known here. Thread-safe. */
    public boolean hasSpace(long voter) {
        return voter == ownId ? space.get().level().compareTo(Level.REFUSING) < 0 : lastOf(voter) == null;
    }

    private boolean isFull(long voter) {
        Told last = lastOf(voter);
        return voter == ownId ? space.get().level() == Level.FULL : last != null && last.full();
    }

    private boolean answers(long voter) {
        return voter == ownId || log.silentMillis(voter) <= silenceMaxMillis;
    }
}
