<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd"
         child.project.url.inherit.append.path="false">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.cairn</groupId>
  <artifactId>cairn</artifactId>
  <version>2.1.0</version>
  <packaging>pom</packaging>
  <name>Cairn</name>
  <description>A Raft consensus log with snapshots that truncate it, and an etcd v3 key-value store on top</description>
  <url>${repository.url}</url>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>
  <developers>
    <developer>
      <name>The Cairn contributors</name>
      <url>${repository.url}</url>
    </developer>
  </developers>
  <scm child.scm.connection.inherit.append.path="false" child.scm.url.inherit.append.path="false">
    <connection>scm:git:${repository.url}</connection>
    <url>${repository.url}</url>
  </scm>

  <modules>
    <module>statemachine/api</module>
    <module>statemachine/json</module>
    <module>statemachine/store</module>
    <module>ratis-app</module>
  </modules>

  <properties>
    <!-- scripts/dev/release.sh fills this in, because the sources do not know where they are hosted. -->
    <repository.url />
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-11-22T00:00:00Z</project.build.outputTimestamp>

    <!-- "processing" and "classfile" only warn about annotations in libraries. -->
    <javac.lint>all,-processing,-classfile</javac.lint>

    <ratis.version>3.3.1</ratis.version>
    <ratis-thirdparty.version>1.1.0</ratis-thirdparty.version>
    <rocksdb.version>11.14.0</rocksdb.version>
    <grpc.version>1.86.0</grpc.version>
    <!-- Netty's BOM applies this version to all of its modules, also where grpc-netty names an older one. -->
    <netty.version>4.2.22.Final</netty.version>
    <!-- Must be the version that this Netty release was built with. -->
    <netty.tcnative.version>2.0.86.Final</netty.tcnative.version>
    <protobuf.version>4.37.1</protobuf.version>
    <metrics.version>4.2.40</metrics.version>
    <!-- The newest version in which opentelemetry-exporter-sender-grpc-managed-channel resolves. -->
    <opentelemetry.version>1.68.0</opentelemetry.version>
    <opentelemetry-proto.version>1.11.0-alpha</opentelemetry-proto.version>
    <lit-html.version>3.3.2</lit-html.version>
    <picocli.version>4.7.7</picocli.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <slf4j.version>2.0.20</slf4j.version>
    <gson.version>2.15.0</gson.version>
    <jackson.version>3.3.1</jackson.version>
    <asm.version>9.11.1</asm.version>
    <byte-buddy.version>1.18.18</byte-buddy.version>
    <aws-sdk.version>2.61.10</aws-sdk.version>
    <bcrypt.version>0.10.2</bcrypt.version>
    <jose4j.version>0.9.7</jose4j.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <snakeyaml-engine.version>3.2</snakeyaml-engine.version>
    <logback.version>1.6.10</logback.version>
    <jspecify.version>1.0.1</jspecify.version>
    <junit.version>6.1.3</junit.version>
    <assertj.version>3.27.7</assertj.version>
    <archunit.version>1.5.1</archunit.version>
    <japicmp.version>1.1.0</japicmp.version>
    <jetcd.version>0.8.7</jetcd.version>
    <spring-boot.version>4.2.1</spring-boot.version>
    <error-prone.version>2.54.0</error-prone.version>
    <nullaway.version>0.14.4</nullaway.version>

    <!-- The number of test classes that run concurrently. Unit tests (*Test) are CPU-bound. Integration tests (*IT)
         also wait for timeouts. -->
    <test.forks.unit>2</test.forks.unit>
    <test.forks.integration>4</test.forks.integration>
    <!-- Test JVMs are short-lived and spend much of their time loading classes. They therefore run without the optimizing
         compiler, without the collections that growing class metadata triggers, and without bytecode verification. Modules that rewrite classes turn it back on with test.jvm.verify, and peers in separate processes always verify. -->
    <test.jvm.loading>-XX:MetaspaceSize=128m -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote</test.jvm.loading>
    <test.jvm.small>-Xmx1g -XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=128m -XX:+UseSerialGC ${test.jvm.loading}</test.jvm.small>
    <!-- The JVM would warn about native code and Unsafe, which RocksDB and Netty use. -->
    <test.jvm.flags>${test.jvm.small} --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow</test.jvm.flags>
    <!-- Flags that a module adds for all its tests, or only for its unit tests. -->
    <test.jvm.module />
    <test.jvm.unit />
    <test.jvm.verify>-XX:+UnlockDiagnosticVMOptions -XX:+BytecodeVerificationRemote</test.jvm.verify>
    <!-- Set by JaCoCo in the coverage profile. -->
    <test.jvm.agent />
    <!-- Test output is saved in target/*-reports/, in one file per class. -->
    <maven.test.redirectTestOutputToFile>true</maven.test.redirectTestOutputToFile>
    <!-- Failsafe itself ignores -DskipTests. -->
    <skipTests>false</skipTests>
    <skipITs>${skipTests}</skipITs>
    <!-- Skips the tar.gz and the Debian package, which the scripts of a checkout do not need. -->
    <skipPackages>false</skipPackages>
    <!-- True in the modules that are not published. -->
    <maven.deploy.skip>false</maven.deploy.skip>
    <!-- False in the modules with a public API. A release has the Javadoc of all published modules. -->
    <skipJavadoc>true</skipJavadoc>
    <!-- Javadoc's checks. -->
    <doclint>all,-missing</doclint>
    <!-- Additional options for Error Prone in the lint profile. Set by lint.sh. -->
    <error-prone.options />
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.grpc</groupId>
        <artifactId>grpc-bom</artifactId>
        <version>${grpc.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>com.google.protobuf</groupId>
        <artifactId>protobuf-bom</artifactId>
        <version>${protobuf.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId>
        <artifactId>bom</artifactId>
        <version>${aws-sdk.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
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
        <artifactId>cairn-json</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.cairn</groupId>
        <artifactId>cairn-protocol</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.cairn</groupId>
        <artifactId>cairn-consensus</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.cairn</groupId>
        <artifactId>cairn-store</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.cairn</groupId>
        <artifactId>cairn-common</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
      </dependency>
      <dependency>
        <groupId>io.cairn</groupId>
        <artifactId>cairn-tls</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
      </dependency>
      <dependency>
        <groupId>io.cairn</groupId>
        <artifactId>cairn-consensus</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
      </dependency>
      <dependency>
        <groupId>io.cairn</groupId>
        <artifactId>cairn-server</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
      </dependency>
      <dependency>
        <groupId>io.cairn</groupId>
        <artifactId>cairn-api</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.cairn</groupId>
        <artifactId>cairn-chaos</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.cairn</groupId>
        <artifactId>cairn-client</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.cairn</groupId>
        <artifactId>cairn-client</artifactId>
        <version>${project.version}</version>
        <classifier>unshaded</classifier>
      </dependency>
      <dependency>
        <groupId>io.cairn</groupId>
        <artifactId>cairn-tls</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.cairn</groupId>
        <artifactId>cairn-testkit</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.cairn</groupId>
        <artifactId>cairn-server</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.cairn</groupId>
        <artifactId>cairn-tools</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.cairn</groupId>
        <artifactId>cairn-tools</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
      </dependency>
      <dependency>
        <groupId>io.cairn</groupId>
        <artifactId>cairn-cli</artifactId>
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
        <groupId>org.apache.ratis</groupId>
        <artifactId>ratis-server</artifactId>
        <version>${ratis.version}</version>
      </dependency>
      <dependency>
        <groupId>org.rocksdb</groupId>
        <artifactId>rocksdbjni</artifactId>
        <version>${rocksdb.version}</version>
      </dependency>
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>${netty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-tcnative-boringssl-static</artifactId>
        <version>${netty.tcnative.version}</version>
        <classifier>linux-x86_64</classifier>
        <!-- Excludes the native libraries for other platforms. -->
        <exclusions>
          <exclusion>
            <groupId>io.netty</groupId>
            <artifactId>netty-tcnative-boringssl-static</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-tcnative-boringssl-static</artifactId>
        <version>${netty.tcnative.version}</version>
        <classifier>linux-aarch_64</classifier>
        <!-- Excludes the native libraries for other platforms. -->
        <exclusions>
          <exclusion>
            <groupId>io.netty</groupId>
            <artifactId>netty-tcnative-boringssl-static</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>org.webjars.npm</groupId>
        <artifactId>lit-html</artifactId>
        <version>${lit-html.version}</version>
        <exclusions>
          <!-- It depends only on type declarations. -->
          <exclusion>
            <groupId>*</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>io.dropwizard.metrics</groupId>
        <artifactId>metrics-core</artifactId>
        <version>${metrics.version}</version>
      </dependency>
      <dependency>
        <groupId>io.opentelemetry</groupId>
        <artifactId>opentelemetry-api</artifactId>
        <version>${opentelemetry.version}</version>
      </dependency>
      <dependency>
        <groupId>io.opentelemetry</groupId>
        <artifactId>opentelemetry-exporter-otlp</artifactId>
        <version>${opentelemetry.version}</version>
        <!-- The exporter uses gRPC, which is already a dependency, instead of OkHttp. -->
        <exclusions>
          <exclusion>
            <groupId>io.opentelemetry</groupId>
            <artifactId>opentelemetry-exporter-sender-okhttp</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>io.opentelemetry</groupId>
        <artifactId>opentelemetry-exporter-sender-grpc-managed-channel</artifactId>
        <version>${opentelemetry.version}</version>
      </dependency>
      <dependency>
        <groupId>io.opentelemetry.proto</groupId>
        <artifactId>opentelemetry-proto</artifactId>
        <version>${opentelemetry-proto.version}</version>
      </dependency>
      <dependency>
        <groupId>tools.jackson.core</groupId>
        <artifactId>jackson-databind</artifactId>
        <version>${jackson.version}</version>
      </dependency>
      <dependency>
        <groupId>org.ow2.asm</groupId>
        <artifactId>asm</artifactId>
        <version>${asm.version}</version>
      </dependency>
      <dependency>
        <groupId>net.bytebuddy</groupId>
        <artifactId>byte-buddy</artifactId>
        <version>${byte-buddy.version}</version>
      </dependency>
      <dependency>
        <groupId>info.picocli</groupId>
        <artifactId>picocli</artifactId>
        <version>${picocli.version}</version>
      </dependency>
      <dependency>
        <groupId>org.hdrhistogram</groupId>
        <artifactId>HdrHistogram</artifactId>
        <version>${hdrhistogram.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.code.gson</groupId>
        <artifactId>gson</artifactId>
        <version>${gson.version}</version>
      </dependency>
      <dependency>
        <groupId>at.favre.lib</groupId>
        <artifactId>bcrypt</artifactId>
        <version>${bcrypt.version}</version>
      </dependency>
      <dependency>
        <groupId>org.bitbucket.b_c</groupId>
        <artifactId>jose4j</artifactId>
        <version>${jose4j.version}</version>
      </dependency>
      <dependency>
        <groupId>org.bouncycastle</groupId>
        <artifactId>bcpkix-jdk18on</artifactId>
        <version>${bouncycastle.version}</version>
      </dependency>
      <dependency>
        <groupId>org.snakeyaml</groupId>
        <artifactId>snakeyaml-engine</artifactId>
        <version>${snakeyaml-engine.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-api</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>jul-to-slf4j</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>ch.qos.logback</groupId>
        <artifactId>logback-classic</artifactId>
        <version>${logback.version}</version>
      </dependency>
      <dependency>
        <groupId>org.jspecify</groupId>
        <artifactId>jspecify</artifactId>
        <version>${jspecify.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.errorprone</groupId>
        <artifactId>error_prone_annotations</artifactId>
        <version>${error-prone.version}</version>
      </dependency>
      <dependency>
        <groupId>org.assertj</groupId>
        <artifactId>assertj-core</artifactId>
        <version>${assertj.version}</version>
      </dependency>
      <dependency>
        <groupId>com.tngtech.archunit</groupId>
        <artifactId>archunit-junit5</artifactId>
        <version>${archunit.version}</version>
      </dependency>
      <dependency>
        <groupId>io.etcd</groupId>
        <artifactId>jetcd-core</artifactId>
        <version>${jetcd.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>versions-maven-plugin</artifactId>
          <version>2.26.1</version>
        </plugin>
        <plugin>
          <groupId>io.github.ascopes</groupId>
          <artifactId>protobuf-maven-plugin</artifactId>
          <version>5.1.14</version>
          <configuration>
            <!-- No .proto file imports one from a dependency, so the plugin need not search their jars. -->
            <ignoreProjectDependencies>true</ignoreProjectDependencies>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.16.0</version>
          <configuration>
            <showWarnings>true</showWarnings>
            <compilerArgs>
              <arg>-Xlint:${javac.lint}</arg>
              <arg>-Werror</arg>
            </compilerArgs>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.1</version>
          <configuration>
            <!-- With maven.test.skip, build empty test jars, because Maven still resolves them. -->
            <skip>false</skip>
            <archive>
              <manifestEntries>
                <!-- Each module sets its Java module name, which would otherwise be derived from the file name. -->
                <Automatic-Module-Name>${java.module.name}</Automatic-Module-Name>
              </manifestEntries>
            </archive>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.7.0</version>
          <configuration>
            <forkCount>${test.forks.unit}</forkCount>
            <trimStackTrace>false</trimStackTrace>
            <!-- The fork number is substituted only in argLine. In systemPropertyVariables it would be empty. -->
            <argLine>@{test.jvm.agent} ${test.jvm.flags} ${test.jvm.module} ${test.jvm.unit} -Dcairn.fork=${surefire.forkNumber}</argLine>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-failsafe-plugin</artifactId>
          <version>3.7.0</version>
          <configuration>
            <forkCount>${test.forks.integration}</forkCount>
            <trimStackTrace>false</trimStackTrace>
            <!-- The fork number is substituted only in argLine. In systemPropertyVariables it would be empty. -->
            <argLine>@{test.jvm.agent} ${test.jvm.flags} ${test.jvm.module} -Dcairn.fork=${surefire.forkNumber}</argLine>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-enforcer-plugin</artifactId>
          <version>3.8.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-assembly-plugin</artifactId>
          <version>3.8.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-antrun-plugin</artifactId>
          <!-- 3.2.0 warns about each Maven property when it exports those of Ant. -->
          <version>3.1.0</version>
        </plugin>
        <plugin>
          <groupId>org.cyclonedx</groupId>
          <artifactId>cyclonedx-maven-plugin</artifactId>
          <version>2.9.3</version>
        </plugin>
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>license-maven-plugin</artifactId>
          <version>2.11.0</version>
        </plugin>
        <plugin>
          <groupId>org.vafer</groupId>
          <artifactId>jdeb</artifactId>
          <version>1.15</version>
        </plugin>
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>3.12.0</version>
          <configuration>
            <java>
              <!-- The formatter also sorts the imports, and removes the unused ones. -->
              <palantirJavaFormat>
                <version>2.103.0</version>
              </palantirJavaFormat>
            </java>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>format</id>
            <phase>verify</phase>
            <goals>
              <goal>check</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-source-plugin</artifactId>
        <version>3.5.0</version>
        <configuration>
          <skipSource>${maven.deploy.skip}</skipSource>
        </configuration>
        <executions>
          <execution>
            <!-- Like shading, this is left out of "package", which the scripts run. -->
            <phase>verify</phase>
            <goals>
              <goal>jar-no-fork</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-javadoc-plugin</artifactId>
        <version>3.12.0</version>
        <configuration>
          <skip>${skipJavadoc}</skip>
          <!-- Use the class path, because the jars are only automatic modules. -->
          <legacyMode>true</legacyMode>
          <detectOfflineLinks>false</detectOfflineLinks>
          <notimestamp>true</notimestamp>
          <quiet>true</quiet>
          <bottom>Licensed under the Apache License 2.0.</bottom>
          <additionalJOptions>
            <additionalJOption>-J-XX:TieredStopAtLevel=1</additionalJOption>
          </additionalJOptions>
        </configuration>
        <executions>
          <execution>
            <!-- Like shading, this is left out of "package", which the scripts run. -->
            <phase>verify</phase>
            <goals>
              <goal>jar</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- The scripts build with -Dminimal, which leaves out everything that a peer and the CLI do not need. Merely
           skipping a plugin is not enough, because Maven still downloads it and its dependencies. -->
      <id>full</id>
      <activation>
        <property>
          <name>!minimal</name>
        </property>
      </activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-enforcer-plugin</artifactId>
            <executions>
              <execution>
                <id>rules</id>
                <goals>
                  <goal>enforce</goal>
                </goals>
                <configuration>
                  <rules>
                    <requireJavaVersion>
                      <version>[25,)</version>
                    </requireJavaVersion>
                    <requireMavenVersion>
                      <version>[3.10,)</version>
                    </requireMavenVersion>
                    <dependencyConvergence />
                    <banDuplicatePomDependencyVersions />
                    <requireReleaseDeps />
                  </rules>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-failsafe-plugin</artifactId>
            <executions>
              <execution>
                <goals>
                  <goal>integration-test</goal>
                  <goal>verify</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <id>minimal</id>
      <activation>
        <property>
          <name>minimal</name>
        </property>
      </activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <executions>
              <execution>
                <id>default-test</id>
                <phase>none</phase>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Skips the unit tests that "scripts/test.sh" has run in its quick tier, where the simulation has few seeds. -->
      <id>after-quick</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <groups>thorough | simulation</groups>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Error Prone, and NullAway on the main code, run by scripts/dev/lint.sh. They need the exports in .mvn/jvm.config. -->
      <id>lint</id>
      <properties>
        <error-prone>
          -Xplugin:ErrorProne ${error-prone.options} -XepOpt:NullAway:OnlyNullMarked=true
          <!-- Records carry encoded bytes without copying them. -->
          -Xep:ArrayRecordComponent:OFF
          <!-- ofSeconds(60) is written in the unit that the docs and flags use. -->
          -Xep:CanonicalDuration:OFF
          <!-- Ordinals index arrays of counters, and order phases. -->
          -Xep:EnumOrdinal:OFF
          <!-- This check flags every chain that ends in whenComplete, which handles the failures. -->
          -Xep:FutureReturnValueIgnored:OFF
          <!-- This check requires an Error Prone annotation on deprecated methods. -->
          -Xep:InlineMeSuggester:OFF
          <!-- A comment may consist of only a @param, @return or @throws. -->
          -Xep:MissingSummary:OFF
          <!-- This check requires parentheses in every expression that mixes "and" with "or". -->
          -Xep:OperatorPrecedence:OFF
          <!-- This check requires Guava's Splitter, and Cairn's code does not use Guava. -->
          -Xep:StringSplitter:OFF
        </error-prone>
      </properties>
      <build>
        <!-- A separate directory lets lint run alongside a normal build, and keeps unchecked classes from counting
             as up to date. -->
        <directory>${project.basedir}/target/lint</directory>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <annotationProcessorPaths>
                <path>
                  <groupId>com.google.errorprone</groupId>
                  <artifactId>error_prone_core</artifactId>
                  <version>${error-prone.version}</version>
                </path>
                <path>
                  <groupId>com.uber.nullaway</groupId>
                  <artifactId>nullaway</artifactId>
                  <version>${nullaway.version}</version>
                </path>
              </annotationProcessorPaths>
              <!-- Appended to -Werror, so every finding fails the build. -->
              <compilerArgs combine.children="append">
                <arg>-XDcompilePolicy=simple</arg>
                <arg>--should-stop=ifError=FLOW</arg>
                <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
              </compilerArgs>
            </configuration>
            <executions>
              <execution>
                <id>default-compile</id>
                <configuration>
                  <compilerArgs combine.children="append">
                    <!-- Reports the errors that would fail Javadoc generation in a release. -->
                    <arg>-Xdoclint:all/protected,-missing</arg>
                    <arg>-Xdoclint/package:-io.cairn.api.*,-io.cairn.protocol</arg>
                    <arg>${error-prone} -XepExcludedPaths:.*/generated-sources/.* -Xep:NullAway:ERROR</arg>
                  </compilerArgs>
                </configuration>
              </execution>
              <execution>
                <id>default-testCompile</id>
                <configuration>
                  <compilerArgs combine.children="append">
                    <arg>${error-prone} -XepExcludedPaths:.*/generated-test-sources/.*|.*/(${unchecked-tests}).java -Xep:NullAway:OFF</arg>
                  </compilerArgs>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Tests of all modules record into one file. scripts/test.sh makes the reports from it afterwards. -->
      <id>coverage</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.jacoco</groupId>
            <artifactId>jacoco-maven-plugin</artifactId>
            <version>0.8.16</version>
            <configuration>
              <destFile>${maven.multiModuleProjectDirectory}/target/jacoco.exec</destFile>
              <dataFile>${maven.multiModuleProjectDirectory}/target/jacoco.exec</dataFile>
              <propertyName>test.jvm.agent</propertyName>
              <includes>
                <include>io/cairn/**</include>
              </includes>
              <excludes>
                <!-- Instrumenting the client's copies of gRPC and Netty would delay each test's first call by seconds. -->
                <exclude>io/cairn/shaded/**</exclude>
                <!-- Generated by protoc. -->
                <exclude>io/cairn/api/**</exclude>
                <exclude>io/cairn/protocol/**</exclude>
              </excludes>
            </configuration>
            <executions>
              <execution>
                <goals>
                  <goal>prepare-agent</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Used by scripts/dev/release.sh. ratis-app/pom.xml adds the SBOM and the third-party notices. -->
      <id>release</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-deploy-plugin</artifactId>
            <version>3.2.0</version>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-javadoc-plugin</artifactId>
            <configuration>
              <skip>${maven.deploy.skip}</skip>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Signs the artifacts with the key in MAVEN_GPG_KEY, and its passphrase in MAVEN_GPG_PASSPHRASE. -->
      <id>sign</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-gpg-plugin</artifactId>
            <version>3.2.8</version>
            <configuration>
              <signer>bc</signer>
              <skip>${maven.deploy.skip}</skip>
            </configuration>
            <executions>
              <execution>
                <!-- Shading, the sources and the Javadoc change the artifacts until the end of "verify". -->
                <phase>install</phase>
                <goals>
                  <goal>sign</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
