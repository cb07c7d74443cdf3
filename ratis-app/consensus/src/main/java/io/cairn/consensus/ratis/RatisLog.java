package io.cairn.consensus.ratis;

import io.cairn.common.concurrent.DaemonThreads;
import io.cairn.consensus.MemoryPlan;
import io.cairn.consensus.Role;
import io.cairn.consensus.raft.HeartbeatPermit;
import io.cairn.consensus.raft.LeaderRaftLog;
import io.cairn.consensus.raft.MemberChanges;
import io.cairn.consensus.raft.RefusedException;
import io.cairn.consensus.raft.ReplicationState;
import io.cairn.consensus.ratis.convert.RaftGroups;
import io.cairn.consensus.ratis.convert.RaftIds;
import io.cairn.consensus.ratis.rpc.Replicators;
import io.cairn.consensus.ratis.storage.PurgeableRaftLog;
import io.cairn.consensus.ratis.storage.RaftLogFiles;
import io.cairn.consensus.ratis.storage.RaftLogFiles.Segment;
import io.cairn.consensus.ratis.workaround.ElectionTimer;
import io.cairn.consensus.ratis.workaround.OpenSegment;
import io.cairn.consensus.ratis.workaround.StaleTimeouts;
import io.cairn.store.batch.Entry;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.util.JavaUtils;
import org.apache.ratis.util.function.CheckedSupplier;
import org.jspecify.annotations.Nullable;

/**
 * This peer's replica of the Raft log. It is empty and knows no leader until a {@link RatisServer} has opened it.
 * Thread-safe; methods do not block unless documented.
 */
public final class RatisLog implements MemberChanges, LeaderRaftLog, PurgeableRaftLog {
    /** Ratis' entry size limit, minus headroom for its framing. */
    public static final int ENTRY_BYTES_MAX = RaftLogFiles.ENTRY_BYTES_MAX - (1 << 20);

    /** The largest size of a Raft log segment. The file of the open segment has this size too. */
    public static final long SEGMENT_BYTES = MemoryPlan.SEGMENT_BYTES_MAX;

    /** A Ratis configuration and its converted form, cached because every read round and peer call needs it. */
    private record Converted(RaftConfiguration from, Configuration to) {}

    /**
     * The parts of a running Raft log. During a snapshot install they are closed, and then replaced.
     *
     * @param closed a future that completes when the division begins to close
     */
    record Running(Division division, Replicators replicators, ElectionTimer timer, CompletableFuture<?> closed) {}

    private final ClientId clientId = ClientId.randomId();
    private final AtomicLong callId = new AtomicLong();
    private final HighWaterMark clusterCommit = new HighWaterMark(this::clusterCommitNow);
    private volatile @Nullable Running running;

    /** The last result of {@link #recordLastIndex}. */
    private volatile long recordedIndex;

    private volatile @Nullable Converted converted;
    private volatile @Nullable Participant announcedLeader;

    void open(Running parts) {
        running = parts;
        recordLastIndex();
    }

    private Running running() {
        Running current = running;
        if (current == null) {
            throw new IllegalStateException("the Raft log is not open yet");
        }
        return current;
    }

    /** Returns the Ratis division, or null until the Raft log is open. */
    @Nullable
    Division division() {
        Running current = running;
        return current == null ? null : current.division();
    }

    private RaftServer server() {
        return running().division().getRaftServer();
    }

    public static Path directory(Path directory, long clusterId) {
        return directory
                .resolve(RaftIds.groupId(clusterId).getUuid().toString())
                .resolve("current");
    }

    /** Returns the files of a cluster's Raft log, whether or not it is open. */
    public static RaftLogFiles files(Path directory, long clusterId) {
        return new RaftLogFiles(directory(directory, clusterId));
    }

    /** Returns whether the Raft log exists yet. */
    public boolean isOpen() {
        return running != null;
    }

    @Override
    public long term() {
        Division current = division();
        return current == null ? 0 : current.getInfo().getCurrentTerm();
    }

    @Override
    public long leader() {
        Division current = division();
        RaftPeerId leader = current == null ? null : current.getInfo().getLeaderId();
        return leader == null ? 0 : RaftIds.id(leader);
    }

