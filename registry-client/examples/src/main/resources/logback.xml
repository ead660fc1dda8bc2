<!-- The services say themselves what their users should know; the libraries keep quiet, but for a refused certificate. -->
<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="errors" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>example: %msg%n</pattern>
    </encoder>
  </appender>
  <logger name="io.serviceregistry.client.internal.tls" level="WARN">
    <appender-ref ref="errors"/>
  </logger>
  <root level="OFF"/>
</configuration>
