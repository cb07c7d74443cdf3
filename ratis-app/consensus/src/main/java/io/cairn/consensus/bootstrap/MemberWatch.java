package io.cairn.consensus.bootstrap;

import io.cairn.common.concurrent.Scheduler;
import io.cairn.consensus.FailStop.RemovedException;
import io.cairn.consensus.directory.Identity;
import io.cairn.consensus.health.ClusterHealth;
import io.cairn.consensus.peer.HelloClient;
import io.cairn.consensus.ratis.RatisLog;
import io.cairn.protocol.HelloResponse;
import io.cairn.store.ReplicatedState;
import io.cairn.store.cluster.ClusterState;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.model.Member;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Polls other members when contact with them is lost. The leader calls each member that has not responded for an
 * election timeout. Any other peer calls all members while it does not hear from a leader.
 *
 * <p>The calls have two purposes. From the responses, this peer learns whether it was removed while it was down. From
 * the calls, a member that has lost its disk learns where its cluster is (see {@link ExistingClusterDetector}). The
 * state of this class is confined to the scheduler.
 */
public final class MemberWatch {
    /**
     * The number of polls per election timeout. A member that has lost its disk waits only one election timeout for a
     * call, so several calls must fit into that time.
     */
    private static final int POLLS_PER_TIMEOUT = 4;

    private final HelloClient hello;
    private final RatisLog raft;
    private final Supplier<ClusterHealth> view;
    private final ReplicatedState store;
    private final Duration electionTimeout;
    private final Consumer<RemovedException> removed;
    private final Scheduler scheduler;

    /** The members with a call in flight. */
    private final Set<Long> called = new HashSet<>();

    private volatile Future<?> polls = CompletableFuture.completedFuture(null);

    /** @param removed the callback that stops this peer; must not block */
    public MemberWatch(
            HelloClient hello,
            RatisLog raft,
            Supplier<ClusterHealth> view,
            ReplicatedState store,
            Duration electionTimeout,
            Consumer<RemovedException> removed,
            Scheduler scheduler) {
        this.hello = hello;
        this.raft = raft;
        this.view = view;
        this.store = store;
        this.electionTimeout = electionTimeout;
        this.removed = removed;
        this.scheduler = scheduler;
    }

    /**
     * Starts polling. Call once this peer has joined its cluster.
     *
     * @param storedIndex the last index of the Raft log before this peer accepted any Raft call
     */
    public void start(Identity identity, long storedIndex) {
        RemovalCheck check = RemovalCheck.of(
                identity, storedIndex, store.cluster().lastEntry().index());
        polls = scheduler.every(electionTimeout.dividedBy(POLLS_PER_TIMEOUT), () -> poll(check));
    }

    private void poll(RemovalCheck check) {
        if (raft.hearsLeader()) {
            return;
        }
        ClusterHealth health = view.get();
        for (Participant member : health.configuration().current()) {
            boolean silent = !health.member(member.id()).hasResponded(electionTimeout);
            if (silent && member.id() != hello.self().getId() && called.add(member.id())) {
                hello.callMember(member.address(), name(member.id()))
                        .whenCompleteAsync((response, failure) -> responded(member.id(), response, check), scheduler);
            }
        }
    }

    private String name(long member) {
        return store.cluster().members().stream()
                .filter(m -> m.id() == member)
                .map(Member::name)
                .findFirst()
                .orElse("");
    }

    private void responded(long member, @Nullable HelloResponse response, RemovalCheck check) {
        called.remove(member);
        ClusterState applied = store.cluster();
        RemovalCheck current =
                check.withApplied(applied.configuration(), applied.lastEntry().index());
        if (response != null && !polls.isCancelled() && current.provesRemoval(response)) {
            polls.cancel(false);
            removed.accept(new RemovedException(
                    response.getReplacedList().contains(hello.self().getId())));
        }
    }
}
