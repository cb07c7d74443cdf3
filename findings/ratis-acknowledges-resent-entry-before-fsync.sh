#!/usr/bin/env bash
# Apache Ratis 3.3.1: with raft.server.log.append-entries.compose.enabled=false, a follower acknowledges an entry that
# it has not fsynced, if the leader sends it twice. A leader does so after a broken connection.
#
# The second copy matches the log in memory, so there is nothing to write and the reply is immediate. The setting
# appears to control only threading, but it also affects durability.
#
# The program below blocks the follower's flush, sends entry 0 twice, and prints the second reply:
#   compose true: SUCCESS, match index 0, flushed up to 0
#   compose false: SUCCESS, match index 0, flushed up to -1
# Workaround: reject entries while an earlier request is still pending.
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
  <artifactId>resend</artifactId>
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

cat >Resend.java <<'JAVA'
import java.io.File;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.*;
import org.apache.ratis.protocol.*;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.statemachine.impl.BaseStateMachine;

public class Resend extends BaseStateMachine {
    /** Stands in for a slow disk: Ratis waits for this before it writes the log. */
    @Override
    public CompletableFuture<Void> flush(long index) {
        return new CompletableFuture<Void>().completeOnTimeout(null, 8, TimeUnit.SECONDS);
    }

    public static void main(String[] arguments) throws Exception {
        RaftProperties properties = new RaftProperties();
        properties.set("raft.server.log.append-entries.compose.enabled", arguments[0]);
        properties.set("raft.grpc.server.host", "127.0.0.1");
        RaftServerConfigKeys.setStorageDir(properties, List.of(new File("data-" + arguments[0])));
        RaftPeer follower = RaftPeer.newBuilder().setId("follower").setAddress("127.0.0.1:1").build();
        RaftPeer leader = RaftPeer.newBuilder().setId("leader").setAddress("127.0.0.1:2").build();
        RaftGroupId group = RaftGroupId.randomId();
        RaftServer server = RaftServer.newBuilder()
                .setServerId(follower.getId())
                .setGroup(RaftGroup.valueOf(group, follower, leader))
                .setProperties(properties)
                .setStateMachine(new Resend())
                .build();
        server.start();
        AppendEntriesRequestProto append = AppendEntriesRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(leader.getId().toByteString())
                        .setReplyId(follower.getId().toByteString())
                        .setRaftGroupId(RaftGroupIdProto.newBuilder().setId(group.toByteString())))
                .setLeaderTerm(1)
                .setLeaderCommit(-1)
                .addEntries(LogEntryProto.newBuilder().setTerm(1).setMetadataEntry(MetadataProto.getDefaultInstance()))
                .build();
        server.appendEntriesAsync(append);
        AppendEntriesReplyProto second = server.appendEntriesAsync(append).join();
        long flushed = server.getDivision(group).getRaftLog().getFlushIndex();
        System.out.println("compose " + arguments[0] + ": " + second.getResult() + ", match index " + second.getMatchIndex() + ", flushed up to " + flushed);
        Runtime.getRuntime().halt(0);
    }
}
JAVA

mvn -B -ntp -q dependency:build-classpath -Dmdep.outputFile=classpath
javac -cp "$(cat classpath)" Resend.java
for compose in true false; do
  timeout 60 java -cp ".:$(cat classpath)" Resend "$compose"
done 2>errors | tee answers || { cat errors >&2; exit 1; }

diff answers - <<'TXT' || { echo "Ratis 3.3.1 behaves differently now" >&2; exit 1; }
compose true: SUCCESS, match index 0, flushed up to 0
compose false: SUCCESS, match index 0, flushed up to -1
TXT
