<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.cairn</groupId>
    <artifactId>cairn</artifactId>
    <version>2.1.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <!-- The smallest jar for Linux that RocksDB publishes has five architectures, and takes 32 MB. -->
  <artifactId>cairn-rocksdb</artifactId>
  <packaging>pom</packaging>
  <name>RocksDB for one platform</name>
  <description>The jar of RocksDB, without the native libraries of other platforms</description>

  <dependencies>
    <dependency>
      <groupId>org.rocksdb</groupId>
      <artifactId>rocksdbjni</artifactId>
      <scope>provided</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <!-- As with shading, only installed or deployed artifacts need this step. -->
            <phase>verify</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <zip destfile="${project.build.directory}/linux-x86_64.jar">
                  <zipfileset src="${org.rocksdb:rocksdbjni:jar}" includes="META-INF/**,org/**,librocksdbjni-linux64.so" />
                </zip>
                <attachartifact file="${project.build.directory}/linux-x86_64.jar" classifier="linux-x86_64" />
                <zip destfile="${project.build.directory}/linux-aarch_64.jar">
                  <zipfileset src="${org.rocksdb:rocksdbjni:jar}" includes="META-INF/**,org/**,librocksdbjni-linux-aarch64.so" />
                </zip>
                <attachartifact file="${project.build.directory}/linux-aarch_64.jar" classifier="linux-aarch_64" />
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
