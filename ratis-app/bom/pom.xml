<?xml version="1.0" encoding="UTF-8"?>
<!-- Without a parent: whoever imports this gets the versions of Cairn, and of nothing else. -->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.cairn</groupId>
  <artifactId>cairn-bom</artifactId>
  <version>0.1.0</version>
  <packaging>pom</packaging>
  <name>Cairn BOM</name>
  <description>The versions of all artifacts of Cairn that programs depend on</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
    </license>
  </licenses>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.cairn</groupId>
        <artifactId>cairn-api</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.cairn</groupId>
        <artifactId>cairn-client</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.cairn</groupId>
        <artifactId>cairn-common</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.cairn</groupId>
        <artifactId>cairn-statemachine</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.cairn</groupId>
        <artifactId>cairn-tls</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.cairn</groupId>
        <artifactId>cairn-protocol</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.cairn</groupId>
        <artifactId>cairn-log</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.cairn</groupId>
        <artifactId>cairn-etcd</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.cairn</groupId>
        <artifactId>cairn-server</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.cairn</groupId>
        <artifactId>cairn-embedded</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.cairn</groupId>
        <artifactId>cairn-junit</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.cairn</groupId>
        <artifactId>cairn-spring-boot-starter</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.cairn</groupId>
        <artifactId>cairn-rocksdb</artifactId>
        <version>${project.version}</version>
        <classifier>linux-x86_64</classifier>
      </dependency>
      <dependency>
        <groupId>io.cairn</groupId>
        <artifactId>cairn-rocksdb</artifactId>
        <version>${project.version}</version>
        <classifier>linux-aarch_64</classifier>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <plugins>
      <plugin>
        <!-- There is nothing to format, but mvn spotless:apply asks every module. -->
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>3.11.0</version>
      </plugin>
    </plugins>
  </build>
</project>
