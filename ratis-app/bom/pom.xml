<?xml version="1.0" encoding="UTF-8"?>
<!-- This POM has no parent, so that importing it manages only the versions of Cairn's own artifacts. -->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.cairn</groupId>
  <artifactId>cairn-bom</artifactId>
  <version>2.1.0</version>
  <packaging>pom</packaging>
  <name>Cairn BOM</name>
  <description>The versions of all artifacts of Cairn that programs depend on</description>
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

  <properties>
    <!-- scripts/dev/release.sh fills this in, because the sources do not know where they are hosted. -->
    <repository.url />
  </properties>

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
        <artifactId>cairn-json</artifactId>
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
        <!-- There is nothing to format, but mvn spotless:apply needs the plugin in every module. -->
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>3.12.0</version>
      </plugin>
    </plugins>
  </build>

  <profiles>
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
            </configuration>
            <executions>
              <execution>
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
