package io.cairn.consensus.node;

import io.cairn.common.Bytes;
import io.cairn.consensus.AppliedRaftLog;
import io.cairn.consensus.DiskHeadroom;
import io.cairn.consensus.DiskSpace.Level;
import io.cairn.consensus.FollowerStatus;
import io.cairn.consensus.Replica;
import io.cairn.consensus.ReplicaStatus;
import io.cairn.consensus.Role;
import io.cairn.consensus.SnapshotControl;
import io.cairn.consensus.Stalls;
import io.cairn.consensus.Topology;
import io.cairn.consensus.UnavailableException;
import io.cairn.consensus.control.ControlLoop;
import io.cairn.consensus.health.ClusterHealth;
import io.cairn.consensus.health.HealthLimits;
import io.cairn.consensus.health.HealthMonitor;
import io.cairn.consensus.health.Zones;
import io.cairn.consensus.propose.ProposalLimits;
import io.cairn.consensus.raft.AppliedIndex;
import io.cairn.consensus.ratis.RatisLog;
import io.cairn.consensus.ratis.storage.SegmentReader;
import io.cairn.consensus.transfer.SnapshotFetcher;
import io.cairn.store.model.Member;
import io.cairn.store.model.Versions;
import io.cairn.store.snapshot.SnapshotStore;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Collects this peer's state from the components of its node.
 *
 * @param supported the highest versions that this peer can run
 * @param waitingFor what bootstrap waits for; empty once it is done
 */
