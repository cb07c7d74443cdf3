<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.cairn</groupId>
    <artifactId>cairn</artifactId>
    <version>2.1.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>cairn-shaded</artifactId>
  <packaging>pom</packaging>
  <name>Cairn shading</name>
  <description>The parent of the modules that bundle relocated copies of their libraries</description>

  <build>
    <pluginManagement>
      <plugins>
        <!-- docs/internals/decisions.md gives the reasons for shading. -->
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-shade-plugin</artifactId>
          <version>3.6.2</version>
          <executions>
            <execution>
              <!-- Only installed or deployed jars need shading. This keeps "package", which the scripts run, fast. -->
              <phase>verify</phase>
              <goals>
                <goal>shade</goal>
              </goals>
            </execution>
          </executions>
          <configuration>
            <artifactSet>
              <excludes>
                <!-- These libraries are shared with the application. -->
                <exclude>io.cairn:cairn-common</exclude>
                <exclude>io.cairn:cairn-statemachine</exclude>
                <exclude>io.dropwizard.metrics</exclude>
                <exclude>org.jspecify</exclude>
                <exclude>org.slf4j</exclude>
                <!-- Not needed at run time. -->
                <exclude>*:*annotations</exclude>
                <exclude>com.google.code.findbugs</exclude>
                <exclude>com.google.api.grpc</exclude>
                <exclude>io.netty:netty-codec-compression</exclude>
                <exclude>io.netty:netty-codec-socks</exclude>
              </excludes>
            </artifactSet>
            <filters>
              <filter>
                <artifact>*:*</artifact>
                <excludes>
                  <exclude>**/*.proto</exclude>
                  <exclude>module-info.class</exclude>
                  <exclude>META-INF/*.*</exclude>
                  <exclude>META-INF/LICENSE</exclude>
                  <exclude>META-INF/NOTICE</exclude>
                  <exclude>META-INF/maven/**/pom.xml</exclude>
                  <exclude>META-INF/native-image/**</exclude>
                  <exclude>META-INF/proguard/**</exclude>
                  <exclude>META-INF/versions/**</exclude>
                  <!-- Protocols that Cairn does not use. -->
                  <exclude>io/netty/handler/codec/http/multipart/**</exclude>
                  <exclude>io/netty/handler/codec/http/websocketx/**</exclude>
                  <exclude>io/netty/handler/codec/rtsp/**</exclude>
                  <exclude>io/netty/handler/codec/spdy/**</exclude>
                  <!-- These service files would expose the shaded classes to the application. -->
                  <exclude>META-INF/services/java.security.Provider</exclude>
                  <exclude>META-INF/services/reactor.*</exclude>
                </excludes>
              </filter>
            </filters>
            <relocations>
              <relocation>
                <pattern>io.cairn.api.</pattern>
                <shadedPattern>io.cairn.shaded.io.cairn.api.</shadedPattern>
              </relocation>
              <relocation>
                <pattern>io.grpc.</pattern>
                <shadedPattern>io.cairn.shaded.io.grpc.</shadedPattern>
              </relocation>
              <relocation>
                <pattern>io.netty.</pattern>
                <shadedPattern>io.cairn.shaded.io.netty.</shadedPattern>
              </relocation>
              <relocation>
                <pattern>io.perfmark.</pattern>
                <shadedPattern>io.cairn.shaded.io.perfmark.</shadedPattern>
              </relocation>
              <relocation>
                <pattern>com.google.</pattern>
                <shadedPattern>io.cairn.shaded.com.google.</shadedPattern>
              </relocation>
              <relocation>
                <pattern>org.bouncycastle.</pattern>
                <shadedPattern>io.cairn.shaded.org.bouncycastle.</shadedPattern>
              </relocation>
              <relocation>
                <pattern>org.jose4j.</pattern>
                <shadedPattern>io.cairn.shaded.org.jose4j.</shadedPattern>
              </relocation>
              <relocation>
                <pattern>org.snakeyaml.</pattern>
                <shadedPattern>io.cairn.shaded.org.snakeyaml.</shadedPattern>
              </relocation>
              <relocation>
                <pattern>org.objectweb.asm.</pattern>
                <shadedPattern>io.cairn.shaded.org.objectweb.asm.</shadedPattern>
              </relocation>
              <relocation>
                <pattern>at.favre.</pattern>
                <shadedPattern>io.cairn.shaded.at.favre.</shadedPattern>
              </relocation>
              <!-- Netty derives the names of its native libraries from its package. -->
              <relocation>
                <pattern>META-INF/native/libnetty</pattern>
                <shadedPattern>META-INF/native/libio_cairn_shaded_netty</shadedPattern>
              </relocation>
            </relocations>
            <transformers>
              <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer" />
              <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer" />
              <transformer implementation="org.apache.maven.plugins.shade.resource.IncludeResourceTransformer">
                <resource>META-INF/NOTICE</resource>
                <file>${project.basedir}/../src/assembly/shaded-notice.txt</file>
              </transformer>
            </transformers>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>
</project>
