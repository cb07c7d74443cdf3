<?xml version="1.0" encoding="UTF-8"?>
<!--
  A peer logs to standard error. With -Dcairn.log.file=FILE, which start-cluster.sh sets, it logs to that file instead.
  The file is rotated at 16 MiB, and four old files are kept (FILE.1 is the newest), for about 80 MiB in total. A
  separate thread writes the lines, so that a log on a hung disk blocks nothing else. If 4,096 lines are waiting, further
  lines are dropped. A peer that exits waits up to two seconds for the lines that explain why.
-->
<configuration>
  <variable name="PATTERN" value="%d{yyyy-MM-dd'T'HH:mm:ss.SSS'Z',UTC} %-5level %logger{0} [%thread%replace( entry %X{cairn.entry}){' entry $',''}] %msg%n" />

  <condition class="ch.qos.logback.core.boolex.IsPropertyDefinedCondition">
    <key>cairn.log.file</key>
  </condition>
  <if>
    <then>
      <appender name="LOG" class="ch.qos.logback.core.rolling.RollingFileAppender">
        <file>${cairn.log.file}</file>
        <rollingPolicy class="ch.qos.logback.core.rolling.FixedWindowRollingPolicy">
          <fileNamePattern>${cairn.log.file}.%i</fileNamePattern>
          <minIndex>1</minIndex>
          <maxIndex>4</maxIndex>
        </rollingPolicy>
        <triggeringPolicy class="ch.qos.logback.core.rolling.SizeBasedTriggeringPolicy">
          <maxFileSize>16MB</maxFileSize>
          <checkIncrement>1 second</checkIncrement>
        </triggeringPolicy>
        <encoder>
          <pattern>${PATTERN}</pattern>
        </encoder>
      </appender>
    </then>
    <else>
      <appender name="LOG" class="ch.qos.logback.core.ConsoleAppender">
        <target>System.err</target>
        <encoder>
          <pattern>${PATTERN}</pattern>
        </encoder>
      </appender>
    </else>
  </if>

  <appender name="QUEUE" class="ch.qos.logback.classic.AsyncAppender">
    <queueSize>4096</queueSize>
    <discardingThreshold>0</discardingThreshold>
    <neverBlock>true</neverBlock>
    <maxFlushTime>0</maxFlushTime>
    <appender-ref ref="LOG" />
  </appender>

  <!-- Ratis logs elections and role changes, and otherwise only warnings and errors. -->
  <logger name="org.apache.ratis" level="WARN" />
  <logger name="org.apache.ratis.server.impl.RoleInfo" level="INFO" />

  <logger name="io.grpc" level="WARN" />
  <logger name="io.netty" level="WARN" />

  <root level="INFO">
    <appender-ref ref="QUEUE" />
  </root>
</configuration>
