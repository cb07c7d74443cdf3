#!/usr/bin/env bash
# Apache Ratis 3.3.1: a majority of the voters is up and connected, but elects no leader, if one of them missed a
# membership change.
#
# In Raft, a server votes based only on term and log, and the candidate's configuration determines whose votes count. In
# Ratis, a server rejects a candidate that is not a voter in the server's own configuration, and a listener rejects all
# candidates. The server can learn of the membership change only from a leader.
#
# The program below uses real servers and Ratis' client. The voters are a, b and c. Either d replaces b, or the listener
# d is promoted to a fourth voter. Then all servers stop, and all voters except a restart. The election timeout is at
# most 1 s. In the last two runs, one server was down during the change:
#   c saw that d replaced b; 2 of 3 voters are up: a leader in 15 s
#   d saw its promotion; 3 of 4 voters are up: a leader in 15 s
#   c missed that d replaced b; 2 of 3 voters are up: no leader in 15 s
#   d missed its promotion; 3 of 4 voters are up: no leader in 15 s
# Workaround: handle such vote requests outside Ratis, based only on term and log.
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
  <artifactId>live-majority-elects-nobody</artifactId>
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

cat >NoLeader.java <<'JAVA'
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.*;
import org.apache.ratis.protocol.*;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.impl.BaseStateMachine;

public class NoLeader {
    final RaftGroupId group = RaftGroupId.randomId();
    final Map<RaftPeer, RaftServer> running = new HashMap<>();
    final RaftPeer a = peer("a"), b = peer("b"), c = peer("c"), d = peer("d");

    public static void main(String[] arguments) throws Exception {
        for (boolean misses : new boolean[] {false, true}) {
            new NoLeader().replacement(misses);
            new NoLeader().promotion(misses);
        }
        Runtime.getRuntime().halt(0);
    }

    void replacement(boolean misses) throws Exception {
        start(List.of(a, b, c), a, b, c);
        start(List.of(), d);
        configure(List.of(a, b, c), List.of());
        if (misses) {
            stop(c);
        }
        configure(List.of(a, b, c, d), List.of());
        configure(List.of(a, c, d), List.of());
        stopAll();
        start(List.of(a, b, c), c);
        start(List.of(), d);
        observe("c " + (misses ? "missed" : "saw") + " that d replaced b; 2 of 3 voters are up");
    }

    void promotion(boolean misses) throws Exception {
        RaftPeer listener = RaftPeer.newBuilder(d).setStartupRole(RaftPeerRole.LISTENER).build();
        start(List.of(a, b, c, listener), a, b, c, listener);
        configure(List.of(a, b, c), List.of(listener));
        if (misses) {
            stop(d);
        }
        configure(List.of(a, b, c, d), List.of());
        stopAll();
        start(List.of(a, b, c, listener), b, c, listener);
        observe("d " + (misses ? "missed" : "saw") + " its promotion; 3 of 4 voters are up");
    }

    /** Returns once the change is committed, and all members that run have applied it. */
    void configure(List<RaftPeer> voters, List<RaftPeer> listeners) throws Exception {
        try (RaftClient client = RaftClient.newBuilder()
                .setProperties(new RaftProperties())
                .setRaftGroup(RaftGroup.valueOf(group, running.keySet()))
                .build()) {
            if (!client.admin().setConfiguration(voters, listeners).isSuccess()) {
                throw new IOException("the change failed");
            }
            long index = client.io().send(Message.valueOf("after the change")).getLogIndex();
            for (RaftPeer peer : running.keySet()) {
                while ((voters.contains(peer) || listeners.contains(peer))
                        && running.get(peer).getDivision(group).getInfo().getLastAppliedIndex() < index) {
                    Thread.sleep(10);
                }
            }
        }
    }

    void observe(String what) throws Exception {
        boolean elected = false;
        for (int tenths = 0; tenths < 150 && !elected; tenths++) {
            Thread.sleep(100);
            for (RaftServer server : running.values()) {
                elected |= server.getDivision(group).getInfo().isLeader();
            }
        }
        System.out.println(what + ": " + (elected ? "a leader" : "no leader") + " in 15 s");
        stopAll();
    }

    void stopAll() throws IOException {
        for (RaftPeer peer : List.copyOf(running.keySet())) {
            stop(peer);
        }
    }

    void start(List<RaftPeer> members, RaftPeer... peers) throws Exception {
        for (RaftPeer peer : peers) {
            RaftProperties properties = new RaftProperties();
            properties.set("raft.grpc.server.host", "127.0.0.1");
            properties.set("raft.grpc.server.port", peer.getAddress().split(":")[1]);
            for (String timeout : List.of("timeout.min", "timeout.max", "first-election.timeout.min", "first-election.timeout.max")) {
                properties.set("raft.server.rpc." + timeout, timeout.endsWith("min") ? "500ms" : "1s");
            }
            RaftServerConfigKeys.setStorageDir(properties, List.of(new File(group.getUuid() + "-" + peer.getId())));
            RaftServer server = RaftServer.newBuilder()
                    .setServerId(peer.getId())
                    .setGroup(RaftGroup.valueOf(group, members))
                    .setProperties(properties)
                    .setOption(RaftStorage.StartupOption.RECOVER)
                    .setStateMachine(new BaseStateMachine())
                    .build();
            server.start();
            running.put(peer, server);
        }
    }

    void stop(RaftPeer peer) throws IOException {
        running.remove(peer).close();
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
javac -cp "$(cat classpath)" NoLeader.java
timeout 180 java -cp ".:$(cat classpath)" NoLeader 2>errors | tee answers || { cat errors >&2; exit 1; }

diff answers - <<'TXT' || { echo "Ratis 3.3.1 behaves differently now" >&2; exit 1; }
c saw that d replaced b; 2 of 3 voters are up: a leader in 15 s
d saw its promotion; 3 of 4 voters are up: a leader in 15 s
c missed that d replaced b; 2 of 3 voters are up: no leader in 15 s
d missed its promotion; 3 of 4 voters are up: no leader in 15 s
TXT
