<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.cairn</groupId>
    <artifactId>cairn</artifactId>
    <version>2.1.0</version>
    <relativePath>../pom.xml</relativePath>
  </parent>

  <artifactId>cairn-app</artifactId>
  <packaging>pom</packaging>
  <name>Cairn distribution</name>
  <description>Everything a peer and its operator need, in one directory</description>

  <properties>
    <maven.deploy.skip>true</maven.deploy.skip>
  </properties>

  <modules>
    <module>common</module>
    <module>api</module>
    <module>tls</module>
    <module>protocol</module>
    <module>consensus</module>
    <module>server</module>
    <module>shaded</module>
    <module>client</module>
    <module>tools</module>
    <module>cli</module>
    <module>embedded</module>
    <module>junit</module>
    <module>rocksdb</module>
    <module>bom</module>
    <module>testing/testkit</module>
    <module>testing/chaos</module>
    <module>testing/system</module>
    <module>testing/simulation</module>
    <module>testing/explorer</module>
    <module>testing/conformance</module>
  </modules>

  <dependencies>
    <dependency>
      <groupId>io.cairn</groupId>
      <artifactId>cairn-server</artifactId>
    </dependency>
    <dependency>
      <groupId>io.opentelemetry</groupId>
      <artifactId>opentelemetry-exporter-otlp</artifactId>
    </dependency>
    <dependency>
      <groupId>io.opentelemetry</groupId>
      <artifactId>opentelemetry-exporter-sender-grpc-managed-channel</artifactId>
    </dependency>
    <dependency>
      <groupId>io.cairn</groupId>
      <artifactId>cairn-json</artifactId>
    </dependency>
    <dependency>
      <groupId>io.cairn</groupId>
      <artifactId>cairn-cli</artifactId>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- Delete the previous build's jars, which would otherwise stay on the class path after a version change. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>remove-old-jars</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <delete dir="${project.build.directory}/cairn/lib"/>
              </target>
            </configuration>
          </execution>
          <!-- The JVM cannot archive the classes of a signed jar, and verifying the signature takes a fifth of the
               startup time. -->
          <execution>
            <id>remove-signatures</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <property name="unsigned" location="${project.build.directory}/unsigned"/>
                <macrodef name="unsign">
                  <attribute name="jar"/>
                  <sequential>
                    <local name="jar.file"/>
                    <basename property="jar.file" file="@{jar}"/>
                    <zip destfile="${unsigned}/${jar.file}" level="1" modificationtime="${project.build.outputTimestamp}">
                      <zipfileset file="${unsigned}/MANIFEST.MF" prefix="META-INF"/>
                      <zipfileset src="@{jar}" excludes="META-INF/MANIFEST.MF,META-INF/*.SF,META-INF/*.RSA,META-INF/*.DSA,META-INF/*.EC"/>
                    </zip>
                  </sequential>
                </macrodef>
                <delete dir="${unsigned}"/>
                <echo file="${unsigned}/MANIFEST.MF" message="Manifest-Version: 1.0&#10;Multi-Release: true&#10;"/>
                <unsign jar="${org.bouncycastle:bcprov-jdk18on:jar}"/>
                <unsign jar="${org.bouncycastle:bcpkix-jdk18on:jar}"/>
                <unsign jar="${org.bouncycastle:bcutil-jdk18on:jar}"/>
                <unsign jar="${at.favre.lib:bytes:jar}"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-assembly-plugin</artifactId>
        <configuration>
          <attach>false</attach>
          <appendAssemblyId>false</appendAssemblyId>
        </configuration>
        <executions>
          <execution>
            <id>directory</id>
            <phase>package</phase>
            <goals>
              <goal>single</goal>
            </goals>
            <configuration>
              <finalName>cairn</finalName>
              <descriptors>
                <descriptor>src/assembly/directory.xml</descriptor>
              </descriptors>
            </configuration>
          </execution>
          <execution>
            <id>archive</id>
            <phase>package</phase>
            <goals>
              <goal>single</goal>
            </goals>
            <configuration>
              <skipAssembly>${skipPackages}</skipAssembly>
              <finalName>cairn-${project.version}</finalName>
              <descriptors>
                <descriptor>src/assembly/archive.xml</descriptor>
              </descriptors>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- See the parent POM. Maven would download about 60 of Spring's BOMs just to read the Spring module's POM. -->
      <id>full</id>
      <activation>
        <property>
          <name>!minimal</name>
        </property>
      </activation>
      <modules>
        <module>spring</module>
      </modules>
      <build>
        <plugins>
          <plugin>
            <groupId>org.vafer</groupId>
            <artifactId>jdeb</artifactId>
            <executions>
              <execution>
                <id>debian</id>
                <phase>package</phase>
                <goals>
                  <goal>jdeb</goal>
                </goals>
                <configuration>
                  <skip>${skipPackages}</skip>
                  <deb>${project.build.directory}/cairn_${project.version}_all.deb</deb>
                  <controlDir>${project.basedir}/src/debian/control</controlDir>
                  <!-- The package consists mostly of jars, which are already compressed. -->
                  <compression>none</compression>
                  <skipPOMs>false</skipPOMs>
                  <attach>false</attach>
                  <dataSet>
                    <!-- Omits any files that peers created while running from this directory. -->
                    <data>
                      <type>directory</type>
                      <src>${project.build.directory}/cairn</src>
                      <includes>LICENSE,*.md,THIRD-PARTY.txt,sbom.cdx.json,conf/**,docs/**,lib/**</includes>
                      <mapper>
                        <type>perm</type>
                        <prefix>/usr/share/cairn</prefix>
                        <filemode>644</filemode>
                        <dirmode>755</dirmode>
                      </mapper>
                    </data>
                    <data>
                      <type>directory</type>
                      <src>${project.build.directory}/cairn</src>
                      <includes>scripts/**</includes>
                      <mapper>
                        <type>perm</type>
                        <prefix>/usr/share/cairn</prefix>
                        <filemode>755</filemode>
                        <dirmode>755</dirmode>
                      </mapper>
                    </data>
                    <data>
                      <type>file</type>
                      <src>${project.basedir}/src/debian/cairn</src>
                      <mapper>
                        <type>perm</type>
                        <prefix>/usr/bin</prefix>
                        <filemode>755</filemode>
                      </mapper>
                    </data>
                    <data>
                      <type>file</type>
                      <src>${project.basedir}/src/debian/cairn.service</src>
                      <mapper>
                        <type>perm</type>
                        <prefix>/lib/systemd/system</prefix>
                        <filemode>644</filemode>
                      </mapper>
                    </data>
                    <data>
                      <type>file</type>
                      <src>${project.basedir}/src/debian/cairn-backup.service</src>
                      <mapper>
                        <type>perm</type>
                        <prefix>/lib/systemd/system</prefix>
                        <filemode>644</filemode>
                      </mapper>
                    </data>
                    <data>
                      <type>file</type>
                      <src>${project.basedir}/../conf/peer.properties</src>
                      <mapper>
                        <type>perm</type>
                        <prefix>/etc/cairn</prefix>
                        <filemode>644</filemode>
                      </mapper>
                    </data>
                  </dataSet>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Both files describe the dependencies of this module, which are the distribution's lib/. -->
      <id>release</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.cyclonedx</groupId>
            <artifactId>cyclonedx-maven-plugin</artifactId>
            <executions>
              <execution>
                <phase>process-classes</phase>
                <goals>
                  <goal>makeBom</goal>
                </goals>
                <configuration>
                  <projectType>application</projectType>
                  <outputFormat>json</outputFormat>
                  <outputName>sbom.cdx</outputName>
                  <includeProvidedScope>false</includeProvidedScope>
                  <skipNotDeployed>false</skipNotDeployed>
                  <skipAttach>true</skipAttach>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-antrun-plugin</artifactId>
            <executions>
              <execution>
                <id>bundled-libraries</id>
                <phase>prepare-package</phase>
                <goals>
                  <goal>run</goal>
                </goals>
                <configuration>
                  <target>
                    <java sourcefile="${project.basedir}/src/assembly/BundledLibraries.java" classpathref="maven.runtime.classpath"
                          fork="true" failonerror="true">
                      <arg file="${project.build.directory}/sbom.cdx.json"/>
                    </java>
                  </target>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>license-maven-plugin</artifactId>
            <executions>
              <execution>
                <phase>prepare-package</phase>
                <goals>
                  <goal>add-third-party</goal>
                </goals>
                <configuration>
                  <acceptPomPackaging>true</acceptPomPackaging>
                  <outputDirectory>${project.build.directory}</outputDirectory>
                  <fileTemplate>${project.basedir}/src/assembly/third-party.ftl</fileTemplate>
                  <excludedGroups>io\.cairn</excludedGroups>
                  <includedScopes>compile,runtime</includedScopes>
                  <failOnMissing>true</failOnMissing>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
