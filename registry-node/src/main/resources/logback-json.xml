<?xml version="1.0" encoding="UTF-8"?>
<!-- The node's log for machines: one JSON object per line. -->
<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="OUT" class="ch.qos.logback.core.ConsoleAppender">
    <filter class="io.serviceregistry.node.boot.NotReadyIsNoError"/>
    <encoder class="io.serviceregistry.node.boot.JsonLines">
      <withFormattedMessage>true</withFormattedMessage>
      <withMessage>false</withMessage>
      <withArguments>false</withArguments>
      <withContext>false</withContext>
      <withSequenceNumber>false</withSequenceNumber>
    </encoder>
  </appender>
  <include resource="logback-loggers.xml"/>
</configuration>
