#!/usr/bin/env bash
# Apache Ratis 3.3.1: a follower that receives an earlier AppendEntries request after a later one reverts to the earlier
# membership, although the later configuration entry stays in its log.
#
# In Raft, a request changes nothing if the follower already has its entries. Ratis also leaves the log unchanged.
# However, unless the request's first index is committed, it replaces all configurations at or after that index with
# those in the request.
#
# The program below sends entries 0 (two voters) and 1 (three voters), and then entry 0 again, as a delayed request
# would:
#   after entries 0 and 1: SUCCESS, last index 1, 3 voters
#   after entry 0 again: SUCCESS, last index 1, 2 voters
# Workaround: give a leader's requests sequence numbers, and reject a request that arrives after a later one.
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
  <artifactId>late-append</artifactId>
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

cat >LateAppend.java <<'JAVA'
import java.io.File;
import java.util.List;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.*;
import org.apache.ratis.protocol.*;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.statemachine.impl.BaseStateMachine;

public class LateAppend {
    static final RaftGroupId GROUP = RaftGroupId.randomId();
    static final List<RaftPeer> PEERS = List.of(peer("follower", 1), peer("leader", 2), peer("third", 3));

    public static void main(String[] arguments) throws Exception {
        RaftProperties properties = new RaftProperties();
        properties.set("raft.grpc.server.host", "127.0.0.1");
        // No elections during the experiment.
        for (String timeout : List.of("timeout.min", "timeout.max", "first-election.timeout.min", "first-election.timeout.max")) {
            properties.set("raft.server.rpc." + timeout, timeout.endsWith("min") ? "100s" : "200s");
        }
        RaftServerConfigKeys.setStorageDir(properties, List.of(new File("data")));
        RaftServer server = RaftServer.newBuilder()
                .setServerId(PEERS.get(0).getId())
                .setGroup(RaftGroup.valueOf(GROUP, PEERS.subList(0, 2)))
                .setProperties(properties)
                .setStateMachine(new BaseStateMachine())
                .build();
        server.start();
        append(server, "entries 0 and 1", configuration(0, 2), configuration(1, 3));
        append(server, "entry 0 again", configuration(0, 2));
        Runtime.getRuntime().halt(0);
    }

    static RaftPeer peer(String id, int port) {
        return RaftPeer.newBuilder().setId(id).setAddress("127.0.0.1:" + port).build();
    }

    static LogEntryProto configuration(long index, int voters) {
        LogEntryProto.Builder entry = LogEntryProto.newBuilder().setTerm(1).setIndex(index);
        PEERS.subList(0, voters).forEach(peer -> entry.getConfigurationEntryBuilder().addPeers(peer.getRaftPeerProto()));
        return entry.build();
    }

    static void append(RaftServer server, String what, LogEntryProto... entries) throws Exception {
        AppendEntriesReplyProto reply = server.appendEntries(AppendEntriesRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(PEERS.get(1).getId().toByteString())
                        .setReplyId(PEERS.get(0).getId().toByteString())
                        .setRaftGroupId(RaftGroupIdProto.newBuilder().setId(GROUP.toByteString())))
                .setLeaderTerm(1)
                .setLeaderCommit(-1)
                .addAllEntries(List.of(entries))
                .build());
        RaftServer.Division division = server.getDivision(GROUP);
        System.out.println("after " + what + ": " + reply.getResult() + ", last index " + (division.getRaftLog().getNextIndex() - 1)
                + ", " + division.getRaftConf().getCurrentPeers().size() + " voters");
    }
}
JAVA

mvn -B -ntp -q dependency:build-classpath -Dmdep.outputFile=classpath
javac -cp "$(cat classpath)" LateAppend.java
timeout 60 java -cp ".:$(cat classpath)" LateAppend 2>errors | tee answers || { cat errors >&2; exit 1; }

diff answers - <<'TXT' || { echo "Ratis 3.3.1 behaves differently now" >&2; exit 1; }
after entries 0 and 1: SUCCESS, last index 1, 3 voters
after entry 0 again: SUCCESS, last index 1, 2 voters
TXT
