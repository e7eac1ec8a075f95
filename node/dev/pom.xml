<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.quorumlb</groupId>
    <artifactId>quorumlb</artifactId>
    <version>1.4.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>node-dev</artifactId>
  <description>Development mode, with an in-memory Raft log and switch</description>

  <dependencies>
    <dependency>
      <groupId>io.quorumlb</groupId>
      <artifactId>consensus</artifactId>
    </dependency>
    <dependency>
      <groupId>io.quorumlb</groupId>
      <artifactId>dataplane-ovs</artifactId>
    </dependency>
    <dependency>
      <groupId>io.quorumlb</groupId>
      <artifactId>node-core</artifactId>
    </dependency>
    <dependency>
      <groupId>io.quorumlb</groupId>
      <artifactId>node-server</artifactId>
    </dependency>
    <dependency>
      <groupId>io.soabase.record-builder</groupId>
      <artifactId>record-builder-core</artifactId>
    </dependency>
  </dependencies>

  <profiles>
    <profile>
      <!-- A build that skips the tests does not build these. -->
      <id>tests</id>
      <activation>
        <property>
          <name>!maven.test.skip</name>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>io.quorumlb</groupId>
          <artifactId>base</artifactId>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>io.quorumlb</groupId>
          <artifactId>node-server</artifactId>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
