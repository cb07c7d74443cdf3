<?xml version="1.0" encoding="UTF-8"?>
<!-- The command line prints its own messages; libraries log only warnings and errors. -->
<configuration>
  <appender name="LOG" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%-5level %logger{0} %msg%n</pattern>
    </encoder>
  </appender>
  <logger name="io.grpc" level="ERROR" />
  <logger name="io.netty" level="ERROR" />
  <root level="WARN">
    <appender-ref ref="LOG" />
  </root>
</configuration>
