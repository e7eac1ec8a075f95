<?xml version="1.0" encoding="UTF-8"?>
<configuration>
  <!-- Messages quote annotations, so they are truncated and control characters become question marks. -->
  <appender name="stdout" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <charset>UTF-8</charset>
      <pattern>%d{"yyyy-MM-dd'T'HH:mm:ss.SSSX", UTC} %-5level %logger{0} %replace(%.-4000msg){'[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]', '?'}%n</pattern>
    </encoder>
  </appender>

  <logger name="io.fabric8" level="WARN"/>
  <!-- These log a stack trace for every retry; the controller reports the same errors in one line. -->
  <logger name="io.fabric8.kubernetes.client.informers.impl.cache.Reflector" level="OFF"/>
  <logger name="io.fabric8.kubernetes.client.jdkhttp.JdkWebSocketImpl" level="ERROR"/>
  <root level="INFO">
    <appender-ref ref="stdout"/>
  </root>
</configuration>
