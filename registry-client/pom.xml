<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.serviceregistry</groupId>
    <artifactId>registry-parent</artifactId>
    <version>2.0.0-SNAPSHOT</version>
  </parent>

  <artifactId>registry-client</artifactId>
  <name>Service registry: client</name>
  <description>The Java client library for applications.</description>

  <properties>
    <java.module.name>io.serviceregistry.client</java.module.name>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.serviceregistry</groupId>
      <artifactId>registry-proto</artifactId>
    </dependency>
    <!-- An application that selects no version gets the current one, instead of that of registry-proto. -->
    <dependency>
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-api</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-netty</artifactId>
      <exclusions>
        <!-- Android lint annotations, used only on classes that applications do not compile against. -->
        <exclusion>
          <groupId>com.google.android</groupId>
          <artifactId>annotations</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-protobuf</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-stub</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <!-- Optional: only io.serviceregistry.client.metrics needs it, and users of that package already have
         Micrometer. -->
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-core</artifactId>
      <optional>true</optional>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- The test jar lets the cluster tests of the examples start real node processes. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>testkit</id>
            <goals>
              <goal>test-jar</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- Run the long tests one at a time, because they measure how node processes behave under load. -->
    <profile>
      <id>long-form</id>
      <activation>
        <property>
          <name>groups</name>
        </property>
      </activation>
      <properties>
        <cluster.test.forks>1</cluster.test.forks>
      </properties>
    </profile>
    <!-- Test dependencies, which `mvn -Dquick` skips. -->
    <profile>
      <id>checks</id>
      <activation>
        <property>
          <name>!quick</name>
        </property>
      </activation>
      <dependencies>
        <!-- Test scope only: an embedded cluster. The shipped client does not depend on the node. -->
        <dependency>
          <groupId>io.serviceregistry</groupId>
          <artifactId>registry-node</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>io.serviceregistry</groupId>
          <artifactId>registry-node</artifactId>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>io.netty</groupId>
          <artifactId>netty-pkitesting</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>io.serviceregistry</groupId>
          <artifactId>registry-testkit</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>org.junit.jupiter</groupId>
          <artifactId>junit-jupiter</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>org.assertj</groupId>
          <artifactId>assertj-core</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>com.tngtech.archunit</groupId>
          <artifactId>archunit-junit5</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>org.awaitility</groupId>
          <artifactId>awaitility</artifactId>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
    <profile>
      <id>lint</id>
      <activation>
        <property>
          <name>lint</name>
        </property>
      </activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-enforcer-plugin</artifactId>
            <executions>
              <!-- Allowlist of the dependencies that applications inherit. docs/internals/adr/0014 gives the reasons. -->
              <execution>
                <id>enforce-what-applications-get</id>
                <goals>
                  <goal>enforce</goal>
                </goals>
                <configuration>
                  <rules>
                    <bannedDependencies>
                      <message>Applications would get a dependency that docs/internals/adr/0014 does not list. Remove it, or add it there and here.</message>
                      <excludes>
                        <exclude>*:*:*:*:compile</exclude>
                        <exclude>*:*:*:*:runtime</exclude>
                      </excludes>
                      <includes>
                        <include>io.serviceregistry:registry-proto</include>

                        <include>io.grpc:grpc-api</include>
                        <include>io.grpc:grpc-context</include>
                        <include>io.grpc:grpc-core</include>
                        <include>io.grpc:grpc-netty</include>
                        <include>io.grpc:grpc-protobuf</include>
                        <include>io.grpc:grpc-protobuf-lite</include>
                        <include>io.grpc:grpc-stub</include>
                        <include>io.grpc:grpc-util</include>
                        <include>io.perfmark:perfmark-api</include>
                        <include>com.google.code.gson:gson</include>

                        <include>com.google.protobuf:protobuf-java</include>
                        <include>com.google.api.grpc:proto-google-common-protos</include>

                        <include>io.netty:netty-buffer</include>
                        <include>io.netty:netty-codec-base</include>
                        <include>io.netty:netty-codec-compression</include>
                        <include>io.netty:netty-codec-http</include>
                        <include>io.netty:netty-codec-http2</include>
                        <include>io.netty:netty-codec-socks</include>
                        <include>io.netty:netty-common</include>
                        <include>io.netty:netty-handler</include>
                        <include>io.netty:netty-handler-proxy</include>
                        <include>io.netty:netty-resolver</include>
                        <include>io.netty:netty-transport</include>
                        <include>io.netty:netty-transport-native-unix-common</include>

                        <include>com.google.guava:guava</include>
                        <include>com.google.guava:failureaccess</include>
                        <include>com.google.guava:listenablefuture</include>

                        <include>com.google.code.findbugs:jsr305</include>
                        <include>com.google.errorprone:error_prone_annotations</include>
                        <include>com.google.j2objc:j2objc-annotations</include>
                        <include>org.codehaus.mojo:animal-sniffer-annotations</include>
                        <include>org.jspecify:jspecify</include>

                        <include>org.slf4j:slf4j-api</include>

                        <!-- Optional, so present only in applications that declare it themselves. -->
                        <include>io.micrometer:micrometer-core</include>
                        <include>io.micrometer:micrometer-commons</include>
                        <include>io.micrometer:micrometer-observation</include>
                        <include>org.hdrhistogram:HdrHistogram</include>
                      </includes>
                    </bannedDependencies>
                  </rules>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