    @Override
    public boolean leads() {
        Division current = division();
        return current != null && current.getInfo().isLeader();
    }

    @Override
    public boolean leadsReady() {
        Division current = division();
        return current != null && current.getInfo().isLeaderReady();
    }

    public Role role() {
        Division current = division();
        if (current == null) {
            return Role.CANDIDATE;
        }
        return switch (current.getInfo().getCurrentRole()) {
            case LEADER -> Role.LEADER;
            case FOLLOWER -> Role.FOLLOWER;
            case LISTENER -> Role.LISTENER;
            default -> Role.CANDIDATE;
        };
    }

    @Override
    public long commit() {
        Division current = division();
        return current == null ? 0 : current.getRaftLog().getLastCommittedIndex() + 1;
    }

    /**
     * Returns the highest commit index seen from any peer. During catch-up it exceeds {@link #commit}, which is limited
     * to the local Raft log.
     */
    public long clusterCommit() {
        return clusterCommit.value();
    }

    private long clusterCommitNow() {
        Division current = division();
        long highest = commit();
        if (current != null) {
            for (CommitInfoProto info : current.getCommitInfos()) {
                highest = Math.max(highest, info.getCommitIndex() + 1);
            }
        }
        return highest;
    }

    @Override
    public long lastIndex() {
        Division current = division();
        TermIndex last = current == null ? null : lastEntry(current.getRaftLog());
        return last == null ? commit() : last.getIndex() + 1;
    }

    @Override
    public long flushIndex() {
        Division current = division();
        return current == null ? 0 : current.getRaftLog().getFlushIndex() + 1;
    }

    /** Call after each change to the Raft log. Ratis reads its last index under a lock that can wait for the disk. */
    long recordLastIndex() {
        long index = lastIndex();
        recordedIndex = index;
        return index;
    }

    @Override
    public long appendedIndex() {
        Division current = division();
        // Ratis itself appends a leader's first entry and its configuration changes.
        long configured = current != null && leads() ? current.getRaftConf().getLogEntryIndex() + 1 : 0;
        return Math.max(Math.max(recordedIndex, configured), flushIndex());
    }

    @Override
    public long matchIndex(long member) {
        Running current = running;
        return current == null ? 0 : current.replicators().matchIndex(RaftIds.peerId(member)) + 1;
    }

    @Override
    public void permitHeartbeats(HeartbeatPermit permit) {
        Running current = running;
        if (current != null) {
            current.replicators().permit(permit);
        }
    }

    private static @Nullable TermIndex lastEntry(RaftLog entries) {
        try {
            return entries.getLastEntryTermIndex();
        } catch (IllegalStateException closedForInstall) {
            return null;
        }
    }

