package io.cairn.server.raft;

import io.cairn.api.admin.Role;
import io.cairn.server.budget.MemoryPlan;
import io.cairn.server.contract.SnapshotControl.LogExtent;
import io.cairn.server.raft.model.LogConsumer;
import io.cairn.server.raft.model.RaftIds;
import io.cairn.server.raft.repair.ApplySignal;
import io.cairn.server.raft.repair.CandidateOrder;
import io.cairn.server.raft.repair.DeadLeader;
import io.cairn.server.raft.repair.ElectionTimer;
import io.cairn.server.raft.repair.EntryPause;
import io.cairn.server.raft.repair.InlineReplies;
import io.cairn.server.raft.repair.InstallAnswer;
import io.cairn.server.raft.repair.RaftCallGuard;
import io.cairn.server.raft.repair.VoteRequests;
import io.cairn.server.raft.rpc.PeerTraffic;
import io.cairn.server.raft.rpc.RaftRpc;
import io.cairn.server.raft.rpc.RaftRpcType;
import io.cairn.server.raft.rpc.RaftService;
import io.cairn.server.raft.storage.ConfigurationDurability;
import io.cairn.server.raft.storage.LogFileDurability;
import io.cairn.server.raft.storage.LogFiles;
import io.cairn.server.raft.storage.PurgedLog;
import io.cairn.server.raft.storage.TermDurability;
import io.cairn.server.tls.TlsEndpoint;
import io.cairn.server.transport.PeerHandler;
import io.cairn.statemachine.Configuration;
import io.cairn.statemachine.Configuration.Participant;
import io.cairn.statemachine.command.Batch;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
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
import org.apache.ratis.server.storage.RaftStorage;
import org.jspecify.annotations.Nullable;

/** This peer's replica of the Raft log. Thread-safe; methods do not block unless documented. */
public final class ConsensusLog implements MemberChanges, EntryLog, PurgedLog, AutoCloseable {
    /** Ratis' entry size limit, minus headroom for its framing. */
    public static final int ENTRY_BYTES_MAX = LogFiles.ENTRY_BYTES_MAX - (1 << 20);

    /** The largest size of a log segment, which is fully preallocated. */
    public static final long SEGMENT_BYTES = RaftSettings.SEGMENT_BYTES;

    private static final Duration START_MAX = Duration.ofSeconds(60);

    /**
     * @param directory Ratis' storage directory
     * @param id this peer's Raft id
     * @param tls null for plaintext
     */
    public record Options(
            Path directory,
            long id,
            String host,
            int port,
            Duration electionTimeout,
            @Nullable TlsEndpoint tls,
            MemoryPlan memory) {
        Options(Path directory, long id, String host, int port, Duration electionTimeout) {
            this(directory, id, host, port, electionTimeout, null, MemoryPlan.DEFAULT);
        }
    }

    /** Cached because every read round and peer call needs the configuration. */
    private record Converted(RaftConfiguration from, Configuration to) {}

    private final Options options;
    private final RaftServer server;
    private final TermDurability durability;
    private final ConfigurationDurability configurations = new ConfigurationDurability();
    private final EntryPause pause = new EntryPause();
    private final RaftCallGuard guard;
    private final RaftRpc rpc;
    private final ClientId clientId = ClientId.randomId();
    private final AtomicLong callId = new AtomicLong();
    private final PeerTraffic traffic;
    private final HighWaterMark clusterCommit = new HighWaterMark(this::clusterCommitNow);
    private volatile @Nullable Division division;
    private volatile @Nullable Converted converted;
    private volatile @Nullable FollowerMonitor followers;
    private volatile @Nullable ElectionTimer timer;

    ConsensusLog(
            Options options,
            LogConsumer consumer,
            PeerHandler handler,
            long clusterId,
            Configuration members,
            TermDurability durability)
            throws IOException {
        this.options = options;
        this.durability = durability;
        CandidateOrder order = new CandidateOrder(this::term, options.electionTimeout());
        InstallAnswer install = new InstallAnswer(consumer);
        LogFileDurability logFiles = new LogFileDurability(durability.sync());
        traffic = new PeerTraffic(options.id());
        guard = new RaftCallGuard(() -> division, durability, install, order, () -> pause.isPaused(options.id()));
        rpc = new RaftRpc(
                new InetSocketAddress(options.host(), options.port()),
                options.tls(),
                new RaftService(guard, handler, new DeadLeader(new Followed(), options.electionTimeout()), traffic),
                new VoteRequests(durability, order, consumer),
                pause,
                traffic);
        RaftServer.Builder builder = RaftServer.newBuilder()
                .setServerId(RaftIds.peerId(options.id()))
                .setProperties(RaftSettings.properties(options))
                .setParameters(RaftRpcType.parameters(rpc))
                .setOption(RaftStorage.StartupOption.RECOVER)
                .setStateMachineRegistry(gid ->
                        new RatisStateMachine(consumer, this::term, durability, configurations, logFiles, install));
        if (clusterId != 0) {
            durability.watch(folder(options.directory(), clusterId));
            builder.setGroup(RaftGroups.group(clusterId, members));
        }
        this.server = builder.build();
    }

