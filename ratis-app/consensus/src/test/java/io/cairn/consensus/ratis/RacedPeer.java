package io.cairn.consensus.ratis;

import io.cairn.consensus.MemoryPlan;
import io.cairn.consensus.ratis.RaceHistory.Acknowledged;
import io.cairn.consensus.ratis.RaceHistory.Message;
import io.cairn.consensus.ratis.RaceHistory.Stopped;
import io.cairn.consensus.ratis.RaceHistory.Stored;
import io.cairn.consensus.ratis.RaceHistory.Voted;
import io.cairn.consensus.ratis.RaceNetwork.Answer;
import io.cairn.consensus.ratis.convert.RaftIds;
import io.cairn.consensus.ratis.storage.RaftLogFiles;
import io.cairn.consensus.ratis.workaround.RaftCallGuard;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.model.EntryId;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * One of three voters, with a real Raft log, and the requests that the other two can send to it. Indices are in Ratis'
 * numbering.
 */
final class RacedPeer {
    static final Duration ELECTION_TIMEOUT = Duration.ofMillis(200);

    /** All logs have this entry, the first configuration. */
    private static final TermIndex FIRST = TermIndex.valueOf(1, 0);

    private static final long SNAPSHOT_INDEX = 5;
    private static final long CLUSTER = 9;
    private static final long ID = 1;
    private static final List<Participant> VOTERS = List.of(
            new Participant(ID, "127.0.0.1:1", true),
            new Participant(2, "127.0.0.1:2", true),
            new Participant(3, "127.0.0.1:3", true));

    /** Another peer, as a leader or a candidate. */
    record Sender(long id, long term) {
        private AppendEntriesRequestProto.Builder request() {
            return new ForgedHeartbeat(CLUSTER, term, id, ID, 1).request().toBuilder();
        }
    }

    private final Path directory;
    private final RaceHistory history;
    private final RatisServer server;
    private final RaftCallGuard guard;

    /** @param answers how the other voters respond to this peer's vote requests, by term */
    RacedPeer(Path directory, RaceHistory history, LongFunction<Answer> answers) throws IOException {
        this.directory = directory;
        this.history = history;
        RatisServer.Options options =
                new RatisServer.Options(directory, ID, null, ELECTION_TIMEOUT, null, MemoryPlan.DEFAULT);
        server = new Consumer().raft(options, CLUSTER, new Configuration(VOTERS, List.of()));
        server.connect(new RaceNetwork(answers, this::sent));
        guard = server.guard();
    }

    /** The server is never closed, because Fray terminates its threads. */
    void follow(Sender leader) throws IOException {
        server.start(CLUSTER);
        server.acceptRaftCalls();
        guard.appendEntries(leader.request().addEntries(configuration(FIRST)).build())
                .join();
        heartbeat(leader);
    }

    void append(Sender leader) throws IOException {
        TermIndex entry = TermIndex.valueOf(leader.term(), FIRST.getIndex() + 1);
        AppendEntriesRequestProto request = leader.request()
                .setPreviousLog(FIRST.toProto())
                .addEntries(configuration(entry))
                .build();
        if (guard.appendEntries(request).join().getResult() == AppendResult.SUCCESS) {
            sent(new Acknowledged(leader.term(), entry));
        }
    }

    void heartbeat(Sender leader) throws IOException {
        guard.heartbeat(leader.request().setPreviousLog(FIRST.toProto()).build())
                .join();
    }

    void requestVote(Sender candidate) throws IOException {
        RequestVoteRequestProto request = RequestVoteRequestProto.newBuilder()
                .setServerRequest(candidate.request().getServerRequest())
                .setCandidateTerm(candidate.term())
                .setCandidateLastEntry(FIRST.toProto())
                .build();
        if (guard.requestVote(request).join().getServerReply().getSuccess()) {
            sent(new Voted(candidate.term(), candidate.id(), FIRST));
        }
    }

    /** Delivers a leadership transfer request that the leader sent while its Raft log had only the first entry. */
    void transfer(Sender leader) throws IOException {
        guard.startElection(StartLeaderElectionRequestProto.newBuilder()
                .setServerRequest(leader.request().getServerRequest())
                .setLeaderLastEntry(FIRST.toProto())
                .build());
    }

    /** Sends two requests, as a leader does. The first starts the fetch, and the second finds it complete. */
    void install(Sender leader) throws IOException {
        InstallSnapshotRequestProto request = new ForgedInstall(
                        CLUSTER, leader.term(), leader.id(), ID, SNAPSHOT_INDEX + 1)
                .request().toBuilder()
                        .setLastRaftConfigurationLogEntryProto(configuration(FIRST))
                        .build();
        guard.installSnapshot(request).join();
        guard.installSnapshot(request).join();
    }

    /** Reports the leader as dead, so that the election timer starts a campaign soon. */
    void suspect(Sender leader) {
        server.leaderDied(leader.id());
    }

    private synchronized void sent(Message message) {
        readDisk();
        history.add(message);
    }

    /**
     * Reads Cairn's copy of the Ratis metadata file, which is authoritative at startup. Uses a stream, because an
     * interrupt from Ratis would close a channel.
     */
    synchronized void readDisk() {
        Path copy = RatisLog.directory(directory, CLUSTER).resolve("raft-meta.copy");
        try (InputStream file = new FileInputStream(copy.toFile())) {
            Properties state = new Properties();
            state.load(file);
            history.add(new Stored(Long.parseLong(state.getProperty("term"))));
        } catch (IOException lost) {
            history.add(new Stored(-1));
        }
    }

    private static LogEntryProto configuration(TermIndex at) {
        LogEntryProto.Builder entry =
                LogEntryProto.newBuilder().setTerm(at.getTerm()).setIndex(at.getIndex());
        for (Participant voter : VOTERS) {
            entry.getConfigurationEntryBuilder().addPeers(RaftIds.peer(voter).getRaftPeerProto());
        }
        return entry.build();
    }

    private final class Consumer extends Delivered {
        private final EntryId snapshot = RaftIds.entryId(FIRST.getTerm(), SNAPSHOT_INDEX);

        @Override
        public CompletableFuture<EntryId> fetch(long leader, EntryId first, Configuration members) {
            return CompletableFuture.completedFuture(snapshot);
        }

        @Override
        public void install() throws IOException {
            RaftLogFiles files = RatisLog.files(directory, CLUSTER);
            files.discard(snapshot.index());
            files.startFrom(new Configuration(VOTERS, List.of()), snapshot.index());
            purgeLimit.reset(snapshot);
            last = snapshot;
        }

        @Override
        public void failed(String what, Throwable cause) {
            history.add(new Stopped(what + ": " + cause));
        }
    }
}
