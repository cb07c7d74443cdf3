package io.cairn.consensus.time;

import io.cairn.common.GoDuration;
import io.cairn.common.Majority;
import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.Scheduler;
import io.cairn.consensus.peer.PeerCalls;
import io.cairn.consensus.peer.PeerService;
import io.cairn.protocol.ClockRequest;
import io.cairn.protocol.ClockResponse;
import io.cairn.protocol.PeerRequest;
import io.cairn.protocol.PeerResponse;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cluster's time, which is the latest time that a majority of the voters' clocks have reached. With three voters,
 * that is the median. A minority of wrong clocks cannot move it ahead. Every peer samples all clocks, so that it knows
 * the time when it becomes the leader. Between samples, and for a voter that has stopped responding, the time advances
 * with this peer's monotonic clock. Thread-safe.
 */
public final class ClusterClock implements PeerService.Call {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterClock.class);

    /**
     * The interval at which the clocks are sampled. It bounds how long a corrected clock goes unnoticed. An idle peer
     * may sample less often.
     */
    static final Duration SAMPLE_INTERVAL = Duration.ofSeconds(2);

    /** The timeout of a clock request. A sample is behind by up to the time that its response took. */
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    /**
     * The longest forward clock jump that a peer accepts without a confirmation if it is the only voter. A jump of up to
     * this length may mean that the host was suspended or shut down.
     */
    static final Duration SOLE_JUMP_MAX = Duration.ofDays(30);

    /** The same for a jump while the peer runs, beyond the time that the host was suspended. It allows for the correction of a drift. */
    static final Duration SOLE_STEP_MAX = Duration.ofMinutes(5);

    /** A reading of a wall clock, and the time on this peer's monotonic clock at which it was taken. */
    private record Sample(long millis, long nanos) {
        long millisAt(long nowNanos) {
            return millis + TimeUnit.NANOSECONDS.toMillis(nowNanos - nanos);
        }
    }

    private final long ownId;
    private final Supplier<Configuration> members;
    private final LongSupplier storedMillis;
    private final BooleanSupplier hasUnapplied;
    private final PeerCalls calls;
    private final Clock clock;
    private final Scheduler scheduler;

    private final Map<Long, Sample> samples = new HashMap<>();
    private final Set<Long> asked = ConcurrentHashMap.newKeySet();

    /** The cluster's time. Null until a majority has been sampled. */
    private volatile @Nullable Sample agreed;

    private volatile boolean ignoresJump;

    /** The latest time of the host's boot that an accepted reading of the only voter implies. Only a step of its clock moves that time. */
    private OptionalLong bootMillis = OptionalLong.empty();

    /**
     * @param storedMillis the latest time that the store has seen, or 0 if it has seen none
     * @param hasUnapplied whether the Raft log has entries that the store has not applied yet
     */
    public ClusterClock(
            long ownId,
            Supplier<Configuration> members,
            LongSupplier storedMillis,
            BooleanSupplier hasUnapplied,
            PeerCalls calls,
            Clock clock,
            Scheduler scheduler) {
        this.ownId = ownId;
        this.members = members;
        this.storedMillis = storedMillis;
        this.hasUnapplied = hasUnapplied;
        this.calls = calls;
        this.clock = clock;
        this.scheduler = scheduler;
    }

    /** Starts sampling the clocks. Call once this peer knows the members of its cluster. */
    public void start() {
        sampleAll();
        scheduler.every(SAMPLE_INTERVAL, this::sampleAll);
    }

    /**
     * Returns the time that a majority of the clocks have reached, in milliseconds since the epoch. It may go back when
     * a clock is corrected, but the time that the store applies never does. Empty until a majority has been sampled,
     * or a sole voter has found the time in its data, so callers should retry soon.
     */
    public OptionalLong millis() {
        if (ignoresJump) {
            // At startup, the stored time catches up while the Raft log is replayed.
            record(ownId, clock.currentTimeMillis());
        }
        Sample now = agreed;
        if (now == null) {
            sampleAll();
            now = agreed;
        }
        return now == null ? OptionalLong.empty() : OptionalLong.of(now.millisAt(clock.nanoTime()));
    }

    /** Returns whether the cluster's time is held back, because the clock of the only voter is implausibly far ahead. */
    public boolean ignoresJump() {
        return ignoresJump;
    }

    /** Adopts the time of this peer's clock, if a jump of that clock is being ignored. */
    public synchronized void confirmJump() {
        if (ignoresJump) {
            agreed = new Sample(clock.currentTimeMillis(), clock.nanoTime());
            ignoresJump = false;
            bootMillis = OptionalLong.empty();
        }
    }

    private void sampleAll() {
        for (Participant member : members.get().current()) {
            if (member.id() == ownId) {
                record(ownId, clock.currentTimeMillis());
            } else if (asked.add(member.id())) {
                sample(member.id());
            }
        }
    }

    private void sample(long member) {
        PeerRequest.Builder request = PeerRequest.newBuilder().setClock(ClockRequest.getDefaultInstance());
        calls.quickCall(member, request, TIMEOUT)
                .thenAccept(response -> record(member, response.getClock().getMillis()))
                .whenComplete((done, failure) -> asked.remove(member));
    }

    private synchronized void record(long member, long millis) {
        Configuration configuration = members.get();
        samples.put(member, new Sample(millis, clock.nanoTime()));
        samples.keySet().removeIf(id -> !configuration.includes(id));
        List<Long> voters = configuration.current().stream()
                .filter(Participant::voter)
                .map(Participant::id)
                .toList();
        boolean isSole = voters.equals(List.of(ownId));
        if (isSole && awaitsStoredTime()) {
            return;
        }
        Sample next = reachedByMajority(voters);
        Sample known = lastKnown();
        OptionalLong boot = isSole && next != null ? impliedBoot(next) : OptionalLong.empty();
        boolean steps = boot.isPresent()
                && bootMillis.isPresent()
                && boot.getAsLong() - bootMillis.getAsLong() > SOLE_STEP_MAX.toMillis();
        long aheadMillis = next != null && known != null && isSole ? next.millis() - known.millisAt(next.nanos()) : 0;
        boolean jumps = aheadMillis > (steps ? SOLE_STEP_MAX : SOLE_JUMP_MAX).toMillis();
        if (jumps && !ignoresJump) {
            LOG.warn(
                    "this machine's clock has jumped {} ahead of the cluster's time, and is ignored. Correct the clock. If it is"
                            + " right, see `cairn backup overdue`",
                    GoDuration.format(Duration.ofSeconds(aheadMillis / 1000)));
        }
        // A clock that was set back, or is behind the stored time, is wrong. Its correction is therefore no jump.
        if (boot.isEmpty()
                || (!jumps
                        && aheadMillis > -SOLE_STEP_MAX.toMillis()
                        && boot.getAsLong() > bootMillis.orElse(Long.MIN_VALUE))) {
            bootMillis = boot;
        }
        ignoresJump = jumps;
        agreed = jumps ? known : next;
    }

    private OptionalLong impliedBoot(Sample own) {
        return clock.uptimeMillis().stream()
                .map(uptime -> own.millisAt(clock.nanoTime()) - uptime)
                .findAny();
    }

    /**
     * Returns whether the only time to compare the clock with may still be in the Raft log, as after a crash before the
     * store's first flush. The entries are checked first, so that none can be applied unnoticed between the two checks.
     */
    private boolean awaitsStoredTime() {
        return agreed == null && hasUnapplied.getAsBoolean() && storedMillis.getAsLong() == 0;
    }

    /** Returns the later of the time that this process has counted and the stored time, or null if there is neither. */
    private @Nullable Sample lastKnown() {
        Sample stored = new Sample(storedMillis.getAsLong(), clock.nanoTime());
        Sample counted = agreed;
        return stored.millis() > (counted == null ? 0 : counted.millisAt(stored.nanos())) ? stored : counted;
    }

    private @Nullable Sample reachedByMajority(List<Long> voters) {
        long now = clock.nanoTime();
        return voters.stream()
                .filter(samples::containsKey)
                .map(samples::get)
                .sorted(Comparator.comparingLong((Sample one) -> one.millisAt(now))
                        .reversed())
                .skip(Majority.of(voters.size()) - 1L)
                .findFirst()
                .orElse(null);
    }

    @Override
    public CompletableFuture<PeerResponse.Builder> handle(PeerRequest request) {
        return CompletableFuture.completedFuture(
                PeerResponse.newBuilder().setClock(ClockResponse.newBuilder().setMillis(clock.currentTimeMillis())));
    }
}