    /**
     * Prepares the log.
     *
     * @param clusterId 0 if this peer has no cluster yet; {@link #form} supplies it later
     * @param members the initial configuration, if there is a cluster
     */
    public static ConsensusLog open(
            Options options, LogConsumer consumer, PeerHandler handler, long clusterId, Configuration members)
            throws IOException {
        return new ConsensusLog(options, consumer, handler, clusterId, members, new TermDurability(consumer::failed));
    }

    /** Opens the peer port and, when there is a cluster, the log. Raft calls are refused until {@link #takeCalls}. */
    public void start(long clusterId) throws IOException {
        server.start();
        if (clusterId != 0) {
            attach(clusterId);
        }
    }

    /** Creates the log for this peer's new cluster. Blocks. Raft calls are rejected until {@link #takeCalls}. */
    public void form(long clusterId, Configuration members) throws IOException {
        durability.watch(folder(options.directory(), clusterId));
        GroupManagementRequest add = GroupManagementRequest.newAdd(
                clientId, server.getId(), callId.incrementAndGet(), RaftGroups.group(clusterId, members), false);
        await(server.groupManagementAsync(add), START_MAX);
        attach(clusterId);
    }

    /** Starts accepting Raft calls. Everything written so far must already be crash-safe. */
    public void takeCalls() {
        durability.open();
    }

    /**
     * Pauses replication to peers that are out of disk space.
     *
     * @param peers tests a Raft id, including this peer's; evaluated for every Raft message
     */
    public void pauseEntriesOf(LongPredicate peers) {
        pause.decide(peers);
    }

    /** Rejects Raft messages from these peers, by Raft id. For tests. */
    public void refuse(LongPredicate senders) {
        guard.refuse(senders);
    }

    private void attach(long clusterId) throws IOException {
        Division found = server.getDivision(RaftIds.groupId(clusterId));
        configurations.known(found.getRaftConf().getLogEntryIndex());
        ApplySignal.install(found);
        InlineReplies.install(found);
        division = found;
        followers = new FollowerMonitor(
                found, pause, options.electionTimeout(), heir -> transfer(heir, options.electionTimeout()));
        timer = new ElectionTimer(found, options.electionTimeout());
    }

    private final class Followed implements DeadLeader.Followed {
        @Override
        public @Nullable String addressOf(RaftPeerId peer) {
            Division current = division;
            if (current == null || !peer.equals(current.getInfo().getLeaderId())) {
                return null;
            }
            RaftPeer leader = current.getRaftConf().getPeer(peer);
            return leader == null ? null : leader.getAddress();
        }

        @Override
        public boolean died(RaftPeerId leader) {
            ElectionTimer current = timer;
            return current == null || current.leaderDied(leader);
        }
    }

    public static Path folder(Path directory, long clusterId) {
        return directory
                .resolve(RaftIds.groupId(clusterId).getUuid().toString())
                .resolve("current");
    }

    /** The files of a cluster's log, whether or not it is open. */
    public static LogFiles files(Path directory, long clusterId) {
        return new LogFiles(folder(directory, clusterId));
    }

    private Division division() {
        Division current = division;
        if (current == null) {
            throw new IllegalStateException("no log yet");
        }
        return current;
    }

    /** Whether the log exists yet. */
    public boolean formed() {
        return division != null;
    }

    @Override
    public long term() {
        Division current = division;
        return current == null ? 0 : current.getInfo().getCurrentTerm();
    }

    @Override
    public long leader() {
        Division current = division;
        RaftPeerId leader = current == null ? null : current.getInfo().getLeaderId();
        return leader == null ? 0 : RaftIds.id(leader);
    }

    public boolean leads() {
        Division current = division;
        return current != null && current.getInfo().isLeader();
    }

    @Override
    public boolean leadsReady() {
        Division current = division;
        return current != null && current.getInfo().isLeaderReady();
    }

    public Role role() {
        Division current = division;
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
        Division current = division;
        return current == null ? 0 : current.getRaftLog().getLastCommittedIndex() + 1;
    }

    /**
     * The highest commit index seen from any peer. During catch-up it exceeds {@link #commit}, which is limited to the
     * local log.
     */
    public long clusterCommit() {
        return clusterCommit.value();
    }

    private long clusterCommitNow() {
        Division current = division;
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
        Division current = division;
        TermIndex last = current == null ? null : current.getRaftLog().getLastEntryTermIndex();
        return last == null ? commit() : last.getIndex() + 1;
    }

