<configuration>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level [%thread] %logger{30} %msg%n%ex{short}</pattern>
    </encoder>
  </appender>
  <logger name="org.apache.ratis" level="${ratis.level:-WARN}"/>
  <logger name="org.apache.ratis.grpc.server" level="ERROR"/>
  <logger name="org.apache.ratis.util.LifeCycle" level="OFF"/>
  <!-- Servers of the same name in one JVM: only the first gets its bean. -->
  <logger name="org.apache.ratis.util.JmxRegister" level="OFF"/>
  <logger name="io.quorumlb.consensus.raft" level="WARN"/>
  <root level="INFO">
    <appender-ref ref="console"/>
  </root>
</configuration>
