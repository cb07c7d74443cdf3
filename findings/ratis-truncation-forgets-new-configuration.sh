#!/usr/bin/env bash
# Apache Ratis 3.3.1: a follower ignores the configurations in an append that replaces entries of its log, although it
# stores and acknowledges them. It keeps the earlier members. All requests arrive once and in order, unlike in
# ratis-late-append-reverts-configuration.sh.
#
# In Raft, a server uses the last configuration in its log. Ratis applies a request's configurations before it changes
# the log. The truncation then removes all configurations at or after the conflicting index, including the new ones.
#
# The program below starts with three voters. A new leader sends a follower entries 1 to 3, which add a fourth voter. In
# the second run, the follower has an uncommitted entry 1 from the old leader. "In use" is the result of getRaftConf()
# after the follower has applied entry 3:
#   without a conflict: SUCCESS, the log's last configuration is entry 3 with 4 voters, in use is entry 3 with 4 voters
#   with a conflict: SUCCESS, the log's last configuration is entry 3 with 4 voters, in use is entry 0 with 3 voters
# Workaround: after an append that overlaps the log, set the configuration again from the log.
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
  <artifactId>truncation-forgets-new-configuration</artifactId>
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

cat >Truncation.java <<'JAVA'
import java.io.File;
import java.util.List;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.*;
import org.apache.ratis.protocol.*;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.impl.BaseStateMachine;

public class Truncation {
    static final RaftGroupId GROUP = RaftGroupId.randomId();
    static final List<RaftPeer> FOUR = List.of(peer("follower", 1), peer("old-leader", 2), peer("new-leader", 3), peer("fourth", 4));
    static final List<RaftPeer> THREE = FOUR.subList(0, 3);

    public static void main(String[] arguments) throws Exception {
        run(false);
        run(true);
        Runtime.getRuntime().halt(0);
    }

    static void run(boolean conflict) throws Exception {
        RaftServer server = start(new File("data-" + conflict));
        AppendEntriesRequestProto.Builder first = request(FOUR.get(1), 1).addEntries(configuration(1, 0, List.of(), THREE));
        if (conflict) {
            first.addEntriesBuilder().setTerm(1).setIndex(1).getStateMachineLogEntryBuilder()
                    .setClientId(ClientId.randomId().toByteString());
        }
        server.appendEntries(first.build());
        AppendEntriesReplyProto reply = server.appendEntries(request(FOUR.get(2), 2)
                .setPreviousLog(TermIndex.valueOf(1, 0).toProto())
                .addEntries(configuration(2, 1, List.of(), THREE))
                .addEntries(configuration(2, 2, THREE, FOUR))
                .addEntries(configuration(2, 3, List.of(), FOUR))
                .setLeaderCommit(3)
                .build());
        RaftServer.Division division = server.getDivision(GROUP);
        while (division.getInfo().getLastAppliedIndex() < 3) {
            Thread.sleep(10);
        }
        LogEntryProto last = division.getRaftLog().get(division.getRaftLog().getNextIndex() - 1);
        RaftConfiguration used = division.getRaftConf();
        System.out.println((conflict ? "with" : "without") + " a conflict: " + reply.getResult()
                + ", the log's last configuration is entry " + last.getIndex() + " with " + last.getConfigurationEntry().getPeersCount()
                + " voters, in use is entry " + used.getLogEntryIndex() + " with " + used.getCurrentPeers().size() + " voters");
        server.close();
    }

    static RaftServer start(File storage) throws Exception {
        RaftProperties properties = new RaftProperties();
        properties.set("raft.grpc.server.host", "127.0.0.1");
        // No election timeouts during the experiment.
        for (String timeout : List.of("timeout.min", "timeout.max", "first-election.timeout.min", "first-election.timeout.max")) {
            properties.set("raft.server.rpc." + timeout, timeout.endsWith("min") ? "100s" : "200s");
        }
        RaftServerConfigKeys.setStorageDir(properties, List.of(storage));
        RaftServer server = RaftServer.newBuilder()
                .setServerId(FOUR.get(0).getId())
                .setGroup(RaftGroup.valueOf(GROUP, THREE))
                .setProperties(properties)
                .setStateMachine(new BaseStateMachine())
                .build();
        server.start();
        return server;
    }

    static RaftPeer peer(String id, int port) {
        return RaftPeer.newBuilder().setId(id).setAddress("127.0.0.1:" + port).build();
    }

    static AppendEntriesRequestProto.Builder request(RaftPeer leader, long term) {
        return AppendEntriesRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(leader.getId().toByteString())
                        .setReplyId(FOUR.get(0).getId().toByteString())
                        .setRaftGroupId(RaftGroupIdProto.newBuilder().setId(GROUP.toByteString())))
                .setLeaderTerm(term);
    }

    /** With old voters, it is a joint configuration. */
    static LogEntryProto configuration(long term, long index, List<RaftPeer> oldVoters, List<RaftPeer> voters) {
        LogEntryProto.Builder entry = LogEntryProto.newBuilder().setTerm(term).setIndex(index);
        oldVoters.forEach(peer -> entry.getConfigurationEntryBuilder().addOldPeers(peer.getRaftPeerProto()));
        voters.forEach(peer -> entry.getConfigurationEntryBuilder().addPeers(peer.getRaftPeerProto()));
        return entry.build();
    }
}
JAVA

mvn -B -ntp -q dependency:build-classpath -Dmdep.outputFile=classpath
javac -cp "$(cat classpath)" Truncation.java
timeout 180 java -cp ".:$(cat classpath)" Truncation 2>errors | tee answers || { cat errors >&2; exit 1; }

diff answers - <<'TXT' || { echo "Ratis 3.3.1 behaves differently now" >&2; exit 1; }
without a conflict: SUCCESS, the log's last configuration is entry 3 with 4 voters, in use is entry 3 with 4 voters
with a conflict: SUCCESS, the log's last configuration is entry 3 with 4 voters, in use is entry 0 with 3 voters
TXT
