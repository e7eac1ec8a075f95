<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.quorumlb</groupId>
    <artifactId>quorumlb</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>
  <artifactId>simulation</artifactId>
  <description>Whole clusters on virtual time, with faults from a seed</description>

  <dependencies>
    <dependency>
      <groupId>io.quorumlb</groupId>
      <artifactId>node-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.quorumlb</groupId>
      <artifactId>node</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.quorumlb</groupId>
      <artifactId>simulated</artifactId>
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
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <compilerArgs combine.children="append">
            <!-- There are only tests here: the module's own classes directory does not exist. -->
            <arg>-Xlint:-path</arg>
          </compilerArgs>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <!-- Simulated clusters live long enough for the optimizing compiler to pay. -->
          <argLine>${jvm.access} -XX:+UseSerialGC -Xmx1g -Dquorumlb.leftover=true</argLine>
          <systemPropertyVariables>
            <!-- They only get what the other modules' tests leave of the processors (LeftoverProcessorTime). -->
            <junit.jupiter.execution.timeout.default>900 s</junit.jupiter.execution.timeout.default>
            <!-- Each test runs worlds on all processors. -->
            <junit.jupiter.execution.parallel.enabled>false</junit.jupiter.execution.parallel.enabled>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
