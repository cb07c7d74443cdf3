#!/usr/bin/env bash
# Apache Ratis 3.3.1: a leader that has lost its followers does not step down as long as clients send it writes.
#
# A leader should step down if no majority responds within raft.server.rpc.timeout.max, so that clients notice the
# failure. However, the check runs only when the leader's event queue stays empty for that long, and each write to its
# log adds an event. Meanwhile, writes neither succeed nor fail.
#
# The program below starts three servers in one JVM with a timeout of 2 to 3 s, stops both followers and watches the
# leader for 20 s:
#   no writes: stepped down
#   a write every 500 ms: still leads
# Workaround: monitor the followers with getRoleInfoProto(). If no majority responds, step down by requesting a
# leadership transfer without a target.
#
# Needs Java 17 or newer, Maven and a minute. Exits with 0 if the behavior is reproduced.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"

cat >pom.xml <<'XML'
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>org.example</groupId>
  <artifactId>leader</artifactId>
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

cat >Leader.java <<'JAVA'
import java.io.File;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.TimeDuration;

public class Leader {
    private static final ClientId CLIENT = ClientId.randomId();

    public static void main(String[] arguments) throws Exception {
        System.out.println("no writes: " + alone(Path.of(arguments[0], "a"), false));
        System.out.println("a write every 500 ms: " + alone(Path.of(arguments[0], "b"), true));
        Runtime.getRuntime().halt(0);
    }

    private static String alone(Path folder, boolean writes) throws Exception {
        List<RaftPeer> peers = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            try (ServerSocket free = new ServerSocket(0)) {
                peers.add(RaftPeer.newBuilder().setId("s" + i).setAddress("127.0.0.1:" + free.getLocalPort()).build());
            }
        }
        RaftGroup group = RaftGroup.valueOf(RaftGroupId.randomId(), peers);
        List<RaftServer> servers = new ArrayList<>();
        for (RaftPeer peer : peers) {
            servers.add(start(folder.resolve(peer.getId().toString()).toFile(), peer, group));
        }
        RaftServer leader = leader(servers, group);
        for (RaftServer server : servers) {
            if (server != leader) {
                server.close();
            }
        }
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
        for (long call = 1; isLeader(leader, group) && System.nanoTime() < end; call++) {
            if (writes) {
                write(leader, group, call);
            }
            Thread.sleep(500);
        }
        String outcome = isLeader(leader, group) ? "still leads" : "stepped down";
        leader.close();
        return outcome;
    }

    /** Does not wait: without a majority no write is answered. */
    private static void write(RaftServer leader, RaftGroup group, long call) throws Exception {
        leader.submitClientRequestAsync(RaftClientRequest.newBuilder()
                .setClientId(CLIENT)
                .setServerId(leader.getId())
                .setGroupId(group.getGroupId())
                .setCallId(call)
                .setMessage(Message.valueOf("write"))
                .setType(RaftClientRequest.writeRequestType())
                .build());
    }

    private static RaftServer start(File folder, RaftPeer peer, RaftGroup group) throws Exception {
        RaftProperties properties = new RaftProperties();
        GrpcConfigKeys.Server.setPort(properties, Integer.parseInt(peer.getAddress().split(":")[1]));
        RaftServerConfigKeys.setStorageDir(properties, List.of(folder));
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, TimeDuration.valueOf(2, TimeUnit.SECONDS));
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, TimeDuration.valueOf(3, TimeUnit.SECONDS));
        RaftServer server = RaftServer.newBuilder()
                .setServerId(peer.getId())
                .setGroup(group)
                .setProperties(properties)
                .setStateMachine(new BaseStateMachine())
                .build();
        server.start();
        return server;
    }

    private static boolean isLeader(RaftServer server, RaftGroup group) throws Exception {
        return server.getDivision(group.getGroupId()).getInfo().isLeader();
    }

    private static RaftServer leader(List<RaftServer> servers, RaftGroup group) throws Exception {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        while (System.nanoTime() < deadline) {
            for (RaftServer server : servers) {
                if (server.getDivision(group.getGroupId()).getInfo().isLeaderReady()) {
                    return server;
                }
            }
            Thread.sleep(50);
        }
        throw new IllegalStateException("no leader within a minute");
    }
}
JAVA

mvn -B -ntp -q dependency:build-classpath -Dmdep.outputFile=classpath
timeout 120 java -cp "$(cat classpath)" Leader.java "$folder/data" 2>errors | tee answers || { cat errors >&2; exit 1; }

diff answers - <<'TXT' || { echo "Ratis 3.3.1 behaves differently now" >&2; exit 1; }
no writes: stepped down
a write every 500 ms: still leads
TXT
