<?xml version="1.0" encoding="UTF-8"?>
<!-- The client that "bench.sh logs" drives NATS with. Not a module of Cairn's build. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.cairn</groupId>
  <artifactId>cairn-bench-nats</artifactId>
  <version>0</version>
  <packaging>pom</packaging>

  <dependencies>
    <dependency>
      <groupId>io.nats</groupId>
      <artifactId>jnats</artifactId>
      <version>2.26.4</version>
    </dependency>
  </dependencies>
</project>
