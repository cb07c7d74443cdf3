#!/usr/bin/env bash
# Apache Ratis 3.3.1: a leader that is elected during joint consensus drops the old voters immediately, and commits
# without a majority of them. If the change replaces a voter, the old voters can then elect their own leader, and commit
# different entries at the same indices.
#
# In Raft, a leader writes the new configuration only once the joint one is committed, which takes a majority of the old
# voters too. Ratis begins each term with a configuration entry that has only the new voters, whether or not the joint
# one is committed.
#
# The program below uses real servers. While b and c are down, the leader a begins to replace c with d. It restarts and
# wins with the votes of c and d, and c stops again before an entry reaches it. Then a and d stop, and b and c start. A
# client's writes of x, y and z all succeed. These are the leaders' logs, with the voters of a configuration in braces:
#   a in term 1, with [a, d] up: 0={abc} 1={abc+abd}, committed up to 0
#   a in term 2, with [a, d] up: 0={abc} 1={abc+abd} 2={abd} 3=x, committed up to 3
#   c in term 3, with [b, c] up: 0={abc} 1={abc} 2=y 3=z, committed up to 3
# Workaround: add or remove only one voter in a change, so that any majorities of the old and the new voters overlap.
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
  <artifactId>new-leader-drops-old-voters</artifactId>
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

cat >TwoHistories.java <<'JAVA'
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.*;
import org.apache.ratis.protocol.*;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.LifeCycle;

public class TwoHistories {
    static final RaftGroupId GROUP = RaftGroupId.randomId();
    static final RaftPeer A = peer("a"), B = peer("b"), C = peer("c"), D = peer("d");
    static final Map<RaftPeer, RaftServer> RUNNING = new ConcurrentHashMap<>();

    public static void main(String[] arguments) throws Exception {
        start(B, C, D);
        elect(A, () -> {});
        await(() -> log(B).getNextIndex() == 1 && log(C).getNextIndex() == 1);
        stop(B, C);
        RUNNING.get(A).setConfigurationAsync(
                new SetConfigurationRequest(ClientId.randomId(), A.getId(), GROUP, 1, List.of(A, B, D)));
        await(() -> log(A).getFlushIndex() == 1 && log(D).getFlushIndex() == 1);
        // A new server votes only once the leader has told it that it has caught up.
        await(() -> RUNNING.get(D).getDivision(GROUP).getInfo().getLifeCycleState() == LifeCycle.State.RUNNING);
        report(A);
        stop(A);

        start(C);
        elect(A, () -> stop(C));
        write(A, "x");
        report(A);
        stop(A, D);

        start(B);
        elect(C, () -> {});
        write(C, "y");
        write(C, "z");
        report(C);
        Runtime.getRuntime().halt(0);
    }

    static void report(RaftPeer leader) throws Exception {
        List<String> entries = new ArrayList<>();
        for (long index = 0; index < log(leader).getNextIndex(); index++) {
            LogEntryProto entry = log(leader).get(index);
            RaftConfigurationProto voters = entry.getConfigurationEntry();
            entries.add(index + "=" + (entry.hasConfigurationEntry()
                    ? "{" + (voters.getOldPeersCount() > 0 ? names(voters.getOldPeersList()) + "+" : "") + names(voters.getPeersList()) + "}"
                    : entry.getStateMachineLogEntry().getLogData().toStringUtf8()));
        }
        System.out.println(leader.getId() + " in term " + RUNNING.get(leader).getDivision(GROUP).getInfo().getCurrentTerm()
                + ", with " + RUNNING.keySet().stream().map(peer -> peer.getId().toString()).sorted().toList() + " up: "
                + String.join(" ", entries) + ", committed up to " + log(leader).getLastCommittedIndex());
    }

    static String names(List<RaftPeerProto> peers) {
        return String.join("", peers.stream().map(peer -> peer.getId().toStringUtf8()).sorted().toList());
    }

    static void write(RaftPeer leader, String value) throws IOException {
        try (RaftClient client = RaftClient.newBuilder()
                .setProperties(new RaftProperties())
                .setRaftGroup(RaftGroup.valueOf(GROUP, leader))
                .build()) {
            if (!client.io().send(Message.valueOf(value)).isSuccess()) {
                throw new IOException("the write failed");
            }
        }
    }

    /** Starts a server that campaigns soon. The action runs once it has won, before it sends its first entry. */
    static void elect(RaftPeer candidate, Runnable action) throws Exception {
        start(candidate, 2, new BaseStateMachine() {
            @Override
            public void notifyLeaderChanged(RaftGroupMemberId self, RaftPeerId leader) {
                action.run();
            }
        });
        await(() -> RUNNING.get(candidate).getDivision(GROUP).getInfo().isLeaderReady());
    }

    static void start(RaftPeer... peers) throws IOException {
        for (RaftPeer peer : peers) {
            start(peer, 100, new BaseStateMachine());
        }
    }

    static void start(RaftPeer peer, int firstTimeoutSeconds, BaseStateMachine stateMachine) throws IOException {
        RaftProperties properties = new RaftProperties();
        properties.set("raft.grpc.server.host", "127.0.0.1");
        properties.set("raft.grpc.server.port", peer.getAddress().split(":")[1]);
        properties.set("raft.server.rpc.first-election.timeout.min", firstTimeoutSeconds + "s");
        properties.set("raft.server.rpc.first-election.timeout.max", firstTimeoutSeconds + 1 + "s");
        // No other election timeouts during the experiment.
        properties.set("raft.server.rpc.timeout.min", "20s");
        properties.set("raft.server.rpc.timeout.max", "40s");
        // Entries that only record the commit index would make the indices vary.
        RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, false);
        RaftServerConfigKeys.setStorageDir(properties, List.of(new File(peer.getId().toString())));
        RaftServer server = RaftServer.newBuilder()
                .setServerId(peer.getId())
                .setGroup(RaftGroup.valueOf(GROUP, peer == D ? List.of() : List.of(A, B, C)))
                .setProperties(properties)
                .setOption(RaftStorage.StartupOption.RECOVER)
                .setStateMachine(stateMachine)
                .build();
        server.start();
        RUNNING.put(peer, server);
    }

    static void stop(RaftPeer... peers) {
        try {
            for (RaftPeer peer : peers) {
                RUNNING.remove(peer).close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static RaftLog log(RaftPeer peer) throws IOException {
        return RUNNING.get(peer).getDivision(GROUP).getRaftLog();
    }

    static void await(Callable<Boolean> condition) throws Exception {
        while (!condition.call()) {
            Thread.sleep(10);
        }
    }

    static RaftPeer peer(String id) {
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return RaftPeer.newBuilder().setId(id).setAddress("127.0.0.1:" + free.getLocalPort()).build();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
JAVA

mvn -B -ntp -q dependency:build-classpath -Dmdep.outputFile=classpath
javac -cp "$(cat classpath)" TwoHistories.java
timeout 180 java -cp ".:$(cat classpath)" TwoHistories 2>errors | tee answers || { cat errors >&2; exit 1; }

diff answers - <<'TXT' || { echo "Ratis 3.3.1 behaves differently now" >&2; exit 1; }
a in term 1, with [a, d] up: 0={abc} 1={abc+abd}, committed up to 0
a in term 2, with [a, d] up: 0={abc} 1={abc+abd} 2={abd} 3=x, committed up to 3
c in term 3, with [b, c] up: 0={abc} 1={abc} 2=y 3=z, committed up to 3
TXT
