<?xml version="1.0" encoding="UTF-8"?>
<configuration>
  <!-- Levels set here hold for java.util.logging too, so that what is not wanted costs nothing there. -->
  <contextListener class="ch.qos.logback.classic.jul.LevelChangePropagator">
    <resetJUL>true</resetJUL>
  </contextListener>

  <turboFilter class="io.quorumlb.node.main.LogQuota"/>

  <!-- One line per event, also when an exception comes with it; what others have worded may be long.
       Control and bidi characters become question marks. -->
  <appender name="stdout" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <charset>UTF-8</charset>
      <pattern>%d{"yyyy-MM-dd'T'HH:mm:ss.SSSX", UTC} %-5level %logger{0} %replace(%replace(%.-4000msg){'[\r\n]+\s*', ' | '}%replace(%replace(%ex{full}){'[\r\n]+\s*(?=\S)', ' | '}){'(?s)(\S.*?)\s*$', ' $1'}){'[\p{Cc}\p{Zl}\p{Zp}\u061c\u200e\u200f\u202a-\u202e\u2066-\u2069]', '?'}%nopex%n</pattern>
    </encoder>
  </appender>

  <!-- A peer that is away is Ratis' daily bread; this node's own log tells of it once. -->
  <logger name="org.apache.ratis" level="WARN"/>
  <logger name="org.apache.ratis.grpc.server" level="ERROR"/>
  <logger name="org.apache.ratis.util.LifeCycle" level="OFF"/>
  <logger name="org.apache.ratis.util.FileUtils" level="ERROR"/>
  <!-- It warns with a stack trace of each call that it has refused by itself. -->
  <logger name="io.grpc" level="ERROR"/>
  <logger name="io.netty" level="WARN"/>
  <root level="INFO">
    <appender-ref ref="stdout"/>
  </root>
</configuration>
