<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.cairn</groupId>
    <artifactId>cairn-shaded</artifactId>
    <version>2.1.0</version>
    <relativePath>../shaded/pom.xml</relativePath>
  </parent>

  <artifactId>cairn-embedded</artifactId>
  <name>Cairn embedded</name>
  <description>Peers and whole clusters inside a program, with a state machine of its own</description>

  <properties>
    <java.module.name>io.cairn.embedded</java.module.name>
    <skipJavadoc>false</skipJavadoc>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.cairn</groupId>
      <artifactId>cairn-client</artifactId>
    </dependency>
    <dependency>
      <groupId>io.cairn</groupId>
      <artifactId>cairn-server</artifactId>
      <exclusions>
        <!-- The application chooses the logging backend. -->
        <exclusion>
          <groupId>ch.qos.logback</groupId>
          <artifactId>logback-classic</artifactId>
        </exclusion>
        <exclusion>
          <groupId>org.slf4j</groupId>
          <artifactId>jul-to-slf4j</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.cairn</groupId>
      <artifactId>cairn-statemachine</artifactId>
    </dependency>
    <!-- cairn-junit reads backups with it, so it must use the same shaded libraries. -->
    <dependency>
      <groupId>io.cairn</groupId>
      <artifactId>cairn-tools</artifactId>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- Declared here because shading removes cairn-server and its dependencies from the published POM. -->
    <dependency>
      <groupId>org.apache.ratis</groupId>
      <artifactId>ratis-server</artifactId>
    </dependency>
    <dependency>
      <groupId>org.rocksdb</groupId>
      <artifactId>rocksdbjni</artifactId>
    </dependency>
    <dependency>
      <groupId>io.dropwizard.metrics</groupId>
      <artifactId>metrics-core</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <dependency>
      <groupId>io.opentelemetry</groupId>
      <artifactId>opentelemetry-api</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.cairn</groupId>
      <artifactId>cairn-testkit</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <!-- Otherwise the shaded jar of the last build counts as up to date. -->
          <forceCreation>true</forceCreation>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-shade-plugin</artifactId>
        <configuration>
          <artifactSet>
            <excludes combine.children="append">
              <!-- These remain ordinary dependencies. -->
              <exclude>io.cairn:cairn-client</exclude>
              <exclude>org.apache.ratis</exclude>
              <exclude>org.rocksdb</exclude>
              <!-- cairn-client already bundles these. -->
              <exclude>io.cairn:cairn-api</exclude>
              <exclude>com.google.code.gson</exclude>
              <exclude>com.google.guava</exclude>
              <exclude>com.google.protobuf:protobuf-java</exclude>
              <exclude>io.perfmark</exclude>
              <exclude>io.grpc:grpc-api</exclude>
              <exclude>io.grpc:grpc-context</exclude>
              <exclude>io.grpc:grpc-core</exclude>
              <exclude>io.grpc:grpc-netty</exclude>
              <exclude>io.grpc:grpc-protobuf*</exclude>
              <exclude>io.grpc:grpc-stub</exclude>
              <exclude>io.grpc:grpc-util</exclude>
              <exclude>io.netty:netty-buffer</exclude>
              <exclude>io.netty:netty-codec*</exclude>
              <exclude>io.netty:netty-common</exclude>
              <exclude>io.netty:netty-handler*</exclude>
              <exclude>io.netty:netty-resolver</exclude>
              <exclude>io.netty:netty-transport</exclude>
              <exclude>io.netty:netty-transport-native-unix-common</exclude>
            </excludes>
          </artifactSet>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
