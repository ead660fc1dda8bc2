<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.serviceregistry</groupId>
    <artifactId>registry-parent</artifactId>
    <version>2.0.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <!-- A separate module, because both the node's tests and the main code of registry-bench use it. -->
  <artifactId>registry-testkit</artifactId>
  <name>Service registry: test kit</name>
  <description>Starts node processes for this project's tests, benchmarks and fault runs. Not an API for applications.</description>

  <properties>
    <java.module.name>io.serviceregistry.testkit</java.module.name>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.serviceregistry</groupId>
      <artifactId>registry-common</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
  </dependencies>
</project>
