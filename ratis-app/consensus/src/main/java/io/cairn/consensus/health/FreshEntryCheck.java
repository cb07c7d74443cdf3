package io.cairn.consensus.health;

import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.Scheduler;
import io.cairn.consensus.Proposals;
import io.cairn.consensus.Requester;
import io.cairn.consensus.raft.MemberChanges;
import io.cairn.consensus.raft.ReplicationState;
import io.cairn.store.cluster.Tick;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Tests on the leader whether members can take the next entry, instead of inferring that from the past. In an idle
 * cluster, a member whose disk has just hung has all entries and responds to every call. Thread-safe; never blocks.
 */
public record FreshEntryCheck(
        HealthMonitor monitor, MemberChanges raft, Proposals proposals, Clock clock, Scheduler scheduler)
        implements MemberCheck {
    /** How long members have to respond. It leaves more than half of the request timeout of 7 s for the change itself. */
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** The interval between checks, which is about the time of a sync. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

    @Override
    public CompletableFuture<ClusterHealth> check(List<Long> members) {
        Round round = new Round(members);
        // Any new entry will do, so it does not matter whether this proposal succeeds.
        proposals.propose(new Tick(), Requester.CLUSTER);
        scheduler.execute(round::poll);
        return round.result;
    }

    private final class Round {
        private final CompletableFuture<ClusterHealth> result = new CompletableFuture<>();
        private final long deadlineNanos = clock.nanoTime() + TIMEOUT.toNanos();
        private final long freshIndex = raft.appendedIndex() + 1;
        private final ClusterHealth before = monitor.current();
        private final Map<Long, CompletableFuture<Boolean>> responses = new LinkedHashMap<>();

        Round(List<Long> members) {
            members.forEach(id -> responses.put(
                    id,
                    id == before.ownId()
                            ? CompletableFuture.completedFuture(true)
                            : monitor.requestCondition(id, TIMEOUT)));
        }

        void poll() {
            // The responses are read first, so that the observation includes the conditions that they carried.
            Map<Long, Boolean> responded = new HashMap<>();
            responses.forEach((id, response) -> responded.put(id, response.getNow(null)));
            ClusterHealth health = monitor.current();
            boolean decided = responded.entrySet().stream()
                    .allMatch(one -> isDecided(health.member(one.getKey()), one.getValue()));
            if (!decided
                    && health.leaderTerm() == before.leaderTerm()
                    && health.leads()
                    && clock.nanoTime() - deadlineNanos < 0) {
                scheduler.schedule(POLL_INTERVAL, this::poll);
                return;
            }
            Map<Long, MemberHealth> members = new HashMap<>(health.members());
            responded.forEach((id, response) -> members.put(id, judge(id, health, Boolean.TRUE.equals(response))));
            result.complete(health.with(members));
        }

        /** @param responded null while the call is in flight */
        private boolean isDecided(MemberHealth member, @Nullable Boolean responded) {
            return switch (member.replication()) {
                case IN_SYNC, LAGGING, UNKNOWN ->
                    responded != null && (!responded || member.matchIndex() >= freshIndex);
                case STALLED, NEEDS_SNAPSHOT, NO_SPACE, UNREACHABLE -> true;
            };
        }

        /** If no entry was appended, only the leader has failed the test. It can then still be replaced. */
        private MemberHealth judge(long id, ClusterHealth health, boolean responded) {
            MemberHealth member = health.member(id);
            if (!member.replication().isInSync()) {
                return member;
            }
            if (!responded) {
                return member.with(ReplicationState.UNREACHABLE);
            }
            long required = id == health.ownId() ? freshIndex : Math.min(freshIndex, raft.appendedIndex());
            return member.matchIndex() >= required ? member : member.with(ReplicationState.STALLED);
        }
    }
}
