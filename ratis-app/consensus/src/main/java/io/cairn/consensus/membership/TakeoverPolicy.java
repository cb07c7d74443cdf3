package io.cairn.consensus.membership;

import io.cairn.consensus.MemberControl.MemberChangeException;
import io.cairn.consensus.health.ClusterHealth;
import io.cairn.consensus.health.MemberHealth;
import io.cairn.consensus.raft.ReplicationState;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.model.SpareTable;
import io.cairn.store.model.SpareTable.Spare;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Decides when a spare replaces a voter. The progress of a takeover is in the replicated {@link SpareTable}, so a new
 * leader completes or abandons what its predecessor began. The downtimes are local, and each new leader counts them from
 * zero, so an outage of the majority never counts.
 *
 * <p>A decision depends only on the views that this policy has been given. Not thread-safe.
 */
public final class TakeoverPolicy {
    /**
     * How long a member must stay available before its earlier downtime is forgotten, unless a spare's delay is shorter.
     * A peer that crashes in a loop is available for a few seconds each time.
     */
    private static final Duration RECOVERED_AFTER = Duration.ofMinutes(1);

    /**
     * The downtime that a member is allowed after it has recovered from an outage of at least this length, unless a
     * spare's delay is shorter. That outage may have used up the delay, and one missed heartbeat must not replace it.
     */
    private static final Duration GRACE = Duration.ofSeconds(30);

    /** The pause between two actions. An attempt may append an entry, so it is not repeated on every tick. */
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(500);

    /**
     * @param downNanos how long the member has been down without interruption
     * @param unreachableNanos the total time for which the member was unreachable. Stalls do not add up in this way,
     *     because a member that stalls again and again is only slow
     * @param recentNanos the part of {@code unreachableNanos} since the member last recovered from a long outage
     * @param availableNanos how long the member has been available without interruption
     */
    private record Outage(long downNanos, long unreachableNanos, long recentNanos, long availableNanos) {
        static final Outage BEGUN = new Outage(0, 0, 0, 0);

        Outage after(long elapsedNanos, MemberHealth member) {
            long unreachable = member.replication() == ReplicationState.UNREACHABLE ? elapsedNanos : 0;
            boolean endsLongOutage = !member.isDown() && downNanos >= GRACE.toNanos();
            return new Outage(
                    member.isDown() ? downNanos + elapsedNanos : 0,
                    unreachableNanos + unreachable,
                    endsLongOutage ? 0 : recentNanos + unreachable,
                    member.isAvailable() ? availableNanos + elapsedNanos : 0);
        }

        boolean hasLasted(long delayNanos) {
            return downNanos >= delayNanos
                    || unreachableNanos >= delayNanos && recentNanos >= Math.min(GRACE.toNanos(), delayNanos);
        }
    }

    private final Map<Long, Outage> outages = new HashMap<>();
    private long term;
    private long decidedNanos;
    private long nextActionNanos;

    public Optional<Takeover> decide(ClusterHealth health) {
        countDowntime(health);
        if (!health.ready()
                || health.nanos() < nextActionNanos
                || !health.configuration().isStable()
                // Otherwise, the table may not show yet that a promotion has filled the vacancy.
                || !health.cluster().configuration().equals(health.configuration())) {
            return Optional.empty();
        }
        Optional<Takeover> action = choose(health);
        action.ifPresent(chosen -> nextActionNanos = health.nanos() + RETRY_INTERVAL.toNanos());
        return action;
    }

    private void countDowntime(ClusterHealth health) {
        if (health.leaderTerm() != term) {
            outages.clear();
        }
        long elapsed = health.leaderTerm() == term ? health.nanos() - decidedNanos : 0;
        term = health.leaderTerm();
        decidedNanos = health.nanos();
        SpareTable table = health.cluster().spareTable();
        long recovered = table.spares().stream()
                .mapToLong(TakeoverPolicy::delayNanos)
                .reduce(RECOVERED_AFTER.toNanos(), Math::min);
        outages.replaceAll((id, outage) -> outage.after(elapsed, health.member(id)));
        health.members()
                .forEach((id, member) -> outages.computeIfAbsent(id, same -> member.isDown() ? Outage.BEGUN : null));
        outages.entrySet()
                .removeIf(outage -> outage.getValue().availableNanos() >= recovered
                        || table.maintenance().contains(outage.getKey())
                        || !health.members().containsKey(outage.getKey()));
    }

    private Optional<Takeover> choose(ClusterHealth health) {
        SpareTable table = health.cluster().spareTable();
        Optional<Takeover> replacement = candidates(health)
                .filter(replace -> hasJoined(replace, health))
                .filter(replace -> new ChangePlanner(health, 0).plan(replace).refusal() == null)
                .<Takeover>map(replace -> replace)
                .findFirst();
        boolean begun = health.configuration().includes(table.vacancy());
        return replacement.isEmpty() && begun ? Optional.of(new Takeover.Abandon()) : replacement;
    }

    /** Returns why a takeover that is due has not happened; empty if none is due. Call after {@link #decide}. */
    public Optional<String> obstacle(ClusterHealth health) {
        if (!health.ready()) {
            return Optional.empty();
        }
        return candidates(health)
                .max(Comparator.comparing(replace -> hasJoined(replace, health)))
                .map(replace -> {
                    if (!hasJoined(replace, health)) {
                        return "the spare has never joined the cluster; start it";
                    }
                    MemberChangeException refusal =
                            new ChangePlanner(health, 0).plan(replace).refusal();
                    return refusal == null
                            ? "the change has not completed; the leader's log gives the reason"
                            : refusal.detail();
                });
    }

    private static boolean hasJoined(Takeover.Replace replace, ClusterHealth health) {
        return health.configuration().includes(replace.spare());
    }

    private Stream<Takeover.Replace> candidates(ClusterHealth health) {
        SpareTable table = health.cluster().spareTable();
        return table.spares().stream()
                .filter(spare -> !table.maintenance().contains(spare.id()))
                .flatMap(spare -> voters(health, spare).map(voter -> new Takeover.Replace(voter, spare.id())));
    }

    /** Returns the voters that this spare may replace. Any spare may take the place of a voter that has been removed. */
    private Stream<Long> voters(ClusterHealth health, Spare spare) {
        long vacancy = health.cluster().spareTable().vacancy();
        if (vacancy != 0 && !health.configuration().includes(vacancy)) {
            return Stream.of(vacancy);
        }
        return health.voters(MemberHealth::isDown).stream()
                .filter(voter -> (vacancy == 0 || voter == vacancy) && isOverdue(voter, spare))
                .filter(voter -> Predecessor.rejoining(voter, health).stream()
                        .map(Participant::id)
                        .allMatch(joiner -> health.member(joiner).isDown() && isOverdue(joiner, spare)));
    }

    private boolean isOverdue(long member, Spare spare) {
        Outage outage = outages.get(member);
        return outage != null && outage.hasLasted(delayNanos(spare));
    }

    private static long delayNanos(Spare spare) {
        return TimeUnit.MILLISECONDS.toNanos(spare.afterMillis());
    }
}