    @Override
    public boolean hearsLeader() {
        Running current = running;
        return current != null && current.timer().hearsLeader();
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // Ratis replaces the object at each change.
    public Configuration configuration() {
        Division current = division();
        if (current == null) {
            return Configuration.EMPTY;
        }
        RaftConfiguration present = current.getRaftConf();
        Converted last = converted;
        if (last == null || last.from() != present) {
            last = new Converted(present, RaftGroups.configuration(present));
            converted = last;
        }
        return last.to();
    }

    /**
     * Returns the host:port of a member, or null if it is unknown. The address of the current leader is known even if
     * this peer's configuration is too old to contain it. This matters for a peer whose disk is full. Such a peer
     * accepts no entries and so misses membership changes, but must still report its full disk to the leader.
     */
    public @Nullable String address(long member) {
        return configuration().address(member).orElseGet(() -> {
            Participant leader = announcedLeader;
            return leader != null && leader.id() == member && member == leader() ? leader.address() : null;
        });
    }

    /** Records the address that a leader includes in its requests to a lagging follower. */
    void leaderAnnounced(RaftPeerProto leader) {
        announcedLeader = new Participant(RaftIds.id(RaftPeerId.valueOf(leader.getId())), leader.getAddress(), true);
    }

    @Override
    public CompletableFuture<?> append(long term, Entry entry, byte[] bytes) throws RefusedException {
        Division current = division();
        if (current == null || !current.getInfo().isLeader()) {
            throw new RefusedException(RefusedException.Reason.NOT_LEADER);
        }
        if (!current.getInfo().isLeaderReady()) {
            throw new RefusedException(RefusedException.Reason.NOT_READY);
        }
        if (bytes.length > ENTRY_BYTES_MAX) {
            throw new RefusedException(RefusedException.Reason.TOO_LARGE);
        }
        RaftClientRequest request = RaftClientRequest.newBuilder()
                .setClientId(clientId)
                .setServerId(current.getId())
                .setGroupId(groupId())
                .setCallId(callId.incrementAndGet())
                .setMessage(new Proposal(term, entry, bytes))
                .setType(RaftClientRequest.writeRequestType())
                .build();
        try {
            // An immediate failure means that Ratis rejected the entry, or has just stepped down. Later outcomes are
            // reported when the entry is applied, and not through this reply.
            CompletableFuture<RaftClientReply> reply =
                    ((RaftClientAsynchronousProtocol) current).submitClientRequestAsync(request);
            if (reply.isDone()) {
                throwRejection(reply.join().getException());
            }
            running().replicators().appended(entry, recordLastIndex());
            return reply;
        } catch (IOException | CompletionException e) {
            throwRejection(e instanceof CompletionException ? e.getCause() : e);
            throw new RefusedException(RefusedException.Reason.TOO_BUSY);
        }
    }

    private static void throwRejection(@Nullable Throwable cause) throws RefusedException {
        if (cause == null) {
            return;
        }
        if (cause instanceof StateMachineException && cause.getCause() instanceof RefusedException refused) {
            throw refused;
        }
        if (cause instanceof NotLeaderException) {
            throw new RefusedException(RefusedException.Reason.NOT_LEADER);
        }
        throw new RefusedException(
                cause instanceof LeaderNotReadyException
                        ? RefusedException.Reason.NOT_READY
                        : RefusedException.Reason.TOO_BUSY);
    }

    @Override
    public void expediteCommit(long follower, long index, List<String> subscribedPrefixes) {
        Running current = running;
        if (current != null) {
            current.replicators().expedite(follower, index, subscribedPrefixes);
        }
    }

    @Override
    public long earlyCommit() {
        Running current = running;
        return current == null ? 0 : current.replicators().earlyCommit(term());
    }

    @Override
    public long roundTripNanos(long peer) {
        Running current = running;
        return current == null ? 0 : current.replicators().roundTripNanos(peer, configuration());
    }

    @Override
    public CompletableFuture<?> purge(Duration timeout) {
        // Stop waiting if the division closes, because Ratis would leave the request to time out. If it closes for a
        // snapshot install, that install supersedes the purge anyway.
        Running current = running();
        try {
            return CompletableFuture.anyOf(current.closed(), beginPurge(current, timeout));
        } catch (IllegalStateException e) {
            if (current.closed().isDone()) {
                return current.closed();
            }
            throw e;
        }
    }

    private CompletableFuture<?> beginPurge(Running current, Duration timeout) {
        Division division = current.division();
        SnapshotInfo reported = division.getStateMachine().getLatestSnapshot();
        if (reported != null && reported.getIndex() == division.getInfo().getLastAppliedIndex()) {
            // Ratis ignores a snapshot request if its latest snapshot already covers the last applied entry. The Raft
            // log may still need a purge, because after startup Ratis treats the store's last entry as its snapshot
            // although nothing is purged yet. Purge the Raft log directly instead.
            return division.getRaftLog().purge(reported.getIndex());
        }
        return succeeded(StaleTimeouts.retry(timeout, current.closed(), this::requestSnapshot));
    }

    private CompletableFuture<RaftClientReply> requestSnapshot(long timeoutMillis) {
        return server().snapshotManagementAsync(SnapshotManagementRequest.newCreate(
                clientId, server().getId(), groupId(), callId.incrementAndGet(), timeoutMillis, 1));
    }

    /** Converts a rejection, which Ratis reports as a normal reply, to a failure. */
    private static CompletableFuture<?> succeeded(CompletableFuture<RaftClientReply> reply) {
        return reply.thenApply(r -> {
            if (!r.isSuccess()) {
                throw new CompletionException(r.getException());
            }
            return r;
        });
    }

    /** Transfers leadership. With a null target, steps down without choosing a successor. */
    @Override
    public CompletableFuture<?> transfer(@Nullable Long target, Duration timeout) {
        if (target == null) {
            running().timer().resigned();
        }
        RaftPeerId newLeader = target == null ? null : RaftIds.peerId(target);
        return submit(
                "leader-transfer",
                () -> server().transferLeadershipAsync(new TransferLeadershipRequest(
                        clientId,
                        server().getId(),
                        groupId(),
                        callId.incrementAndGet(),
                        newLeader,
                        timeout.toMillis())));
    }

    /**
     * Submits a request and handles its reply on threads of their own. Ratis accepts the request under its monitor, which a
     * hung disk can hold indefinitely. It also replies under that monitor, so a caller that began the next change on that
     * thread would deadlock.
     */
    private static CompletableFuture<?> submit(
            String name, CheckedSupplier<CompletableFuture<RaftClientReply>, IOException> request) {
        Executor newThread = task -> DaemonThreads.start(name, task);
        return CompletableFuture.supplyAsync(
                        () -> JavaUtils.callAsUnchecked(request, CompletionException::new), newThread)
                .thenCompose(RatisLog::succeeded)
                .whenCompleteAsync((done, failure) -> {}, newThread);
    }

    @Override
    public CompletableFuture<?> reconfigure(Configuration from, List<Participant> to) {
        requireOneVoterAtMost(from.current(), to);
        SetConfigurationRequest.Arguments arguments =
                RaftGroups.change(running().division().getRaftConf(), from, to);
        return submit(
                        "reconfigure",
                        () -> server().setConfigurationAsync(new SetConfigurationRequest(
                                clientId, server().getId(), groupId(), callId.incrementAndGet(), arguments)))
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(ChangeFailures.classify(failure)));
    }

