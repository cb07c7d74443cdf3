#!/usr/bin/env bash
# Apache Ratis 3.3.1: a server can become the leader of a term in which nobody voted for it, on the votes of an earlier
# term.
#
# The election thread checks that it has won and that its term is still current, and only then takes the server's
# monitor to become leader. Under the monitor, it checks only that the server is a candidate. That check also passes if
# the server has meanwhile followed another leader and begun a new election.
#
# The program below holds that monitor, to simulate an election thread that is descheduled before taking it. The server
# wins term 2 with the vote of a real second server, which is then closed. It follows a leader of term 3, which hands
# its leadership over. No other server runs in term 4:
#   with a majority: CANDIDATE in term 2
#   after an append: FOLLOWER in term 3
#   after the transfer: CANDIDATE in term 4
#   once the first election goes on: LEADER in term 4
# Workaround: count the votes of each term outside Ratis, and stop a server that leads without a majority of them.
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
  <artifactId>old-election-wins-later-term</artifactId>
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

cat >OldElection.java <<'JAVA'
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.*;
import org.apache.ratis.protocol.*;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.impl.BaseStateMachine;

public class OldElection {
    static final RaftGroupId GROUP = RaftGroupId.randomId();
    static final List<RaftPeer> PEERS = List.of(peer("candidate"), peer("voter"), peer("leader"));
    static final RaftPeer LEADER = PEERS.get(2);
    static final TermIndex FIRST = TermIndex.valueOf(1, 0);

    public static void main(String[] arguments) throws Exception {
        RaftServer server = start(PEERS.get(0));
        RaftServer voter = start(PEERS.get(1));
        server.appendEntries(append(LEADER, server, 1, 0).build());
        voter.appendEntries(append(LEADER, voter, 1, 0).build());
        DivisionInfo info = server.getDivision(GROUP).getInfo();
        var log = server.getDivision(GROUP).getRaftLog();
        synchronized (server.getDivision(GROUP)) {
            transfer(LEADER, server, FIRST);
            await(() -> Thread.getAllStackTraces().values().stream()
                    .anyMatch(stack -> stack.length > 0 && stack[0].getMethodName().equals("changeToLeader")));
            voter.close();
            report("with a majority", info);
            // The new leader's heartbeat names an entry that the server lacks, and the next request brings it.
            TermIndex second = TermIndex.valueOf(3, 1);
            server.appendEntriesAsync(append(LEADER, server, 3, 1).clearEntries().setPreviousLog(second.toProto()).build());
            server.appendEntriesAsync(append(LEADER, server, 3, 1).setPreviousLog(FIRST.toProto()).build());
            await(() -> second.equals(log.getLastEntryTermIndex()));
            report("after an append", info);
            transfer(LEADER, server, second);
            report("after the transfer", info);
        }
        await(() -> !info.isCandidate());
        report("once the first election goes on", info);
        Runtime.getRuntime().halt(0);
    }

    static void report(String when, DivisionInfo info) {
        System.out.println(when + ": " + info.getCurrentRole() + " in term " + info.getCurrentTerm());
    }

    static RaftServer start(RaftPeer peer) throws Exception {
        RaftProperties properties = new RaftProperties();
        properties.set("raft.grpc.server.host", "127.0.0.1");
        properties.set("raft.grpc.server.port", peer.getAddress().split(":")[1]);
        // No election timeouts during the experiment.
        for (String timeout : List.of("timeout.min", "timeout.max", "first-election.timeout.min", "first-election.timeout.max")) {
            properties.set("raft.server.rpc." + timeout, timeout.endsWith("min") ? "100s" : "200s");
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
javac -cp "$(cat classpath)" OldElection.java
timeout 180 java -cp ".:$(cat classpath)" OldElection 2>errors | tee answers || { cat errors >&2; exit 1; }

diff answers - <<'TXT' || { echo "Ratis 3.3.1 behaves differently now" >&2; exit 1; }
with a majority: CANDIDATE in term 2
after an append: FOLLOWER in term 3
after the transfer: CANDIDATE in term 4
once the first election goes on: LEADER in term 4
TXT
