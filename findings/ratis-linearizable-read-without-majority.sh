#!/usr/bin/env bash
# Apache Ratis 3.3.1: a leader that has lost all its followers still serves supposedly linearizable reads.
#
# With raft.server.read.option=LINEARIZABLE, the leader confirms its leadership with a majority before it responds
# (ReadIndex, section 6.4 of the Raft thesis). Leader leases are off by default. However, it confirms only once per
# commit index, and serves all further reads immediately until the next write. A deposed leader can therefore return
# stale data.
#
# The program below starts three servers in one JVM, writes, optionally reads, stops both followers, and reads again:
#   read before: yes, alone: 10 of 10 reads answered
#   read before: no, alone: 0 of 1 reads answered      <- what one would expect of both
# Workaround: confirm each read outside Ratis, for example by querying a majority for its current term.
#
# Needs Java 17 or newer, Maven and about 20 s. Exits with 0 if the behavior is reproduced.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"

cat >pom.xml <<'XML'
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>org.example</groupId>
  <artifactId>reads</artifactId>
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

cat >Reads.java <<'JAVA'
import java.io.File;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.TimeDuration;

public class Reads {
    /** Counts the entries that it applied; a read answers with the count. */
    static final class Counter extends BaseStateMachine {
        private final AtomicLong count = new AtomicLong();

        @Override
        public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
            updateLastAppliedTermIndex(transaction.getLogEntry().getTerm(), transaction.getLogEntry().getIndex());
            return CompletableFuture.completedFuture(Message.valueOf(String.valueOf(count.incrementAndGet())));
        }

        @Override
        public CompletableFuture<Message> query(Message request) {
            return CompletableFuture.completedFuture(Message.valueOf(String.valueOf(count.get())));
        }
    }

    public static void main(String[] arguments) throws Exception {
        int confirmed = readsOfLoneLeader(Path.of(arguments[0], "a"), true, 10);
        System.out.println("read before: yes, alone: " + confirmed + " of 10 reads answered");
        int unconfirmed = readsOfLoneLeader(Path.of(arguments[0], "b"), false, 1);
        System.out.println("read before: no, alone: " + unconfirmed + " of 1 reads answered");
        Runtime.getRuntime().halt(0);
    }

    private static int readsOfLoneLeader(Path folder, boolean readBefore, int reads) throws Exception {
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
        ask(leader, group, RaftClientRequest.writeRequestType()).get(30, TimeUnit.SECONDS);
        awaitQuiet(leader, group);
        if (readBefore) {
            ask(leader, group, RaftClientRequest.readRequestType()).get(30, TimeUnit.SECONDS);
        }
        for (RaftServer server : servers) {
            if (server != leader) {
                server.close();
            }
        }
        int answered = 0;
        for (int i = 0; i < reads; i++) {
            try {
                RaftClientReply reply =
                        ask(leader, group, RaftClientRequest.readRequestType()).get(3, TimeUnit.SECONDS);
                answered += reply.isSuccess() ? 1 : 0;
            } catch (TimeoutException | ExecutionException expected) {
                // Nobody confirms it, or the leader steps down meanwhile.
            }
        }
        return answered;
    }

    private static RaftServer start(File folder, RaftPeer peer, RaftGroup group) throws Exception {
        RaftProperties properties = new RaftProperties();
        GrpcConfigKeys.Server.setPort(properties, Integer.parseInt(peer.getAddress().split(":")[1]));
        RaftServerConfigKeys.setStorageDir(properties, List.of(folder));
        RaftServerConfigKeys.Read.setOption(properties, RaftServerConfigKeys.Read.Option.LINEARIZABLE);
        // Long enough that the leader does not step down while it is asked.
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, TimeDuration.valueOf(10, TimeUnit.SECONDS));
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, TimeDuration.valueOf(12, TimeUnit.SECONDS));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(properties, TimeDuration.valueOf(1, TimeUnit.SECONDS));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(properties, TimeDuration.valueOf(3, TimeUnit.SECONDS));
        RaftServer server = RaftServer.newBuilder()
                .setServerId(peer.getId())
                .setGroup(group)
                .setProperties(properties)
                .setStateMachine(new Counter())
                .build();
        server.start();
        return server;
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

    /** After a write Ratis appends an entry of its own, which makes a new commit index. */
    private static void awaitQuiet(RaftServer server, RaftGroup group) throws Exception {
        long before = -1;
        long now = server.getDivision(group.getGroupId()).getRaftLog().getLastCommittedIndex();
        while (now != before) {
            Thread.sleep(1000);
            before = now;
            now = server.getDivision(group.getGroupId()).getRaftLog().getLastCommittedIndex();
        }
    }

    private static CompletableFuture<RaftClientReply> ask(
            RaftServer server, RaftGroup group, RaftClientRequest.Type type) throws Exception {
        return server.submitClientRequestAsync(RaftClientRequest.newBuilder()
                .setClientId(CLIENT)
                .setServerId(server.getId())
                .setGroupId(group.getGroupId())
                .setCallId(CALLS.incrementAndGet())
                .setMessage(Message.valueOf("count"))
                .setType(type)
                .build());
    }

    private static final ClientId CLIENT = ClientId.randomId();
    private static final AtomicLong CALLS = new AtomicLong();
}
JAVA

mvn -B -ntp -q dependency:build-classpath -Dmdep.outputFile=classpath
timeout 120 java -cp "$(cat classpath)" Reads.java "$folder/data" 2>errors | tee answers || { cat errors >&2; exit 1; }

diff answers - <<'TXT' || { echo "Ratis 3.3.1 behaves differently now" >&2; exit 1; }
read before: yes, alone: 10 of 10 reads answered
read before: no, alone: 0 of 1 reads answered
TXT
