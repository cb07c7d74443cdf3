#!/usr/bin/env bash
# Apache Ratis 3.3.1: RaftServer.close() releases nothing if start() was never called, although build() has already
# started threads. They are not daemons. So try-with-resources around build() does not clean up if other code throws
# before start().
#
# The program below builds a server of one group, closes it, and looks for its group management thread for five seconds:
#   started and closed: CLOSED, the thread has ended
#   only closed: CLOSED, the thread is alive and no daemon
# Workaround: call build() only right before start().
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
  <artifactId>unstarted</artifactId>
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

cat >Unstarted.java <<'JAVA'
import java.io.File;
import java.util.List;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.*;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.statemachine.impl.BaseStateMachine;

public class Unstarted {
    public static void main(String[] arguments) throws Exception {
        System.out.println("started and closed: " + close("started", true));
        System.out.println("only closed: " + close("unstarted", false));
        System.exit(0);
    }

    static String close(String id, boolean start) throws Exception {
        RaftPeer peer = RaftPeer.newBuilder().setId(id).setAddress("127.0.0.1:1").build();
        RaftProperties properties = new RaftProperties();
        properties.set("raft.grpc.server.host", "127.0.0.1");
        RaftServerConfigKeys.setStorageDir(properties, List.of(new File(id)));
        RaftServer server = RaftServer.newBuilder()
                .setServerId(peer.getId())
                .setGroup(RaftGroup.valueOf(RaftGroupId.randomId(), peer))
                .setProperties(properties)
                .setStateMachine(new BaseStateMachine())
                .build();
        Thread thread = Thread.getAllStackTraces().keySet().stream()
                .filter(any -> any.getName().equals(id + "-groupManagement"))
                .findAny()
                .orElseThrow();
        if (start) {
            server.start();
        }
        server.close();
        thread.join(5000);
        String fate = !thread.isAlive() ? "has ended" : thread.isDaemon() ? "is a daemon" : "is alive and no daemon";
        return server.getLifeCycleState() + ", the thread " + fate;
    }
}
JAVA

mvn -B -ntp -q dependency:build-classpath -Dmdep.outputFile=classpath
javac -cp "$(cat classpath)" Unstarted.java
timeout 60 java -cp ".:$(cat classpath)" Unstarted 2>errors | tee answers || { cat errors >&2; exit 1; }
diff answers - <<'TXT' || { echo "Ratis 3.3.1 behaves differently now" >&2; exit 1; }
started and closed: CLOSED, the thread has ended
only closed: CLOSED, the thread is alive and no daemon
TXT
