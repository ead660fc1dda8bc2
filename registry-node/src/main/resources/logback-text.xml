<?xml version="1.0" encoding="UTF-8"?>
<!-- The node's log for people. One line per event; Ratis only when something is wrong, or a leader changes. -->
<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="OUT" class="ch.qos.logback.core.ConsoleAppender">
    <filter class="io.serviceregistry.node.boot.NotReadyIsNoError"/>
    <encoder class="ch.qos.logback.core.encoder.LayoutWrappingEncoder">
      <charset>UTF-8</charset>
      <layout class="io.serviceregistry.node.boot.TextLines">
        <pattern>%d{"yyyy-MM-dd'T'HH:mm:ss.SSSXXX"} %-5level [%thread] %logger{0}: %msg %rootException</pattern>
      </layout>
    </encoder>
  </appender>
  <include resource="logback-loggers.xml"/>
</configuration>
