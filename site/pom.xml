<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.quorumlb</groupId>
    <artifactId>quorumlb</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>
  <artifactId>site</artifactId>
  <description>Tests and measurements of the real site</description>

  <dependencies>
    <!-- Few of the modules: the site's tests take longest, and begin when the tests of these have ended. The site runs what was built before. -->
    <dependency>
      <groupId>io.quorumlb</groupId>
      <artifactId>proto</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.quorumlb</groupId>
      <artifactId>dataplane-ovs</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.quorumlb</groupId>
      <artifactId>dataplane-ovs</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.testcontainers</groupId>
      <artifactId>testcontainers</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-netty</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>tools.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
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
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- The site with real packets: needs root, a Docker engine and the site's images (scripts/prepare brings them). -->
      <id>cluster</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-failsafe-plugin</artifactId>
            <executions>
              <execution>
                <goals>
                  <goal>integration-test</goal>
                  <goal>verify</goal>
                </goals>
              </execution>
            </executions>
            <configuration>
              <argLine>${jvm.access} ${jvm.short} -Xmx512m</argLine>
              <groups>cluster</groups>
              <excludedGroups>${tests.without}</excludedGroups>
              <!-- Only these tests, which drive containers and real packets, are retried. scripts/list-retries names each retry. -->
              <rerunFailingTestsCount>1</rerunFailingTestsCount>
              <trimStackTrace>true</trimStackTrace>
              <!-- Taking the site down is part of the JVM's end. -->
              <forkedProcessExitTimeoutInSeconds>180</forkedProcessExitTimeoutInSeconds>
              <environmentVariables>
                <QUORUMLB_TRAIN>no</QUORUMLB_TRAIN>
                <!-- The site is made and removed by its own scripts. -->
                <TESTCONTAINERS_RYUK_DISABLED>true</TESTCONTAINERS_RYUK_DISABLED>
                <!-- Some machines have a /.dockerenv without being a container; then Testcontainers would pull an image. -->
                <TESTCONTAINERS_HOST_OVERRIDE>127.0.0.1</TESTCONTAINERS_HOST_OVERRIDE>
              </environmentVariables>
              <systemPropertyVariables>
                <quorumlb.root>${project.basedir}/..</quorumlb.root>
                <junit.jupiter.execution.timeout.default>180 s</junit.jupiter.execution.timeout.default>
                <!-- Classes side by side, as far as their locks on the site let them. -->
                <junit.jupiter.execution.parallel.enabled>true</junit.jupiter.execution.parallel.enabled>
                <junit.jupiter.execution.parallel.mode.default>same_thread</junit.jupiter.execution.parallel.mode.default>
                <junit.jupiter.execution.parallel.mode.classes.default>concurrent</junit.jupiter.execution.parallel.mode.classes.default>
                <!-- Takes the classes in their order, so that those that can run together do. -->
                <junit.jupiter.execution.parallel.config.executor-service>WORKER_THREAD_POOL</junit.jupiter.execution.parallel.config.executor-service>
                <junit.jupiter.execution.parallel.config.strategy>fixed</junit.jupiter.execution.parallel.config.strategy>
                <junit.jupiter.execution.parallel.config.fixed.parallelism>4</junit.jupiter.execution.parallel.config.fixed.parallelism>
                <junit.jupiter.testclass.order.default>org.junit.jupiter.api.ClassOrderer$OrderAnnotation</junit.jupiter.testclass.order.default>
              </systemPropertyVariables>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