    /**
     * Rejects a change of more than one voter. A leader that Ratis elects during joint consensus drops the old members
     * immediately, whether or not the joint configuration is committed. That is safe only if every majority of the old
     * voters overlaps every majority of the new ones (Ongaro's dissertation, section 4.1).
     */
    private static void requireOneVoterAtMost(List<Participant> from, List<Participant> to) {
        Set<Long> changed = new HashSet<>();
        for (Participant member : Stream.concat(from.stream(), to.stream()).toList()) {
            if (member.voter() && !changed.add(member.id())) {
                changed.remove(member.id());
            }
        }
        if (changed.size() > 1) {
            throw new IllegalArgumentException("more than one voter changes from " + from + " to " + to);
        }
    }

    @Override
    public ReplicationState replication(long member) {
        Running current = running;
        if (current == null || !leads()) {
            return ReplicationState.UNKNOWN;
        }
        return member == RaftIds.id(current.division().getId())
                ? ReplicationState.IN_SYNC
                : current.replicators().state(member);
    }

    @Override
    public long silentMillis(long peer) {
        Running current = running;
        return current == null ? Long.MAX_VALUE : current.replicators().silentMillis(peer);
    }

    @Override
    public long commitOf(long peer) {
        Division current = division();
        if (current == null) {
            return 0;
        }
        return current.getCommitInfos().stream()
                .filter(info -> RaftIds.id(RaftPeerId.valueOf(info.getServer().getId())) == peer)
                .mapToLong(info -> info.getCommitIndex() + 1)
                .max()
                .orElse(0);
    }

    private RaftGroupId groupId() {
        return running().division().getMemberId().getGroupId();
    }

    @Override
    public List<Segment> segments() throws IOException {
        long used = OpenSegment.bytes(running().division());
        return files().segments(lastIndex()).stream()
                .map(segment -> segment.open() ? segment.withBytes(used) : segment)
                .toList();
    }

    @Override
    public long unreadableIndex() {
        Running current = running();
        long index = current.replicators().unreadableIndex();
        return index > current.division().getRaftLog().getStartIndex() ? index : 0;
    }

    @Override
    public void closeSegment() {
        OpenSegment.close(running().division());
    }

    @Override
    public RaftLogFiles files() {
        return new RaftLogFiles(running()
                .division()
                .getRaftStorage()
                .getStorageDir()
                .getCurrentDir()
                .toPath());
    }
}
