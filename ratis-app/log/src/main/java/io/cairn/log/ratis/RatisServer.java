package io.cairn.log.ratis;

import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.Scheduler;
import io.cairn.common.concurrent.ThreadScheduler;
import io.cairn.log.MemoryPlan;
import io.cairn.log.raft.LogConsumer;
import io.cairn.log.ratis.convert.RaftGroups;
import io.cairn.log.ratis.convert.RaftIds;
import io.cairn.log.ratis.repair.ApplySignal;
import io.cairn.log.ratis.repair.CacheEviction;
import io.cairn.log.ratis.repair.CandidateOrder;
import io.cairn.log.ratis.repair.DeadLeader;
import io.cairn.log.ratis.repair.ElectionTimer;
import io.cairn.log.ratis.repair.EntryPause;
import io.cairn.log.ratis.repair.InstallReplies;
import io.cairn.log.ratis.repair.QuorumWatchdog;
import io.cairn.log.ratis.repair.RaftCallGuard;
import io.cairn.log.ratis.repair.VoteRequests;
import io.cairn.log.ratis.rpc.PeerTraffic;
import io.cairn.log.ratis.rpc.RaftRpc;
import io.cairn.log.ratis.rpc.RaftRpcType;
import io.cairn.log.ratis.rpc.RaftService;
import io.cairn.log.ratis.rpc.Replicators;
import io.cairn.log.ratis.storage.ConfigurationDurability;
import io.cairn.log.ratis.storage.LogFileDurability;
import io.cairn.log.ratis.storage.TermDurability;
import io.cairn.log.transport.PeerHandler;
import io.cairn.statemachine.Configuration;
import io.cairn.tls.endpoint.TlsEndpoint;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.server.storage.RaftStorage;
import org.jspecify.annotations.Nullable;

/** Runs Ratis behind the peer port, with Cairn's repairs around it. Thread-safe. */
public final class RatisServer implements AutoCloseable {
    private static final Duration START_TIMEOUT = Duration.ofSeconds(60);

    /**
     * @param directory Ratis' storage directory
     * @param id this peer's Raft id
     * @param listen the peer port; null for none
     * @param tls null for plaintext
     */
    public record Options(
            Path directory,
            long id,
            @Nullable InetSocketAddress listen,
            Duration electionTimeout,
            @Nullable TlsEndpoint tls,
            MemoryPlan memory) {
        Options(Path directory, long id, String host, int port, Duration electionTimeout) {
            this(directory, id, new InetSocketAddress(host, port), electionTimeout, null, MemoryPlan.DEFAULT);
        }
    }

    /**
     * What Ratis is connected to.
     *
     * @param log shows Ratis' state once there is a cluster
     * @param handler serves the calls on the peer port that are not Raft's
     * @param paused whether a peer, this one included, accepts no entries for lack of disk space; called for every message
     * @param pipelining whether all members accept requests that overlap; called for every message
     */
    public record Connections(
            RatisLog log,
            LogConsumer consumer,
            PeerHandler handler,
            LongPredicate paused,
            BooleanSupplier pipelining) {}

    private final Options options;
    private final RatisLog log;
    private final RaftServer server;
    private final TermDurability durability;
    private final ConfigurationDurability configurations = new ConfigurationDurability();
    private final EntryPause pause;
    private final RaftCallGuard guard;
    private final Replicators replicators;
    private final RaftRpc rpc;
    private final PeerTraffic traffic;

    /** One thread serves both: the watchdog acts only on a leader, the election timer only on a follower. */
    private final Scheduler timers = new ThreadScheduler("raft-timers");

    private volatile @Nullable ElectionTimer timer;

