<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <!-- Has no parent, so that it manages only the registry's own modules and the Protobuf runtime. -->
  <groupId>io.serviceregistry</groupId>
  <artifactId>registry-bom</artifactId>
  <version>2.0.0-SNAPSHOT</version>
  <packaging>pom</packaging>

  <name>Service registry: versions</name>
  <description>Bill of materials for the modules that applications use.</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.serviceregistry</groupId>
        <artifactId>registry-client</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.serviceregistry</groupId>
        <artifactId>registry-client-shaded</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.serviceregistry</groupId>
        <artifactId>registry-proto</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.serviceregistry</groupId>
        <artifactId>registry-spring-boot-starter</artifactId>
        <version>${project.version}</version>
      </dependency>
      <!-- For the tests of applications. -->
      <dependency>
        <groupId>io.serviceregistry</groupId>
        <artifactId>registry-test</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.serviceregistry</groupId>
        <artifactId>registry-checks</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.serviceregistry</groupId>
        <artifactId>registry-common</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.serviceregistry</groupId>
        <artifactId>registry-node</artifactId>
        <version>${project.version}</version>
      </dependency>
      <!-- Equal to protobuf.version in the parent. A BOM that the application imports earlier takes precedence. -->
      <dependency>
        <groupId>com.google.protobuf</groupId>
        <artifactId>protobuf-java</artifactId>
        <version>4.37.1</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <pluginManagement>
      <plugins>
        <!-- The same version as in the other modules. -->
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>
</project>
