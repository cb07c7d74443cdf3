package io.cairn.consensus.ratis.rpc;

import io.cairn.consensus.ratis.workaround.VoteRequests;
import io.cairn.consensus.transport.PeerPort;
import io.cairn.consensus.transport.PeerTransport;
import io.cairn.consensus.transport.RpcMethod;
import io.cairn.tls.endpoint.TlsEndpoint;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.ServerFactory;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Ratis' view of the network: the peer port, election requests, and a {@link Replicator} per follower. Thread-safe. */
public final class RaftRpc implements RaftServerRpc, ServerFactory {
    private static final Logger LOG = LoggerFactory.getLogger(RaftRpc.class);

    private final @Nullable InetSocketAddress address;
    private final @Nullable TlsEndpoint tls;
    private final RaftService service;
    private final VoteRequests votes;
    private final Replicators replicators;
    private final PeerTraffic traffic;
    private final Map<RaftPeerId, String> addresses = new ConcurrentHashMap<>();
    private final RaftClient elections;
    private volatile @Nullable PeerPort port;
    private volatile Network network = new Transport();

    /** How vote requests and entries reach the other peers. */
    public interface Network {
        /** Sends the request once. */
        CompletableFuture<RequestVoteReplyProto> requestVote(RequestVoteRequestProto request, Duration timeout);

        FollowerLink link(RaftPeerId follower);
    }

    private final class Transport implements Network {
        @Override
        public CompletableFuture<RequestVoteReplyProto> requestVote(RequestVoteRequestProto request, Duration timeout) {
            RaftPeerId voter = RaftPeerId.valueOf(request.getServerRequest().getReplyId());
            return elections.send(voter, RpcMethod.REQUEST_VOTE, request, RequestVoteReplyProto.parser(), timeout);
        }

        @Override
        public FollowerLink link(RaftPeerId follower) {
            return new TransportLink(client("replicator"), follower, traffic.roundTrips(follower));
        }
    }

    /**
     * @param address the address of the peer port; null for none
     * @param tls null for plaintext
     */
    public RaftRpc(
            @Nullable InetSocketAddress address,
            @Nullable TlsEndpoint tls,
            RaftService service,
            VoteRequests votes,
            Replicators replicators,
            PeerTraffic traffic) {
        this.address = address;
        this.tls = tls;
        this.service = service;
        this.votes = votes;
        this.replicators = replicators;
        this.traffic = traffic;
        this.elections = client("elections");
    }

    /**
     * Replaces the network. This is for tests that schedule all threads, and therefore cannot have a thread that waits
     * for a socket.
     */
    public void sendThrough(Network scripted) {
        network = scripted;
    }

    private RaftClient client(String thread) {
        return new RaftClient(new PeerTransport(thread, tls), addresses, traffic);
    }

    @Override
    public RaftServerRpc newRaftServerRpc(RaftServer server) {
        return this;
    }

    @Override
    public LogAppender newLogAppender(Division division, LeaderState leader, FollowerInfo follower) {
        return replicators.add(division, leader, follower, network.link(follower.getId()));
    }

    @Override
    public void notifyNotLeader(RaftGroupId group) {
        replicators.clear();
    }

    @Override
    public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
        return votes.send(request, timeout -> network.requestVote(request, timeout));
    }

    @Override
    public StartLeaderElectionReplyProto startLeaderElection(StartLeaderElectionRequestProto request)
            throws IOException {
        return elections.call(
                request.getServerRequest(), RpcMethod.START_ELECTION, request, StartLeaderElectionReplyProto.parser());
    }

    @Override
    public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request) {
        throw new UnsupportedOperationException("only a Replicator sends entries");
    }

    @Override
    public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) {
        throw new UnsupportedOperationException("only a Replicator requests installs");
    }

    /** Does nothing, because the transport reconnects automatically. */
    @Override
    public void handleException(RaftPeerId peer, Exception failure, boolean reconnect) {}

    /** Called for every configuration as it arrives, on the leader and on followers. */
    @Override
    public void addRaftPeers(Collection<RaftPeer> peers) {
        for (RaftPeer peer : peers) {
            String before = addresses.put(peer.getId(), peer.getAddress());
            if (before != null && !before.equals(peer.getAddress())) {
                LOG.info("the address of {} changed from {} to {}", peer.getId(), before, peer.getAddress());
            }
        }
    }

    @Override
    public @Nullable InetSocketAddress getInetSocketAddress() {
        return address;
    }

    @Override
    public RpcType getRpcType() {
        return new RaftRpcType();
    }

    @Override
    public void start() throws IOException {
        if (address != null) {
            port = new PeerPort(address, tls, service::newResponder);
        }
    }

    @Override
    public void close() {
        PeerPort open = port;
        if (open != null) {
            open.close();
        }
        elections.transport().close();
        service.close();
    }
}
