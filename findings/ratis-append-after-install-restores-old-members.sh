#!/usr/bin/env bash
# Apache Ratis 3.3.1: after a follower has installed a snapshot, the next append can revert it to the membership that it
# had before the snapshot. It computes majorities from that membership until the leader's newest configuration entry
# arrives. This happens even if all requests arrive once and in order.
#
# In Raft, a snapshot carries the configuration as of its last entry. Ratis' install request carries the leader's newest
# configuration instead. Its index is often after the snapshot, because each new leader writes a configuration entry. An
# append removes all configurations at or after its first index, including the installed one.
#
# In the program below, a follower misses a change from three voters to five. It installs a snapshot that ends at entry
# 5 from a leader whose newest configuration is entry 20, and then receives entries 6 to 10:
#   after the install: SNAPSHOT_INSTALLED, 5 voters
#   after entries 6 to 10: SUCCESS, 3 voters
# Workaround: give the follower the snapshot's own configuration, at an index within the snapshot.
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
  <artifactId>append-after-install-restores-old-members</artifactId>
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

cat >OldMembers.java <<'JAVA'
import java.io.File;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.*;
import org.apache.ratis.protocol.*;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.FileListSnapshotInfo;
import org.apache.ratis.util.LifeCycle.State;

public class OldMembers {
    static final RaftGroupId GROUP = RaftGroupId.randomId();
    static final List<RaftPeer> PEERS =
            List.of(peer("follower", 1), peer("old-leader", 2), peer("new-leader", 3), peer("fourth", 4), peer("fifth", 5));
    static final TermIndex SNAPSHOT = TermIndex.valueOf(2, 5);

    public static void main(String[] arguments) throws Exception {
        RaftServer server = start();
        server.appendEntries(AppendEntriesRequestProto.newBuilder()
                .setServerRequest(from(PEERS.get(1)))
                .setLeaderTerm(1)
                .addEntries(configuration(1, 0, PEERS.subList(0, 3)))
                .build());
        report(server, "the install", install(server, 3, configuration(3, 20, PEERS)));
        report(server, "entries 6 to 10", server.appendEntries(entries(PEERS.get(2), 3, SNAPSHOT, 10).build()).getResult());
        Runtime.getRuntime().halt(0);
    }

    static void report(RaftServer server, String what, Object result) throws Exception {
        System.out.println("after " + what + ": " + result + ", " + server.getDivision(GROUP).getRaftConf().getCurrentPeers().size() + " voters");
    }

    static RaftServer start() throws Exception {
        RaftProperties properties = new RaftProperties();
        properties.set("raft.grpc.server.host", "127.0.0.1");
        RaftServerConfigKeys.Log.Appender.setInstallSnapshotEnabled(properties, false);
        // No election timeouts during the experiment.
        for (String timeout : List.of("timeout.min", "timeout.max", "first-election.timeout.min", "first-election.timeout.max")) {
            properties.set("raft.server.rpc." + timeout, timeout.endsWith("min") ? "100s" : "200s");
        }
        RaftServerConfigKeys.setStorageDir(properties, List.of(new File("data")));
        RaftServer server = RaftServer.newBuilder()
                .setServerId(PEERS.get(0).getId())
                .setGroup(RaftGroup.valueOf(GROUP, PEERS.subList(0, 3)))
                .setProperties(properties)
                .setStateMachine(new Fetching())
                .build();
        server.start();
        return server;
    }

    /** Has no state, so it has fetched the snapshot as soon as it is told to. */
    static class Fetching extends BaseStateMachine {
        volatile SnapshotInfo snapshot;

        @Override
        public CompletableFuture<TermIndex> notifyInstallSnapshotFromLeader(RoleInfoProto role, TermIndex first) {
            return CompletableFuture.completedFuture(SNAPSHOT);
        }

        @Override
        public void pause() {
            for (State next : List.of(State.STARTING, State.RUNNING, State.PAUSING, State.PAUSED)) {
                getLifeCycle().transition(next);
            }
        }

        @Override
        public void reinitialize() {
            snapshot = new FileListSnapshotInfo(List.of(), SNAPSHOT.getTerm(), SNAPSHOT.getIndex());
            setLastAppliedTermIndex(SNAPSHOT);
            getLifeCycle().startAndTransition(() -> {});
        }

        @Override
        public SnapshotInfo getLatestSnapshot() {
            return snapshot;
        }
    }

    static InstallSnapshotResult install(RaftServer server, long term, LogEntryProto newestConfiguration) throws Exception {
        InstallSnapshotResult result = server.installSnapshot(InstallSnapshotRequestProto.newBuilder()
                .setServerRequest(from(PEERS.get(2)))
                .setLeaderTerm(term)
                .setNotification(InstallSnapshotRequestProto.NotificationProto.newBuilder()
                        .setFirstAvailableTermIndex(TermIndex.valueOf(SNAPSHOT.getTerm(), SNAPSHOT.getIndex() + 1).toProto()))
                .setLastRaftConfigurationLogEntryProto(newestConfiguration)
                .build()).getResult();
        while (server.getDivision(GROUP).getInfo().getLastAppliedIndex() < SNAPSHOT.getIndex()) {
            Thread.sleep(10);
        }
        return result;
    }

    /** A request with the entries that follow the previous one, up to the last index. */
    static AppendEntriesRequestProto.Builder entries(RaftPeer leader, long term, TermIndex previous, long last) {
        AppendEntriesRequestProto.Builder request = AppendEntriesRequestProto.newBuilder()
                .setServerRequest(from(leader))
                .setLeaderTerm(term)
                .setPreviousLog(previous.toProto())
                .setLeaderCommit(previous.getIndex());
        for (long index = previous.getIndex() + 1; index <= last; index++) {
            request.addEntriesBuilder().setTerm(previous.getTerm()).setIndex(index).getStateMachineLogEntryBuilder()
                    .setClientId(ClientId.randomId().toByteString());
        }
        return request;
    }

    static RaftPeer peer(String id, int port) {
        return RaftPeer.newBuilder().setId(id).setAddress("127.0.0.1:" + port).build();
    }

    static RaftRpcRequestProto.Builder from(RaftPeer sender) {
        return RaftRpcRequestProto.newBuilder()
                .setRequestorId(sender.getId().toByteString())
                .setReplyId(PEERS.get(0).getId().toByteString())
                .setRaftGroupId(RaftGroupIdProto.newBuilder().setId(GROUP.toByteString()));
    }

    static LogEntryProto configuration(long term, long index, List<RaftPeer> voters) {
        LogEntryProto.Builder entry = LogEntryProto.newBuilder().setTerm(term).setIndex(index);
        voters.forEach(peer -> entry.getConfigurationEntryBuilder().addPeers(peer.getRaftPeerProto()));
        return entry.build();
    }
}
JAVA

mvn -B -ntp -q dependency:build-classpath -Dmdep.outputFile=classpath
javac -cp "$(cat classpath)" OldMembers.java
timeout 180 java -cp ".:$(cat classpath)" OldMembers 2>errors | tee answers || { cat errors >&2; exit 1; }

diff answers - <<'TXT' || { echo "Ratis 3.3.1 behaves differently now" >&2; exit 1; }
after the install: SNAPSHOT_INSTALLED, 5 voters
after entries 6 to 10: SUCCESS, 3 voters
TXT
