#!/usr/bin/env bash
# Apache Ratis 3.3.1: a follower accepts startLeaderElection while an append is pending. It can be elected without the
# pending entry, and commit its own entry at the same index. The append then replaces the committed entry, and is
# acknowledged to the old leader. The race does not involve an incoming vote request.
#
# An append that makes a candidate step down waits for the election thread, after it checks the term and before it
# changes the log. That thread in turn waits for a vote. Delayed messages are therefore enough to cause the race, and
# the program below takes no lock and blocks no thread.
#
# The follower begins a pre-vote. The old leader accepts connections but does not respond, and the second voter rejects
# the pre-vote. Entry 1 of term 1 arrives, followed by the delayed request of an abandoned leadership transfer. The
# second voter, which is a real server, elects the follower:
#   LEADER of term 2, committed (t:2, i:1)
#   reply to the leader of term 1: SUCCESS, match index 1
#   the log now has (t:1, i:1)
# Workaround: guard appendEntriesAsync and startLeaderElection with one lock, and set
# raft.server.log.append-entries.compose.enabled to false.
#
# Needs Java 17 or newer and Maven. Exits with 0 if the behavior is reproduced.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"

cat >pom.xml <<'XML'
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>org.example</groupId>
  <artifactId>append-truncates-new-leaders-entry</artifactId>
  <version>1</version>
  <dependencies>
    <dependency>
      <groupId>org.apache.ratis</groupId>
      <artifactId>ratis-server</artifactId>
      <version>3.3.1</version>
    </dependency>
    <dependency>
      <groupId>org.apache.ratis</groupId>
      <artifactId>ratis-grpc</artifactId>
      <version>3.3.1</version>
    </dependency>
    <dependency>
      <groupId>org.apache.ratis</groupId>
      <artifactId>ratis-metrics-default</artifactId>
      <version>3.3.0</version>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-nop</artifactId>
      <version>2.0.17</version>
    </dependency>
  </dependencies>
</project>
XML

cat >PendingAppend.java <<'JAVA'
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.function.BooleanSupplier;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.*;
import org.apache.ratis.protocol.*;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.impl.BaseStateMachine;

public class PendingAppend {
    static final RaftGroupId GROUP = RaftGroupId.randomId();
    static final List<RaftPeer> PEERS = List.of(peer("follower"), peer("voter"), peer("leader"));
    static final RaftPeer LEADER = PEERS.get(2);
    static final TermIndex FIRST = TermIndex.valueOf(1, 0);

    public static void main(String[] arguments) throws Exception {
        ServerSocket silent = new ServerSocket(Integer.parseInt(LEADER.getAddress().split(":")[1]), 50, InetAddress.getLoopbackAddress());
        RaftServer voter = start(PEERS.get(1));
        voter.appendEntries(append(LEADER, voter, 1, 0).build());
        RaftServer server = start(PEERS.get(0));
        server.appendEntries(append(LEADER, server, 1, 0).build());
        DivisionInfo info = server.getDivision(GROUP).getInfo();
        var log = server.getDivision(GROUP).getRaftLog();
        Socket preVote = silent.accept();
        // The voter still trusts the old leader, and has refused by then. The election waits for the other reply.
        Thread.sleep(3000);
        FutureTask<AppendEntriesReplyProto> append =
                new FutureTask<>(() -> server.appendEntries(append(LEADER, server, 1, 1).setPreviousLog(FIRST.toProto()).build()));
        new Thread(append).start();
        await(info::isFollower);
        transfer(LEADER, server, FIRST);
        await(() -> log.getLastCommittedIndex() >= 1);
        System.out.println(info.getCurrentRole() + " of term " + info.getCurrentTerm() + ", committed " + log.getTermIndex(1));
        preVote.close();
        silent.close();
        AppendEntriesReplyProto reply = append.get();
        System.out.println("reply to the leader of term 1: " + reply.getResult() + ", match index " + reply.getMatchIndex());
        System.out.println("the log now has " + log.getTermIndex(1));
        Runtime.getRuntime().halt(0);
    }

    static RaftServer start(RaftPeer peer) throws Exception {
        RaftProperties properties = new RaftProperties();
        properties.set("raft.grpc.server.host", "127.0.0.1");
        properties.set("raft.grpc.server.port", peer.getAddress().split(":")[1]);
        properties.set("raft.server.rpc.request.timeout", "60s");
        // Only the follower's election timeout elapses.
        int seconds = peer == PEERS.get(0) ? 10 : 100;
        for (String timeout : List.of("timeout.min", "timeout.max", "first-election.timeout.min", "first-election.timeout.max")) {
            properties.set("raft.server.rpc." + timeout, (timeout.endsWith("min") ? seconds : seconds + 1) + "s");
        }
        RaftServerConfigKeys.setStorageDir(properties, List.of(new File(peer.getId().toString())));
        RaftServer server = RaftServer.newBuilder()
                .setServerId(peer.getId())
                .setGroup(RaftGroup.valueOf(GROUP, PEERS))
                .setProperties(properties)
                .setStateMachine(new BaseStateMachine())
                .build();
        server.start();
        return server;
    }

    static RaftPeer peer(String id) {
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return RaftPeer.newBuilder().setId(id).setAddress("127.0.0.1:" + free.getLocalPort()).build();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static RaftRpcRequestProto.Builder header(RaftPeer sender, RaftServer receiver) {
        return RaftRpcRequestProto.newBuilder()
                .setRequestorId(sender.getId().toByteString())
                .setReplyId(receiver.getId().toByteString())
                .setRaftGroupId(RaftGroupIdProto.newBuilder().setId(GROUP.toByteString()));
    }

    /** A leader's request with the configuration entry that begins its term. */
    static AppendEntriesRequestProto.Builder append(RaftPeer leader, RaftServer follower, long term, long index) {
        AppendEntriesRequestProto.Builder request =
                AppendEntriesRequestProto.newBuilder().setServerRequest(header(leader, follower)).setLeaderTerm(term);
        RaftConfigurationProto.Builder voters = request.addEntriesBuilder().setTerm(term).setIndex(index).getConfigurationEntryBuilder();
        PEERS.forEach(peer -> voters.addPeers(peer.getRaftPeerProto()));
        return request;
    }

    static void transfer(RaftPeer leader, RaftServer successor, TermIndex lastEntry) throws IOException {
        successor.startLeaderElection(StartLeaderElectionRequestProto.newBuilder()
                .setServerRequest(header(leader, successor))
                .setLeaderLastEntry(lastEntry.toProto())
                .build());
    }

    static void await(BooleanSupplier condition) throws InterruptedException {
        while (!condition.getAsBoolean()) {
            Thread.sleep(10);
        }
    }
}
JAVA

mvn -B -ntp -q dependency:build-classpath -Dmdep.outputFile=classpath
javac -cp "$(cat classpath)" PendingAppend.java
timeout 180 java -cp ".:$(cat classpath)" PendingAppend 2>errors | tee answers || { cat errors >&2; exit 1; }

diff answers - <<'TXT' || { echo "Ratis 3.3.1 behaves differently now" >&2; exit 1; }
LEADER of term 2, committed (t:2, i:1)
reply to the leader of term 1: SUCCESS, match index 1
the log now has (t:1, i:1)
TXT
