#!/usr/bin/env bash
# Apache Ratis 3.3.1: a follower can vote for a candidate that lacks an entry, and then acknowledge that entry to the
# old leader. With three voters, the old leader can commit the entry while the candidate is elected without it.
#
# In Raft, a follower checks the term and appends atomically. Ratis checks the term under the lock that also guards
# voting, but appends the entries after releasing that lock. The default of
# raft.server.log.append-entries.compose.enabled does not prevent this.
#
# The program below holds the log's write lock, to simulate a thread that is descheduled between the two steps. It sends
# entry 0 in term 1, and meanwhile requests a vote in term 2 with an empty log:
#   vote in term 2 for an empty log: granted
#   reply to the leader of term 1: SUCCESS, match index 0
# Workaround: guard requestVote and appendEntriesAsync with one lock, and disable that setting so that the entries are
# appended within the call.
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
  <artifactId>late-entry</artifactId>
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

cat >LateEntry.java <<'JAVA'
import java.io.File;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.*;
import org.apache.ratis.protocol.*;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.statemachine.impl.BaseStateMachine;

public class LateEntry {
    static final RaftGroupId GROUP = RaftGroupId.randomId();
    static final RaftPeer FOLLOWER = peer("follower", 1);
    static final RaftPeer LEADER = peer("leader", 2);
    static final RaftPeer CANDIDATE = peer("candidate", 3);

    public static void main(String[] arguments) throws Exception {
        RaftProperties properties = new RaftProperties();
        properties.set("raft.grpc.server.host", "127.0.0.1");
        properties.set("raft.server.log.append-entries.compose.enabled", arguments[0]);
        // Otherwise the check of the request would already wait for the write lock.
        properties.set("raft.server.log.read.lock.enabled", "false");
        // The follower does not campaign during the experiment.
        for (String timeout : List.of("timeout.min", "timeout.max", "first-election.timeout.min", "first-election.timeout.max")) {
            properties.set("raft.server.rpc." + timeout, timeout.endsWith("min") ? "100s" : "200s");
        }
        RaftServerConfigKeys.setStorageDir(properties, List.of(new File("data-" + arguments[0])));
        RaftServer server = RaftServer.newBuilder()
                .setServerId(FOLLOWER.getId())
                .setGroup(RaftGroup.valueOf(GROUP, FOLLOWER, LEADER, CANDIDATE))
                .setProperties(properties)
                .setStateMachine(new BaseStateMachine())
                .build();
        server.start();
        RaftServer.Division division = server.getDivision(GROUP);
        FutureTask<AppendEntriesReplyProto> append = new FutureTask<>(() -> server.appendEntries(AppendEntriesRequestProto.newBuilder()
                .setServerRequest(from(LEADER))
                .setLeaderTerm(1)
                .setLeaderCommit(-1)
                .addEntries(LogEntryProto.newBuilder().setTerm(1).setMetadataEntry(MetadataProto.getDefaultInstance()))
                .build()));
        try (AutoCloseable held = ((RaftLogBase) division.getRaftLog()).writeLock()) {
            new Thread(append).start();
            while (division.getInfo().getCurrentTerm() < 1) {
                Thread.sleep(10);
            }
            RequestVoteReplyProto vote = server.requestVote(
                    RequestVoteRequestProto.newBuilder().setServerRequest(from(CANDIDATE)).setCandidateTerm(2).build());
            System.out.println("vote in term " + vote.getTerm() + " for an empty log: " + (vote.getServerReply().getSuccess() ? "granted" : "refused"));
        }
        AppendEntriesReplyProto reply = append.get();
        System.out.println("reply to the leader of term 1: " + reply.getResult() + ", match index " + reply.getMatchIndex());
        Runtime.getRuntime().halt(0);
    }

    static RaftPeer peer(String id, int port) {
        return RaftPeer.newBuilder().setId(id).setAddress("127.0.0.1:" + port).build();
    }

    static RaftRpcRequestProto.Builder from(RaftPeer sender) {
        return RaftRpcRequestProto.newBuilder()
                .setRequestorId(sender.getId().toByteString())
                .setReplyId(FOLLOWER.getId().toByteString())
                .setRaftGroupId(RaftGroupIdProto.newBuilder().setId(GROUP.toByteString()));
    }
}
JAVA

mvn -B -ntp -q dependency:build-classpath -Dmdep.outputFile=classpath
javac -cp "$(cat classpath)" LateEntry.java
for compose in true false; do
  timeout 60 java -cp ".:$(cat classpath)" LateEntry "$compose" 2>errors | tee answers || { cat errors >&2; exit 1; }
  diff answers - <<'TXT' || { echo "Ratis 3.3.1 behaves differently now" >&2; exit 1; }
vote in term 2 for an empty log: granted
reply to the leader of term 1: SUCCESS, match index 0
TXT
done