    @Override
    public Configuration configuration() {
        Division current = division;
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

    @Override
    public CompletableFuture<?> append(long term, List<Batch> batches, byte[] entry) throws Refused {
        Division current = division;
        if (current == null || !current.getInfo().isLeader()) {
            throw new Refused(Refused.Reason.NOT_LEADER);
        }
        if (!current.getInfo().isLeaderReady()) {
            throw new Refused(Refused.Reason.NOT_READY);
        }
        if (entry.length > ENTRY_BYTES_MAX) {
            throw new Refused(Refused.Reason.TOO_LARGE);
        }
        RaftClientRequest request = RaftClientRequest.newBuilder()
                .setClientId(clientId)
                .setServerId(current.getId())
                .setGroupId(groupId())
                .setCallId(callId.incrementAndGet())
                .setMessage(new Proposal(term, batches, entry))
                .setType(RaftClientRequest.writeRequestType())
                .build();
        try {
            // An immediate reply means the entry was not appended. Later outcomes come from apply, not this reply.
            CompletableFuture<RaftClientReply> reply =
                    ((RaftClientAsynchronousProtocol) current).submitClientRequestAsync(request);
            if (reply.isDone()) {
                throwRefusal(reply.join().getException());
            }
            long index = lastIndex();
            batches.forEach(batch -> expediteCommit(batch.origin(), index));
            return reply;
        } catch (IOException | CompletionException e) {
            throwRefusal(e instanceof CompletionException ? e.getCause() : e);
            throw new Refused(Refused.Reason.TOO_BUSY);
        }
    }

    private static void throwRefusal(@Nullable Throwable cause) throws Refused {
        if (cause == null) {
            return;
        }
        if (cause instanceof StateMachineException && cause.getCause() instanceof Refused refused) {
            throw refused;
        }
        if (cause instanceof NotLeaderException) {
            throw new Refused(Refused.Reason.NOT_LEADER);
        }
        throw new Refused(
                cause instanceof LeaderNotReadyException ? Refused.Reason.NOT_READY : Refused.Reason.TOO_BUSY);
    }

    @Override
    public void expediteCommit(long follower, long index) {
        rpc.expedite(follower, index - 1);
    }

    @Override
    public CompletableFuture<?> purge(Duration timeout) {
        SnapshotManagementRequest request = SnapshotManagementRequest.newCreate(
                clientId, server.getId(), groupId(), callId.incrementAndGet(), timeout.toMillis(), 1);
        try {
            configurations.ensureWritten(files().folder());
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
        return succeeded(server.snapshotManagementAsync(request));
    }

    /** Ratis reports a rejection as a normal reply; converts it to a failure. */
    private static CompletableFuture<?> succeeded(CompletableFuture<RaftClientReply> reply) {
        return reply.thenApply(r -> {
            if (!r.isSuccess()) {
                throw new CompletionException(r.getException());
            }
            return r;
        });
    }

    /** With a null target, steps down without choosing a successor. */
    @Override
    public CompletableFuture<?> transfer(@Nullable Long target, Duration timeout) {
        RaftPeerId newLeader = target == null ? null : RaftIds.peerId(target);
        try {
            return succeeded(server.transferLeadershipAsync(new TransferLeadershipRequest(
                    clientId, server.getId(), groupId(), callId.incrementAndGet(), newLeader, timeout.toMillis())));
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    @Override
    public CompletableFuture<?> reconfigure(Configuration from, List<Participant> to) {
        SetConfigurationRequest.Arguments arguments =
                RaftGroups.change(division().getRaftConf(), from, to);
        try {
            return succeeded(server.setConfigurationAsync(new SetConfigurationRequest(
                            clientId, server.getId(), groupId(), callId.incrementAndGet(), arguments)))
                    .exceptionally(ChangeFailures::refused);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    @Override
    public long silentMillis(long peer) {
        FollowerMonitor current = followers;
        return current == null ? Long.MAX_VALUE : current.silentMillis(RaftIds.peerId(peer));
    }

    @Override
    public long commitOf(long peer) {
        FollowerMonitor current = followers;
        return current == null ? 0 : current.commitOf(RaftIds.peerId(peer));
    }

    private RaftGroupId groupId() {
        return division().getMemberId().getGroupId();
    }

    @Override
    public LogExtent extent() throws IOException {
        return files().extent(lastIndex());
    }

    @Override
    public LogFiles files() {
        return new LogFiles(
                division().getRaftStorage().getStorageDir().getCurrentDir().toPath());
    }

    private static void await(CompletableFuture<?> future, Duration timeout) throws IOException {
        try {
            future.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw new IOException(e.getCause());
        } catch (TimeoutException e) {
            throw new IOException("not done within " + timeout);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted");
        }
    }

    /** Closes the log once all committed entries are applied. Blocks. */
    @Override
    public void close() throws IOException {
        FollowerMonitor current = followers;
        if (current != null) {
            current.close();
        }
        ElectionTimer running = timer;
        if (running != null) {
            running.close();
        }
        try {
            server.close();
        } finally {
            traffic.close();
        }
    }
}
