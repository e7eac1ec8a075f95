<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.quorumlb</groupId>
    <artifactId>quorumlb</artifactId>
    <version>1.4.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>verify-simulation</artifactId>
  <description>Whole clusters on virtual time, with faults drawn from a seed</description>

  <properties>
    <!-- These tests are CPU-bound, so the optimizing compiler stays on. -->
    <simulation.compiler>-XX:TieredStopAtLevel=4</simulation.compiler>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.quorumlb</groupId>
      <artifactId>base</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.quorumlb</groupId>
      <artifactId>lbctl</artifactId>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>org.slf4j</groupId>
          <artifactId>slf4j-nop</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.quorumlb</groupId>
      <artifactId>node-dev</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.platform</groupId>
      <artifactId>junit-platform-launcher</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <argLine>${jvm.access} ${simulation.compiler} -XX:+UseSerialGC -Xmx1g -Dquorumlb.leftover=true</argLine>
          <systemPropertyVariables>
            <!-- This JVM runs at idle priority. -->
            <junit.jupiter.execution.timeout.default>900 s</junit.jupiter.execution.timeout.default>
            <!-- Each test already uses all CPUs. -->
            <junit.jupiter.execution.parallel.enabled>false</junit.jupiter.execution.parallel.enabled>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- For the few seeds of make test, the optimizing compiler costs more CPU time than it saves. -->
      <id>quick-tests</id>
      <properties>
        <simulation.compiler>-XX:TieredStopAtLevel=1</simulation.compiler>
      </properties>
    </profile>
  </profiles>
</project>
