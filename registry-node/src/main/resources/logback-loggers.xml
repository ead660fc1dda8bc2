<?xml version="1.0" encoding="UTF-8"?>
<!-- What is worth a line, whatever the format. -->
<included>
  <root level="WARN">
    <appender-ref ref="OUT"/>
  </root>
  <logger name="io.serviceregistry" level="${registry.log.level:-INFO}"/>
  <!-- Ratis tells of a peer that is down many times a second; what an operator needs of it, the node says itself. -->
  <logger name="org.apache.ratis" level="ERROR"/>
  <logger name="org.apache.ratis.server.impl.LeaderElection" level="WARN"/>
  <!-- The HTTP library registers its meters once for each server of a process, with a registry that keeps none of them. -->
  <logger name="io.micrometer.core.instrument.MeterRegistry" level="ERROR"/>
  <!-- A line for each reader who is cut off. -->
  <logger name="io.netty.handler.ssl.SslHandler" level="ERROR"/>
  <!-- A stack trace for each request that is too large, each caller who leaves and each wrong frame: anybody could fill the disk. -->
  <logger name="io.grpc.netty.NettyServerStream" level="ERROR"/>
  <logger name="io.grpc.netty.NettyServerHandler" level="ERROR"/>
  <logger name="com.linecorp.armeria.internal.common.AbstractHttp2ConnectionHandler" level="ERROR"/>
  <logger name="com.linecorp.armeria.internal.common.Http2GoAwayHandler" level="ERROR"/>
</included>
