<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.quorumlb</groupId>
    <artifactId>quorumlb</artifactId>
    <version>1.4.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>verify-cluster</artifactId>
  <description>Tests of the container lab, with real packets</description>

  <dependencies>
    <dependency>
      <!-- Few dependencies, so that these tests, which take longest, start early. The lab runs the distribution that was built before. -->
      <groupId>io.quorumlb</groupId>
      <artifactId>base</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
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
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>test-fixtures</id>
            <goals>
              <goal>test-jar</goal>
            </goals>
            <configuration>
              <excludes>
                <exclude>logback-test.xml</exclude>
              </excludes>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Needs root, a Docker engine and the lab images; verify/tools/prepare provides them. -->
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
              <groups>${lab.groups}</groups>
              <excludedGroups>${tests.excluded}</excludedGroups>
              <!-- Only the lab tests are retried. verify/tools/maven-tests lists each retry. -->
              <rerunFailingTestsCount>1</rerunFailingTestsCount>
              <trimStackTrace>true</trimStackTrace>
              <!-- The JVM removes the lab when it exits. -->
              <forkedProcessExitTimeoutInSeconds>180</forkedProcessExitTimeoutInSeconds>
              <environmentVariables>
                <QUORUMLB_TRAIN>no</QUORUMLB_TRAIN>
                <QUORUMLB_PREBUILT>1</QUORUMLB_PREBUILT>
                <!-- The scripts in cluster-compose create and remove the lab. -->
                <TESTCONTAINERS_RYUK_DISABLED>true</TESTCONTAINERS_RYUK_DISABLED>
                <!-- Some hosts have a /.dockerenv without being a container; Testcontainers would then pull an image. -->
                <TESTCONTAINERS_HOST_OVERRIDE>127.0.0.1</TESTCONTAINERS_HOST_OVERRIDE>
              </environmentVariables>
              <systemPropertyVariables>
                <junit.jupiter.execution.timeout.default>${tests.timeout}</junit.jupiter.execution.timeout.default>
                <!-- Classes run in parallel as far as their locks on the lab allow, in the order of their @Order. -->
                <junit.jupiter.execution.parallel.enabled>${tests.parallel}</junit.jupiter.execution.parallel.enabled>
                <junit.jupiter.execution.parallel.mode.default>same_thread</junit.jupiter.execution.parallel.mode.default>
                <junit.jupiter.execution.parallel.mode.classes.default>concurrent</junit.jupiter.execution.parallel.mode.classes.default>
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
