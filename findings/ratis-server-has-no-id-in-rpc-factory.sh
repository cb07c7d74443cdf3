#!/usr/bin/env bash
# Apache Ratis 3.3.0: RaftServer.getId() returns null in ServerFactory.newRaftServerRpc(server), although the builder
# was given an id.
#
# The server creates its transport before it sets its id. A custom transport that reads the id immediately gets null
# instead of an error, so any state that it keys by id is shared by all servers in the JVM.
#
# The program below builds one server with the id s1 and prints:
#   in the factory: null
#   after build(): s1
# Workaround: keep server::getId and call it later, as Ratis' own transports do.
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
  <artifactId>id</artifactId>
  <version>1</version>
  <dependencies>
    <dependency>
      <groupId>org.apache.ratis</groupId>
      <artifactId>ratis-server</artifactId>
      <version>3.3.0</version>
    </dependency>
    <dependency>
      <groupId>org.apache.ratis</groupId>
      <artifactId>ratis-grpc</artifactId>
      <version>3.3.0</version>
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

cat >Transport.java <<'JAVA'
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.statemachine.impl.BaseStateMachine;

public class Transport implements RpcType {
    @Override
    public String name() {
        return Transport.class.getName();
    }

    @Override
    public GrpcFactory newFactory(Parameters parameters) {
        return new GrpcFactory(parameters) {
            @Override
            public GrpcServices newRaftServerRpc(RaftServer server) {
                System.out.println("in the factory: " + server.getId());
                return super.newRaftServerRpc(server);
            }
        };
    }

    public static void main(String[] arguments) throws Exception {
        RaftProperties properties = new RaftProperties();
        RaftConfigKeys.Rpc.setType(properties, new Transport());
        RaftServer server = RaftServer.newBuilder()
                .setServerId(RaftPeerId.valueOf("s1"))
                .setProperties(properties)
                .setStateMachine(new BaseStateMachine())
                .build();
        System.out.println("after build(): " + server.getId());
        Runtime.getRuntime().halt(0);
    }
}
JAVA

mvn -B -ntp -q dependency:build-classpath -Dmdep.outputFile=classpath
javac -cp "$(cat classpath)" Transport.java
timeout 120 java -cp ".:$(cat classpath)" Transport 2>errors | tee answers || { cat errors >&2; exit 1; }

diff answers - <<'TXT' || { echo "Ratis 3.3.0 behaves differently now" >&2; exit 1; }
in the factory: null
after build(): s1
TXT