    RatisServer(
            Options options, Connections connections, long clusterId, Configuration members, TermDurability durability)
            throws IOException {
        this.options = options;
        this.log = connections.log();
        this.durability = durability;
        this.pause = new EntryPause(connections.paused());
        LogConsumer consumer = connections.consumer();
        CandidateOrder order = new CandidateOrder(log::term, options.electionTimeout());
        InstallReplies install = new InstallReplies(consumer);
        LogFileDurability logFiles = new LogFileDurability(durability.sync());
        traffic = new PeerTraffic(options.id());
        guard = new RaftCallGuard(log::division, durability, install, order, () -> pause.isPaused(options.id()));
        replicators = new Replicators(pause, connections.pipelining(), Clock.SYSTEM);
        rpc = new RaftRpc(
                options.listen(),
                options.tls(),
                new RaftService(
                        guard,
                        connections.handler(),
                        new DeadLeader(new Followed(), options.electionTimeout()),
                        traffic),
                new VoteRequests(durability, order, consumer),
                replicators,
                traffic);
        RaftServer.Builder builder = RaftServer.newBuilder()
                .setServerId(RaftIds.peerId(options.id()))
                .setProperties(RaftSettings.properties(options))
                .setParameters(RaftRpcType.parameters(rpc))
                .setOption(RaftStorage.StartupOption.RECOVER)
                .setStateMachineRegistry(gid ->
                        new RatisStateMachine(consumer, log::term, durability, configurations, logFiles, install));
        if (clusterId != 0) {
            durability.watch(RatisLog.directory(options.directory(), clusterId));
            builder.setGroup(RaftGroups.group(clusterId, members));
        }
        this.server = builder.build();
    }

    /**
     * Prepares the log.
     *
     * @param clusterId 0 if this peer has no cluster yet; {@link #createLog} supplies it later
     * @param members the initial configuration, if there is a cluster
     */
    public static RatisServer open(Options options, Connections connections, long clusterId, Configuration members)
            throws IOException {
        return new RatisServer(
                options, connections, clusterId, members, new TermDurability(connections.consumer()::failed));
    }

    public RatisLog log() {
        return log;
    }

    /** Opens the peer port and, when there is a cluster, the log. Raft calls are rejected until {@link #acceptRaftCalls}. */
    public void start(long clusterId) throws IOException {
        server.start();
        if (clusterId != 0) {
            openLog(clusterId);
        }
    }

    /** Creates the log for this peer's new cluster. Blocks. Raft calls are rejected until {@link #acceptRaftCalls}. */
    public void createLog(long clusterId, Configuration members) throws IOException {
        durability.watch(RatisLog.directory(options.directory(), clusterId));
        GroupManagementRequest add = GroupManagementRequest.newAdd(
                ClientId.randomId(), server.getId(), 1, RaftGroups.group(clusterId, members), false);
        await(server.groupManagementAsync(add));
        openLog(clusterId);
    }

    /** Starts accepting Raft calls. Everything written so far must already be crash-safe. */
    public void acceptRaftCalls() {
        durability.open();
    }

    /** Rejects Raft messages from these peers, by Raft id. For tests. */
    public void rejectCallsFrom(LongPredicate senders) {
        guard.rejectCallsFrom(senders);
    }

    /** Adds the repairs that need a running division, and opens the log to the rest of the peer. */
    private void openLog(long clusterId) throws IOException {
        Division division = server.getDivision(RaftIds.groupId(clusterId));
        Duration timeout = options.electionTimeout();
        configurations.known(division.getRaftConf().getLogEntryIndex());
        ApplySignal.install(division);
        FollowerMonitor followers = new FollowerMonitor(division, pause, successor -> log.transfer(successor, timeout));
        log.open(new RatisLog.Running(division, replicators, followers, configurations));
        new QuorumWatchdog(followers, timeout, Clock.SYSTEM).start(timers);
        ElectionTimer started = new ElectionTimer(division, timeout, Clock.SYSTEM);
        started.start(timers);
        timer = started;
    }

    private final class Followed implements DeadLeader.Followed {
        @Override
        public @Nullable String addressOf(RaftPeerId peer) {
            Division current = log.division();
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

    private static void await(CompletableFuture<?> future) throws IOException {
        try {
            future.get(START_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw new IOException(e.getCause());
        } catch (TimeoutException e) {
            throw new IOException("the log was not created within " + START_TIMEOUT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted");
        }
    }

    /** Closes the log once all committed entries are applied. Blocks. */
    @Override
    public void close() throws IOException {
        timers.close();
        Division division = log.division();
        if (division != null) {
            CacheEviction.stop(division);
        }
        try {
            server.close();
        } finally {
            traffic.close();
        }
    }
}