record LocalReplica(
        NodeContext context,
        StorageComponents storage,
        RequestPath requests,
        HealthMonitor monitor,
        ControlLoop loop,
        Versions supported,
        Supplier<String> waitingFor)
        implements Replica {
    /** Maximum number of committed but unapplied entries for a peer to count as ready. */
    private static final long READY_LAG_MAX = 1000;

    @Override
    public long memberId() {
        return context.id();
    }

    @Override
    public long clusterId() {
        return context.calls().clusterId();
    }

    @Override
    public Role role() {
        return raft().role();
    }

    @Override
    public RatisLog raft() {
        return context.raft();
    }

    @Override
    public long followedLeader() {
        return hasNoSpace() ? 0 : raft().leader();
    }

    @Override
    public AppliedIndex appliedIndex() {
        return context.progress().appliedIndex();
    }

    @Override
    public CompletableFuture<Long> confirmLeadership() {
        return requests.readIndex().index().thenCompose(this::applied);
    }

    /**
     * Waits, with a timeout, until the index is applied. An index that a follower committed before the leader may never
     * be reached if this peer has lost its leadership since.
     */
    private CompletableFuture<Long> applied(long index) {
        return appliedIndex()
                .reach(index)
                .thenApply(reached -> index)
                .orTimeout(ProposalLimits.REQUEST_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionallyCompose(late -> CompletableFuture.failedFuture(
                        new UnavailableException(UnavailableException.Reason.LEADER_CHANGED)));
    }

    @Override
    public long termBefore(long term) {
        return context.progress().termBefore(term);
    }

    @Override
    public boolean hearsAllMembers() {
        ClusterHealth health = monitor.current();
        return health.configuration().memberIds().stream()
                .allMatch(id -> health.member(id).hasResponded(HealthLimits.UNRESPONSIVE));
    }

    @Override
    public boolean isDown(long member) {
        ClusterHealth health = monitor.current();
        return health.ready() && health.member(member).isSilentFor(HealthLimits.DOWN);
    }

    @Override
    public DiskHeadroom disk() {
        return storage.pressure();
    }

    @Override
    public SnapshotStore snapshotFiles() {
        return context.state().snapshots();
    }

    @Override
    public AppliedRaftLog committed() {
        return new SegmentReader(
                raft()::files, () -> context.progress().delivered().index());
    }

    @Override
    public Stalls stalls() {
        return monitor.latest().local().stalls();
    }

    @Override
    public ReplicaStatus status() {
        ClusterHealth health = monitor.current();
        Stalls stalls = health.local().stalls();
        SnapshotFetcher fetcher = storage.transfers().fetcher();
        String noSpace = stalls.isDiskStalled() ? "" : fetcher.noSpace();
        return new ReplicaStatus(
                raftLog(stalls),
                raft().clusterCommit(),
                context.progress().delivered().index(),
                storage.snapshots().control().list().stream().findFirst().orElse(null),
                health.toleratedFailures(),
                followers(health),
                loop.spares(),
                topology(health),
                role() == Role.LISTENER ? requests.learnerLag().get() : Optional.empty(),
                notReady(stalls, noSpace),
                storage.disk().space(),
                stalls,
                storage.transfers().inProgress(),
                noSpace,
                fetcher.lastingFailure(),
                storage.snapshots().snapshotter().failure(),
                context.store().cluster().versions(),
                supported,
                clockSkewMillis(),
                clockStallMillis(),
                context.progress().startup(),
                context.timer().phases());
    }

    @Override
    public boolean ignoresClockJump() {
        return requests.clock().ignoresJump();
    }

    @Override
    public void confirmClockJump() {
        requests.clock().confirmJump();
    }

    @Override
    public long timeMillis() {
        return context.clock().currentTimeMillis() - clockSkewMillis();
    }

    /**
     * Returns how far this peer's clock is ahead of the cluster's time. The cluster's time is at least the time of the
     * last applied entry. If the peers' clocks are set back, the cluster's time therefore stalls until they reach that
     * entry's time again.
     */
    private long clockSkewMillis() {
        OptionalLong agreed = requests.clock().millis();
        return agreed.isEmpty()
                ? 0
                : context.clock().currentTimeMillis()
                        - Math.max(agreed.getAsLong(), context.store().cluster().timeMillis());
    }

    private long clockStallMillis() {
        return Math.max(
                0,
                context.store().cluster().timeMillis()
                        - requests.clock().millis().orElse(Long.MAX_VALUE));
    }

    private SnapshotControl.RaftLogExtent raftLog(Stalls stalls) {
        SnapshotControl.RaftLogExtent unknown = new SnapshotControl.RaftLogExtent(0, raft().lastIndex(), 0);
        try {
            return raft().isOpen() && !stalls.isDiskStalled() ? raft().extent() : unknown;
        } catch (IOException e) {
            return unknown;
        }
    }

    private String notReady(Stalls stalls, String noSpace) {
        if (stalls.isDiskStalled()) {
            return "has a disk that does not respond";
        }
        if (!noSpace.isEmpty()) {
            return noSpace;
        }
        if (!waitingFor.get().isEmpty()) {
            return "waits for " + waitingFor.get();
        }
        if (!raft().isOpen() || raft().leader() == 0) {
            return "knows no leader";
        }
        if (hasNoSpace()) {
            return "has a full disk and rejects entries until space is freed";
        }
        if (raft().leads() && !raft().leadsReady()) {
            return "has just been elected";
        }
        return lagReason(requests.lag().entries());
    }

    /** Returns whether this peer rejects entries, so that its state no longer advances. */
    private boolean hasNoSpace() {
        return storage.disk().space().level() == Level.FULL && requests.lag().entries() == ReplicaLag.UNKNOWN;
    }

    /** Describes the lag as a reason for not being ready; empty if the lag is too small for clients to notice. */
    static String lagReason(long lag) {
        if (lag == ReplicaLag.UNKNOWN) {
            return "fetches a snapshot";
        }
        return lag > READY_LAG_MAX ? "has " + lag + " entries to apply" : "";
    }

    private Topology topology(ClusterHealth health) {
        Zones zones = health.zones(health.configuration().voterIds());
        return new Topology(
                health.leads() ? health.successors(_ -> true) : List.of(),
                loop.preference(),
                zones.risk().orElse(""),
                zones.areSeveral());
    }

    private List<FollowerStatus> followers(ClusterHealth health) {
        return health.configuration().memberIds().stream()
                .filter(id -> health.leads() && id != memberId())
                .map(id -> new FollowerStatus(id, name(id), health.member(id).replication()))
                .toList();
    }

    private String name(long id) {
        return context.store().cluster().members().stream()
                .filter(member -> member.id() == id && !member.name().isEmpty())
                .map(Member::name)
                .findFirst()
                .orElse(Long.toHexString(id));
    }

    @Override
    public Bytes sharedSecret() {
        return monitor.sharedSecret();
    }
}
