<?xml version="1.0" encoding="UTF-8"?>
<!-- Tests hear what Cairn says, and libraries only when they warn. -->
<configuration>
  <appender name="LOG" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level %logger{0} [%thread] %msg%n</pattern>
    </encoder>
  </appender>
  <logger name="io.cairn" level="INFO" />
  <root level="WARN">
    <appender-ref ref="LOG" />
  </root>
</configuration>
