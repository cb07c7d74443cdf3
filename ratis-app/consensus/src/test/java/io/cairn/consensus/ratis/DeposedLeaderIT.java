package io.cairn.consensus.ratis;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.consensus.ratis.convert.RaftIds;
import io.cairn.consensus.transport.RpcMethod;
import io.cairn.store.batch.Entry;
import io.cairn.store.batch.EntryCodec;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.testkit.Await;
import io.cairn.testkit.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a real leader that learns of its successor from an append. Indices are in Ratis' numbering. */
class DeposedLeaderIT {
    private static final long CLUSTER = 9;
    private static final long OWN = 1;
    private static final long SUCCESSOR = 2;

    /** The point at which Ratis has received an append, but has not stepped down yet. */
    private static final String BEFORE_TERM_CHECK = "RaftServerImpl.appendEntries";

    private final int port = Ports.free();
    private final Delivered delivered = new Delivered();
    private final ScriptedPeer successor = new AcknowledgesOnlyTheFirstEntry();
    private List<Participant> voters;
    private RatisServer server;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        voters = List.of(
                new Participant(OWN, "127.0.0.1:" + port, true), new Participant(SUCCESSOR, successor.listen(), true));
        server = delivered.raft(
                new RatisServer.Options(directory, OWN, "127.0.0.1", port, Duration.ofSeconds(5)),
                CLUSTER,
                new Configuration(voters, List.of()));
        server.start(CLUSTER);
        server.acceptRaftCalls();
        Await.until("it leads", server.raft()::leadsReady);
    }

    @AfterEach
    void stop() throws IOException {
        CodeInjectionForTesting.remove(BEFORE_TERM_CHECK);
        List<String> failures = List.copyOf(delivered.failures);
        server.close();
        successor.close();
        assertEquals(List.of(), failures);
    }

    /** The append continues the Raft log when it arrives, but has to truncate the proposal by the time it is added. */
    @Test
    void shouldUseTheSuccessorsConfigurationIfAProposalTakesItsIndexFirst() throws Exception {
        long term = server.raft().term();
        CodeInjectionForTesting.put(BEFORE_TERM_CHECK, (local, remote, arguments) -> {
            assertDoesNotThrow(
                    () -> server.raft().append(term, new Entry(0, List.of()), EntryCodec.encode(0, List.of())));
            return true;
        });

        assertEquals(AppendResult.SUCCESS, send(addThirdVoter(TermIndex.valueOf(term, 0))));

        assertEquals(3, server.raft().configuration().current().size());
    }

    @Test
    void shouldFollowASuccessorWhoseAppendLeavesAGap() throws Exception {
        long term = server.raft().term();

        assertEquals(AppendResult.INCONSISTENCY, send(addThirdVoter(TermIndex.valueOf(term, 5))));

        assertEquals(SUCCESSOR, server.raft().leader());
        assertEquals(2, server.raft().configuration().current().size());
    }

    private AppendResult send(AppendEntriesRequestProto append) throws IOException {
        return AppendEntriesReplyProto.parseFrom(ScriptedPeer.send(port, RpcMethod.APPEND_ENTRIES, append))
                .getResult();
    }

    private AppendEntriesRequestProto addThirdVoter(TermIndex previous) {
        RaftConfigurationProto.Builder configuration = RaftConfigurationProto.newBuilder();
        voters.forEach(voter -> configuration.addPeers(RaftIds.peer(voter).getRaftPeerProto()));
        configuration.addPeers(
                RaftIds.peer(new Participant(3, "127.0.0.1:1", true)).getRaftPeerProto());
        long term = previous.getTerm() + 1;
        return new ForgedHeartbeat(CLUSTER, term, SUCCESSOR, OWN, 0)
                .request().toBuilder()
                        .setPreviousLog(previous.toProto())
                        .addEntries(LogEntryProto.newBuilder()
                                .setTerm(term)
                                .setIndex(previous.getIndex() + 1)
                                .setConfigurationEntry(configuration))
                        .build();
    }

    /** Lets the leader become ready, but does not let it commit a proposal. */
    private static final class AcknowledgesOnlyTheFirstEntry extends ScriptedPeer {
        @Override
        AppendEntriesReplyProto append(AppendEntriesRequestProto request) throws IOException {
            boolean heartbeat = request.getEntriesCount() == 0;
            if (!heartbeat && request.getEntries(0).getIndex() > 0) {
                throw new IOException("lost");
            }
            return AppendEntriesReplyProto.newBuilder()
                    .setTerm(request.getLeaderTerm())
                    .setMatchIndex(heartbeat ? -1 : 0)
                    .setFollowerCommit(request.getLeaderCommit())
                    .build();
        }
    }
}
