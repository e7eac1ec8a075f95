<?xml version="1.0" encoding="UTF-8"?>
<configuration>
  <!-- Propagates the levels to java.util.logging, so that disabled messages cost nothing there. -->
  <contextListener class="ch.qos.logback.classic.jul.LevelChangePropagator">
    <resetJUL>true</resetJUL>
  </contextListener>

  <turboFilter class="io.quorumlb.node.runtime.LogQuota"/>

  <!-- One line per event, including its exception. Messages are truncated, because remote input may be long.
       Control and bidi characters become question marks. -->
  <appender name="stdout" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <charset>UTF-8</charset>
      <pattern>%d{"yyyy-MM-dd'T'HH:mm:ss.SSSX", UTC} %-5level %logger{0} %replace(%replace(%.-4000msg){'[\r\n]+\s*', ' | '}%replace(%replace(%ex{full}){'[\r\n]+\s*(?=\S)', ' | '}){'(?s)(\S.*?)\s*$', ' $1'}){'[\p{Cc}\p{Zl}\p{Zp}\u061c\u200e\u200f\u202a-\u202e\u2066-\u2069]', '?'}%nopex%n</pattern>
    </encoder>
  </appender>

  <!-- Ratis logs an unreachable peer repeatedly; the node reports it once. -->
  <logger name="org.apache.ratis" level="WARN"/>
  <logger name="org.apache.ratis.grpc.server" level="ERROR"/>
  <logger name="org.apache.ratis.grpc.GrpcUtil" level="ERROR"/>
  <logger name="org.apache.ratis.util.LifeCycle" level="OFF"/>
  <!-- gRPC logs a warning with a stack trace for each call that it rejects. -->
  <logger name="io.grpc" level="ERROR"/>
  <logger name="io.netty" level="WARN"/>
  <root level="INFO">
    <appender-ref ref="stdout"/>
  </root>
</configuration>
