#!/usr/bin/env bash
# Apache Ratis 3.3.1: while a follower replaces entries of its log, it counts the new ones as flushed because the old
# ones were. A heartbeat then makes it commit and apply entries that are in none of its files.
#
# A follower commits no further than its flush index, so a state machine may assume that applied entries are durable on
# this server. However, the flush index is lowered only after the log's thread has finished the truncation, and the new
# entries are in memory before that.
#
# The program below sends a follower entries 0 to 2 of term 1. A new leader appends entries of term 2, and sends a
# heartbeat that commits them. The state machine delays truncate() and flush() to simulate a slow disk. In the second
# run, the new entries replace entries 1 and 2:
#   appended: the append is not done, flush index 2, applied (t:1, i:2)
#   replaced: the append is not done, flush index 2, applied (t:2, i:2)
# Workaround: pass no commit index to the follower while an append that overlaps its log is in progress.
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
  <artifactId>commits-unwritten-entries-during-truncation</artifactId>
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

cat >Unwritten.java <<'JAVA'
import java.io.File;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.*;
import org.apache.ratis.protocol.*;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.statemachine.impl.BaseStateMachine;

public class Unwritten {
    static final RaftGroupId GROUP = RaftGroupId.randomId();
    static final List<RaftPeer> THREE = List.of(peer("follower", 1), peer("old-leader", 2), peer("new-leader", 3));

    public static void main(String[] arguments) throws Exception {
        run(false);
        run(true);
        Runtime.getRuntime().halt(0);
    }

    static class SlowDisk extends BaseStateMachine {
        volatile CompletableFuture<Void> disk = CompletableFuture.completedFuture(null);

        @Override
        public CompletableFuture<Void> truncate(long index) {
            return disk;
        }

        @Override
        public CompletableFuture<Void> flush(long index) {
            return disk;
        }
    }

    static void run(boolean replace) throws Exception {
        SlowDisk machine = new SlowDisk();
        RaftServer server = start(new File("data-" + replace), machine);
        server.appendEntries(request(THREE.get(1), 1).addEntries(entry(1, 0)).addEntries(entry(1, 1)).addEntries(entry(1, 2)).build());
        RaftServer.Division division = server.getDivision(GROUP);
        RaftLog log = division.getRaftLog();

        machine.disk = new CompletableFuture<>();
        long previous = replace ? 0 : 2;
        TermIndex last = TermIndex.valueOf(2, previous + 2);
        CompletableFuture<?> append = server.appendEntriesAsync(request(THREE.get(2), 2)
                .setPreviousLog(TermIndex.valueOf(1, previous).toProto())
                .addEntries(entry(2, previous + 1))
                .addEntries(entry(2, previous + 2))
                .build());
        while (!log.contains(last)) {
            Thread.sleep(10);
        }
        server.appendEntries(request(THREE.get(2), 2).setPreviousLog(last.toProto()).setLeaderCommit(last.getIndex()).build());
        while (division.getInfo().getLastAppliedIndex() < log.getLastCommittedIndex()) {
            Thread.sleep(10);
        }
        System.out.println((replace ? "replaced" : "appended") + ": the append is " + (append.isDone() ? "done" : "not done")
                + ", flush index " + log.getFlushIndex() + ", applied " + machine.getLastAppliedTermIndex());
    }

    static RaftServer start(File storage, SlowDisk machine) throws Exception {
        RaftProperties properties = new RaftProperties();
        properties.set("raft.grpc.server.host", "127.0.0.1");
        // No election timeouts during the experiment.
        for (String timeout : List.of("timeout.min", "timeout.max", "first-election.timeout.min", "first-election.timeout.max")) {
            properties.set("raft.server.rpc." + timeout, timeout.endsWith("min") ? "100s" : "200s");
        }
        RaftServerConfigKeys.setStorageDir(properties, List.of(storage));
        RaftServer server = RaftServer.newBuilder()
                .setServerId(THREE.get(0).getId())
                .setGroup(RaftGroup.valueOf(GROUP, THREE))
                .setProperties(properties)
                .setStateMachine(machine)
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
                        .setReplyId(THREE.get(0).getId().toByteString())
                        .setRaftGroupId(RaftGroupIdProto.newBuilder().setId(GROUP.toByteString())))
                .setLeaderTerm(term);
    }

    static LogEntryProto entry(long term, long index) {
        LogEntryProto.Builder entry = LogEntryProto.newBuilder().setTerm(term).setIndex(index);
        THREE.forEach(peer -> entry.getConfigurationEntryBuilder().addPeers(peer.getRaftPeerProto()));
        return entry.build();
    }
}
JAVA

mvn -B -ntp -q dependency:build-classpath -Dmdep.outputFile=classpath
javac -cp "$(cat classpath)" Unwritten.java
timeout 180 java -cp ".:$(cat classpath)" Unwritten 2>errors | tee answers || { cat errors >&2; exit 1; }

diff answers - <<'TXT' || { echo "Ratis 3.3.1 behaves differently now" >&2; exit 1; }
appended: the append is not done, flush index 2, applied (t:1, i:2)
replaced: the append is not done, flush index 2, applied (t:2, i:2)
TXT
