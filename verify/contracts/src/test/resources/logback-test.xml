<configuration>
  <appender name="stdout" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level %logger{0} %msg%n</pattern>
    </encoder>
  </appender>
  <logger name="org.apache.ratis.grpc.server" level="ERROR"/>
  <!-- Servers of the same name in one JVM: only the first gets its bean. -->
  <logger name="org.apache.ratis.util.JmxRegister" level="OFF"/>
  <root level="WARN">
    <appender-ref ref="stdout"/>
  </root>
</configuration>
