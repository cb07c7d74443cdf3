package io.cairn.consensus.bootstrap;

import io.cairn.common.concurrent.Scheduler;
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
import org.jspecify.annotations.Nullable;

/**
 * Calls the addresses of the members that this peer should hear from but does not. Their responses tell a peer that it
 * was removed while it was away. The calls tell a member that has lost its disk where its cluster is; see
 * {@link Callers}. The state of this class is confined to the scheduler.
 */
public final class MemberWatch implements AutoCloseable {
    /** A member that has lost its disk waits one election timeout for a call. */
    private static final int POLLS_PER_TIMEOUT = 4;

    private final HelloClient hello;
    private final RatisLog raft;
    private final ReplicatedState store;
    private final Duration electionTimeout;
    private final Runnable removed;
    private final Scheduler scheduler;

    /** The members with a call in flight. */
    private final Set<Long> called = new HashSet<>();

    private volatile boolean founder;

    /** @param removed the callback that stops this peer; must not block */
    public MemberWatch(
            HelloClient hello,
            RatisLog raft,
            ReplicatedState store,
            Duration electionTimeout,
            Runnable removed,
            Scheduler scheduler) {
        this.hello = hello;
        this.raft = raft;
        this.store = store;
        this.electionTimeout = electionTimeout;
        this.removed = removed;
        this.scheduler = scheduler;
    }

    /** Call once this peer has joined its cluster. */
    public void start(Identity identity) {
        founder = identity.founders().stream().anyMatch(p -> p.id() == identity.id() && p.voter());
        scheduler.every(electionTimeout.dividedBy(POLLS_PER_TIMEOUT), this::poll);
    }

    private void poll() {
        if (raft.hearsLeader()) {
            return;
        }
        for (Participant member : raft.configuration().current()) {
            boolean silent = raft.silentMillis(member.id()) > electionTimeout.toMillis();
            if (silent && member.id() != hello.self().getId() && called.add(member.id())) {
                hello.callMember(member.address(), name(member.id()))
                        .whenCompleteAsync((response, failure) -> responded(member.id(), response), scheduler);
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

    /**
     * Ids are never reused, so this peer was permanently removed if a configuration that was committed after it joined
     * does not list it.
     */
    private void responded(long member, @Nullable HelloResponse response) {
        called.remove(member);
        if (response != null
                && response.getClusterId() == hello.calls().clusterId()
                && response.getAppliedMembersCount() > 0
                && !response.getAppliedMembersList().contains(hello.self().getId())
                && response.getAppliedIndex() >= joinedBy()) {
            close();
            removed.run();
        }
    }

    /**
     * An index at which this peer was a member. {@code Long.MAX_VALUE} while it is still replaying the entry that added
     * it.
     */
    private long joinedBy() {
        if (founder) {
            return 0;
        }
        ClusterState applied = store.cluster();
        return applied.configuration().includes(hello.self().getId())
                ? applied.lastEntry().index()
                : Long.MAX_VALUE;
    }

    @Override
    public void close() {
        scheduler.close();
    }
}
