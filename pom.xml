<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.serviceregistry</groupId>
  <artifactId>registry-parent</artifactId>
  <version>2.0.0-SNAPSHOT</version>
  <packaging>pom</packaging>

  <name>Service registry</name>
  <description>A clustered service registry: every registration, renewal and expiry is replicated through Raft.</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>

  <!-- The node comes before the client: client tests run against a real embedded cluster (test scope only). -->
  <modules>
    <module>registry-proto</module>
    <module>registry-node/checks</module>
    <module>registry-node/common</module>
    <module>tests/testkit</module>
    <module>registry-node</module>
    <module>registry-client</module>
    <module>registry-client/examples</module>
    <module>registry-client/test</module>
    <module>registry-client/spring-boot-starter</module>
    <module>registry-cli</module>
    <module>registry-bench</module>
    <module>tests/robustness</module>
    <module>registry-client/bom</module>
  </modules>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.reporting.outputEncoding>UTF-8</project.reporting.outputEncoding>
    <!-- A fixed timestamp makes builds reproducible. -->
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>

    <!-- Versions of runtime dependencies. -->
    <armeria.version>1.44.0</armeria.version>
    <error-prone-annotations.version>2.54.0</error-prone-annotations.version>
    <!-- 1.86 needs a class of Netty 4.2.17, so the client would fail with the Netty 4.1 of Spring Boot 3. -->
    <grpc.version>1.85.1</grpc.version>
    <gson.version>2.15.0</gson.version>
    <guava.version>33.8.0-jre</guava.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <jackson.version>2.23.1</jackson.version>
    <jspecify.version>1.0.1</jspecify.version>
    <logback.version>1.6.10</logback.version>
    <micrometer.version>1.18.1</micrometer.version>
    <netty.version>4.2.22.Final</netty.version>
    <jmustache.version>1.17</jmustache.version>
    <nimbus-jose-jwt.version>10.11.2</nimbus-jose-jwt.version>
    <pcollections.version>5.0.0</pcollections.version>
    <picocli.version>4.7.7</picocli.version>
    <!-- 10.28.0 loses rows of keyed lists. PagesInABrowser has a test for that. -->
    <preact.version>10.27.2</preact.version>
    <!-- The version that gRPC uses. Later ones need Protobuf 4, which applications need not have. -->
    <proto-google-common-protos.version>2.64.1</proto-google-common-protos.version>
    <re2j.version>1.9</re2j.version>
    <protobuf.version>4.37.1</protobuf.version>
    <ratis.version>3.3.1</ratis.version>
    <slf4j.version>2.0.20</slf4j.version>

    <!-- The starter is compiled and tested with Spring Boot 3, and tested again with 4, each with its Spring Cloud
         release train. -->
    <spring.version>6.2.19</spring.version>
    <spring-boot-3.version>3.5.16</spring-boot-3.version>
    <spring-cloud-for-boot-3.version>2025.0.3</spring-cloud-for-boot-3.version>
    <oldest-spring-boot-4.version>4.0.10</oldest-spring-boot-4.version>
    <spring-boot-4.version>4.2.1</spring-boot-4.version>
    <spring-cloud-for-boot-4.version>2026.0.1</spring-cloud-for-boot-4.version>

    <!-- Versions of code generators, linters and test libraries. -->
    <archunit.version>1.5.1</archunit.version>
    <assertj.version>3.27.7</assertj.version>
    <awaitility.version>4.4.1</awaitility.version>
    <envoy-api.version>1.0.49</envoy-api.version>
    <error-prone.version>2.54.0</error-prone.version>
    <junit.version>5.14.5</junit.version>
    <!-- The last version that uses Jackson 2, as this project does. -->
    <kubernetes-model.version>7.9.1</kubernetes-model.version>
    <nullaway.version>0.14.4</nullaway.version>
    <swagger-parser.version>2.1.49</swagger-parser.version>
    <palantir-java-format.version>2.103.0</palantir-java-format.version>
    <pitest.version>1.30.2</pitest.version>
    <pitest-junit5.version>1.2.3</pitest-junit5.version>
    <playwright.version>1.66.1</playwright.version>
    <protoc.version>${protobuf.version}</protoc.version>

    <!-- Options of every test JVM. Without useCacheForAllThreads=false, Ratis' Netty caches direct memory for every
         thread. -->
    <test.jvm.heap>-Xmx1g</test.jvm.heap>
    <!-- Huge pages halve the page faults of a test JVM. Only JVMs for Linux know the flag. -->
    <test.jvm.pages>-XX:+IgnoreUnrecognizedVMOptions -XX:+UseTransparentHugePages</test.jvm.pages>
    <!-- Java warns about Netty's native and Unsafe access unless it is allowed. -->
    <test.jvm.access>--enable-native-access=ALL-UNNAMED -Dsun.misc.unsafe.memory.access=allow</test.jvm.access>
    <!-- Number of cluster test JVMs that run in parallel. They mostly wait for elections, leases and processes, and
         each has its own ports and directories. -->
    <cluster.test.forks>2</cluster.test.forks>
    <!-- C1 only: C2 would occupy a processor for code that runs for seconds. For Maven's own JVM, see
         .mvn/jvm.config. -->
    <test.jvm.compiler>-XX:TieredStopAtLevel=1</test.jvm.compiler>
    <!-- A module whose unit tests run for minutes overrides this, as registry-node does. -->
    <unit.test.jvm.tuning>${test.jvm.compiler}</unit.test.jvm.tuning>
    <!-- The limit of a unit test, and in seconds that of its JVM, for a test that ignores the interrupt. -->
    <test.timeout>5m</test.timeout>
    <surefire.timeout>1200</surefire.timeout>
    <test.jvm.args>${test.jvm.heap} ${test.jvm.pages} ${test.jvm.access} -Dorg.apache.ratis.thirdparty.io.netty.allocator.useCacheForAllThreads=false -Djunit.jupiter.execution.timeout.threaddump.enabled=true</test.jvm.args>
  </properties>

  <dependencyManagement>
    <dependencies>
      <!-- The first import wins, so Netty and Protobuf come before gRPC, whose BOM may manage other versions of
           both. -->
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>${netty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>com.google.protobuf</groupId>
        <artifactId>protobuf-bom</artifactId>
        <version>${protobuf.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.grpc</groupId>
        <artifactId>grpc-bom</artifactId>
        <version>${grpc.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>com.fasterxml.jackson</groupId>
        <artifactId>jackson-bom</artifactId>
        <version>${jackson.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>

      <!-- Excludes native libraries for five platforms. The node names its own BoringSSL, Brotli is unused, and gRPC would
           switch its own servers to the native transports if they were on the class path. -->
      <dependency>
        <groupId>com.linecorp.armeria</groupId>
        <artifactId>armeria</artifactId>
        <version>${armeria.version}</version>
        <exclusions>
          <exclusion>
            <groupId>io.netty</groupId>
            <artifactId>netty-tcnative-boringssl-static</artifactId>
          </exclusion>
          <exclusion>
            <groupId>io.netty</groupId>
            <artifactId>netty-resolver-dns-native-macos</artifactId>
          </exclusion>
          <exclusion>
            <groupId>io.netty</groupId>
            <artifactId>netty-transport-native-epoll</artifactId>
          </exclusion>
          <exclusion>
            <groupId>io.netty</groupId>
            <artifactId>netty-transport-native-kqueue</artifactId>
          </exclusion>
          <exclusion>
            <groupId>io.netty</groupId>
            <artifactId>netty-transport-native-unix-common</artifactId>
          </exclusion>
          <exclusion>
            <groupId>com.aayushatharva.brotli4j</groupId>
            <artifactId>brotli4j</artifactId>
          </exclusion>
        </exclusions>
      </dependency>

      <dependency>
        <groupId>com.google.api.grpc</groupId>
        <artifactId>proto-google-common-protos</artifactId>
        <version>${proto-google-common-protos.version}</version>
      </dependency>

      <!-- Transitive dependencies only, managed here so that their versions converge. -->
      <dependency>
        <groupId>com.google.errorprone</groupId>
        <artifactId>error_prone_annotations</artifactId>
        <version>${error-prone-annotations.version}</version>
      </dependency>

      <dependency>
        <groupId>com.google.guava</groupId>
        <artifactId>guava</artifactId>
        <version>${guava.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.code.gson</groupId>
        <artifactId>gson</artifactId>
        <version>${gson.version}</version>
      </dependency>

      <!-- This project's modules. -->
      <dependency>
        <groupId>io.serviceregistry</groupId>
        <artifactId>registry-proto</artifactId>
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
        <artifactId>registry-testkit</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.serviceregistry</groupId>
        <artifactId>registry-node</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.serviceregistry</groupId>
        <artifactId>registry-node</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
      </dependency>
      <dependency>
        <groupId>io.serviceregistry</groupId>
        <artifactId>registry-client</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.serviceregistry</groupId>
        <artifactId>registry-client</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
      </dependency>
      <dependency>
        <groupId>io.serviceregistry</groupId>
        <artifactId>registry-test</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.serviceregistry</groupId>
        <artifactId>registry-spring-boot-starter</artifactId>
        <version>${project.version}</version>
      </dependency>

      <dependency>
        <groupId>io.micrometer</groupId>
        <artifactId>micrometer-core</artifactId>
        <version>${micrometer.version}</version>
      </dependency>
      <dependency>
        <groupId>io.micrometer</groupId>
        <artifactId>micrometer-registry-prometheus</artifactId>
        <version>${micrometer.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.ratis</groupId>
        <artifactId>ratis-common</artifactId>
        <version>${ratis.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.ratis</groupId>
        <artifactId>ratis-server</artifactId>
        <version>${ratis.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.ratis</groupId>
        <artifactId>ratis-grpc</artifactId>
        <version>${ratis.version}</version>
      </dependency>
      <dependency>
        <groupId>org.hdrhistogram</groupId>
        <artifactId>HdrHistogram</artifactId>
        <version>${hdrhistogram.version}</version>
      </dependency>
      <dependency>
        <groupId>com.nimbusds</groupId>
        <artifactId>nimbus-jose-jwt</artifactId>
        <version>${nimbus-jose-jwt.version}</version>
      </dependency>
      <dependency>
        <groupId>org.pcollections</groupId>
        <artifactId>pcollections</artifactId>
        <version>${pcollections.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.re2j</groupId>
        <artifactId>re2j</artifactId>
        <version>${re2j.version}</version>
      </dependency>
      <dependency>
        <groupId>org.jspecify</groupId>
        <artifactId>jspecify</artifactId>
        <version>${jspecify.version}</version>
      </dependency>
      <dependency>
        <groupId>info.picocli</groupId>
        <artifactId>picocli</artifactId>
        <version>${picocli.version}</version>
      </dependency>
      <!-- Template engine of registryctl: 81 KB, no dependencies, BSD license, maintained by Michael Bayne. Unlike
           FreeMarker, its templates cannot run code. -->
      <dependency>
        <groupId>com.samskivert</groupId>
        <artifactId>jmustache</artifactId>
        <version>${jmustache.version}</version>
      </dependency>
      <!-- A JavaScript library packaged as a jar. Only its single module file is shipped. -->
      <dependency>
        <groupId>org.webjars.npm</groupId>
        <artifactId>preact</artifactId>
        <version>${preact.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-api</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>ch.qos.logback</groupId>
        <artifactId>logback-classic</artifactId>
        <version>${logback.version}</version>
      </dependency>

      <dependency>
        <groupId>org.assertj</groupId>
        <artifactId>assertj-core</artifactId>
        <version>${assertj.version}</version>
      </dependency>
      <dependency>
        <groupId>io.envoyproxy.controlplane</groupId>
        <artifactId>api</artifactId>
        <version>${envoy-api.version}</version>
      </dependency>
      <dependency>
        <groupId>io.swagger.parser.v3</groupId>
        <artifactId>swagger-parser-v3</artifactId>
        <version>${swagger-parser.version}</version>
      </dependency>
      <dependency>
        <groupId>org.awaitility</groupId>
        <artifactId>awaitility</artifactId>
        <version>${awaitility.version}</version>
      </dependency>
      <dependency>
        <groupId>io.fabric8</groupId>
        <artifactId>kubernetes-model-apps</artifactId>
        <version>${kubernetes-model.version}</version>
      </dependency>
      <dependency>
        <groupId>io.fabric8</groupId>
        <artifactId>kubernetes-model-core</artifactId>
        <version>${kubernetes-model.version}</version>
      </dependency>
      <dependency>
        <groupId>io.fabric8</groupId>
        <artifactId>kubernetes-model-networking</artifactId>
        <version>${kubernetes-model.version}</version>
      </dependency>
      <dependency>
        <groupId>io.fabric8</groupId>
        <artifactId>kubernetes-model-policy</artifactId>
        <version>${kubernetes-model.version}</version>
      </dependency>
      <dependency>
        <groupId>com.tngtech.archunit</groupId>
        <artifactId>archunit-junit5</artifactId>
        <version>${archunit.version}</version>
      </dependency>
      <dependency>
        <groupId>com.microsoft.playwright</groupId>
        <artifactId>playwright</artifactId>
        <version>${playwright.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.5.0</version>
          <executions>
            <!-- Empties the distribution, so that no jar of an earlier version stays on the class path. -->
            <execution>
              <id>empty-dist</id>
              <phase>prepare-package</phase>
              <goals>
                <goal>clean</goal>
              </goals>
              <configuration>
                <excludeDefaultDirectories>true</excludeDefaultDirectories>
                <filesets>
                  <fileset>
                    <directory>${project.build.directory}/dist</directory>
                  </fileset>
                </filesets>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.5.0</version>
          <executions>
            <execution>
              <id>license-and-notice</id>
              <phase>process-resources</phase>
              <goals>
                <goal>copy-resources</goal>
              </goals>
              <configuration>
                <outputDirectory>${project.build.outputDirectory}/META-INF</outputDirectory>
                <resources>
                  <resource>
                    <directory>${maven.multiModuleProjectDirectory}</directory>
                    <includes>
                      <include>LICENSE</include>
                      <include>NOTICE</include>
                    </includes>
                  </resource>
                </resources>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-antrun-plugin</artifactId>
          <version>3.2.0</version>
          <executions>
            <!-- Writes the resource that BuildVersion reads. A program enables this by setting the phase. The resource is
                 replaced only if it differs, because a newer file would rebuild the jar. -->
            <execution>
              <id>build-version</id>
              <phase>none</phase>
              <goals>
                <goal>run</goal>
              </goals>
              <configuration>
                <target>
                  <exec executable="sh" osfamily="unix" outputproperty="source.commit" logError="true" failonerror="true">
                    <arg file="${maven.multiModuleProjectDirectory}/.mvn/commit"/>
                  </exec>
                  <property name="source.commit" value="unknown"/>
                  <echo file="${project.build.directory}/${project.artifactId}.version" message="${project.version}+${source.commit}"/>
                  <copy todir="${project.build.outputDirectory}/META-INF" overwrite="true">
                    <fileset file="${project.build.directory}/${project.artifactId}.version">
                      <different targetdir="${project.build.outputDirectory}/META-INF"/>
                    </fileset>
                  </copy>
                </target>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>io.github.ascopes</groupId>
          <artifactId>protobuf-maven-plugin</artifactId>
          <version>5.1.14</version>
          <configuration>
            <protoc>${protoc.version}</protoc>
            <plugins>
              <plugin kind="binary-maven">
                <groupId>io.grpc</groupId>
                <artifactId>protoc-gen-grpc-java</artifactId>
                <version>${grpc.version}</version>
                <options>@generated=omit</options>
              </plugin>
            </plugins>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-compiler-plugin</artifactId>
          <!-- Since 3.16 the plugin also detects dependencies that an earlier build changed. -->
          <version>3.16.0</version>
          <configuration>
            <!-- The lint profile enables all warnings and treats them as errors. -->
            <showWarnings>false</showWarnings>
            <proc>none</proc>
            <compilerArgs>
              <!-- With invokedynamic, each concatenation generates classes when it first runs, which slows down a start. -->
              <arg>-XDstringConcat=inline</arg>
            </compilerArgs>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.1</version>
          <configuration>
            <archive>
              <addMavenDescriptor>false</addMavenDescriptor>
              <manifest>
                <addDefaultImplementationEntries>true</addDefaultImplementationEntries>
              </manifest>
            </archive>
          </configuration>
          <executions>
            <!-- Every module sets java.module.name. Only the main jar gets it: a test jar must not have the same name. -->
            <execution>
              <id>default-jar</id>
              <configuration>
                <archive>
                  <manifestEntries>
                    <Automatic-Module-Name>${java.module.name}</Automatic-Module-Name>
                  </manifestEntries>
                </archive>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>3.11.0</version>
          <configuration>
            <silent>true</silent>
          </configuration>
          <executions>
            <!-- A module gets target/dist/lib by declaring the jar, clean and dependency plugins, in this order. -->
            <execution>
              <id>dist-dependencies</id>
              <phase>package</phase>
              <goals>
                <goal>copy-dependencies</goal>
              </goals>
              <configuration>
                <includeScope>runtime</includeScope>
                <outputDirectory>${project.build.directory}/dist/lib</outputDirectory>
                <overWriteSnapshots>true</overWriteSnapshots>
              </configuration>
            </execution>
            <execution>
              <id>dist-own-jar</id>
              <phase>package</phase>
              <goals>
                <goal>copy</goal>
              </goals>
              <configuration>
                <artifactItems>
                  <artifactItem>
                    <groupId>${project.groupId}</groupId>
                    <artifactId>${project.artifactId}</artifactId>
                    <version>${project.version}</version>
                  </artifactItem>
                </artifactItems>
                <outputDirectory>${project.build.directory}/dist/lib</outputDirectory>
                <overWriteSnapshots>true</overWriteSnapshots>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <!-- Surefire runs the tests that need no node. Failsafe runs the others after packaging, when target/dist exists. -->
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.7.0</version>
          <configuration>
            <!-- Simulations are single-threaded and allocate heavily; the serial collector saves a third of their
                 time. -->
            <argLine>${test.jvm.args} ${unit.test.jvm.tuning} -XX:+UseSerialGC -Xms1g -Djunit.jupiter.execution.timeout.default=${test.timeout}</argLine>
            <forkCount>2</forkCount>
            <includes>
              <include>**/*Test.java</include>
              <include>**/*Simulation.java</include>
            </includes>
            <excludes>
              <exclude>**/*SmokeTest.java</exclude>
              <exclude>**/*ClusterTest.java</exclude>
              <exclude>**/*IntegrationTest.java</exclude>
              <!-- These check the code's structure and the checkers, and take long. The profile "thorough" runs them. -->
              <exclude>**/ArchitectureTest.java</exclude>
              <exclude>**/TestStyleTest.java</exclude>
              <exclude>**/Injected*BugsSimulation.java</exclude>
            </excludes>
            <trimStackTrace>false</trimStackTrace>
            <!-- Only failures and totals are printed. The rest is in target/surefire-reports. -->
            <redirectTestOutputToFile>true</redirectTestOutputToFile>
            <statelessTestsetInfoReporter>
              <disable>true</disable>
            </statelessTestsetInfoReporter>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-failsafe-plugin</artifactId>
          <version>3.7.0</version>
          <configuration>
            <argLine>${test.jvm.args} ${test.jvm.compiler} -Djunit.jupiter.execution.timeout.default=15m</argLine>
            <includes>
              <include>**/*SmokeTest.java</include>
            </includes>
            <forkCount>${cluster.test.forks}</forkCount>
            <reuseForks>true</reuseForks>
            <trimStackTrace>false</trimStackTrace>
            <redirectTestOutputToFile>true</redirectTestOutputToFile>
          </configuration>
          <executions>
            <execution>
              <goals>
                <goal>integration-test</goal>
                <goal>verify</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
        <!-- Adds tests that need tools which not every machine has. See the profiles of the modules. -->
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>build-helper-maven-plugin</artifactId>
          <version>3.9.1</version>
        </plugin>
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>3.12.0</version>
          <configuration>
            <java>
              <includes>
                <include>src/*/java/**/*.java</include>
              </includes>
              <!-- Also removes unused imports. The removeUnusedImports step would download another formatter for each
                   JDK. -->
              <palantirJavaFormat>
                <version>${palantir-java-format.version}</version>
              </palantirJavaFormat>
            </java>
          </configuration>
          <executions>
            <execution>
              <id>check-format</id>
              <phase>validate</phase>
              <goals>
                <goal>check</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-enforcer-plugin</artifactId>
          <version>3.8.0</version>
          <executions>
            <execution>
              <id>enforce</id>
              <goals>
                <goal>enforce</goal>
              </goals>
              <configuration>
                <rules>
                  <requireJavaVersion>
                    <version>[25,)</version>
                  </requireJavaVersion>
                  <requireMavenVersion>
                    <version>[3.10,)</version>
                  </requireMavenVersion>
                  <banDuplicatePomDependencyVersions/>
                  <dependencyConvergence/>
                  <bannedDependencies>
                    <excludes>
                      <exclude>commons-logging:commons-logging</exclude>
                      <exclude>log4j:log4j</exclude>
                      <exclude>org.slf4j:slf4j-simple</exclude>
                      <exclude>junit:junit</exclude>
                      <!-- This would add a second copy of gRPC's transport and Netty next to the unshaded one. -->
                      <exclude>io.grpc:grpc-netty-shaded</exclude>
                    </excludes>
                  </bannedDependencies>
                </rules>
              </configuration>
            </execution>
          </executions>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>

  <profiles>
    <!-- `mvn -Dquick package`: builds the runnable programs in about a minute, without tests or lint checks. -->
    <profile>
      <id>quick</id>
      <activation>
        <property>
          <name>quick</name>
        </property>
      </activation>
      <properties>
        <maven.test.skip>true</maven.test.skip>
      </properties>
    </profile>
    <!-- `mvn -Dincremental test`: after a build, compiles only the Java files that have changed. -->
    <profile>
      <id>incremental</id>
      <activation>
        <property>
          <name>incremental</name>
        </property>
      </activation>
      <properties>
        <!-- Despite its name, "true" recompiles a whole module after any change. -->
        <maven.compiler.useIncrementalCompilation>false</maven.compiler.useIncrementalCompilation>
        <maven.antrun.skip>true</maven.antrun.skip>
        <maven.resources.skip>true</maven.resources.skip>
        <mdep.skip>true</mdep.skip>
        <protobuf.skip>true</protobuf.skip>
        <surefire.failIfNoSpecifiedTests>false</surefire.failIfNoSpecifiedTests>
      </properties>
    </profile>
    <!-- Adds the shaded client to a quick build: `mvn -Dquick -Pshaded install`. -->
    <profile>
      <id>shaded</id>
      <modules>
        <module>registry-client/shaded</module>
      </modules>
    </profile>
    <!-- Adds the source and Javadoc jars that Maven repositories require: `mvn -Dquick -Prelease -pl … -am deploy`. -->
    <profile>
      <id>release</id>
      <modules>
        <module>registry-client/shaded</module>
      </modules>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-source-plugin</artifactId>
            <version>3.5.0</version>
            <executions>
              <execution>
                <goals>
                  <goal>jar-no-fork</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-javadoc-plugin</artifactId>
            <version>3.12.0</version>
            <configuration>
              <doclint>none</doclint>
              <!-- Use the class path: a module name would select the module path, where the Ratis jars are invalid. -->
              <legacyMode>true</legacyMode>
              <quiet>true</quiet>
            </configuration>
            <executions>
              <execution>
                <goals>
                  <goal>jar</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <id>checks</id>
      <activation>
        <property>
          <name>!quick</name>
        </property>
      </activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-failsafe-plugin</artifactId>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- `mvn -B -Dthorough verify`: adds the remaining seeds (SeedCount), the slow unit tests and the shaded client. -->
    <profile>
      <id>thorough</id>
      <activation>
        <property>
          <name>thorough</name>
        </property>
      </activation>
      <modules>
        <module>registry-client/shaded</module>
      </modules>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-surefire-plugin</artifactId>
              <configuration>
                <excludes combine.self="override">
                  <exclude>**/*SmokeTest.java</exclude>
                  <exclude>**/*ClusterTest.java</exclude>
                  <exclude>**/*IntegrationTest.java</exclude>
                </excludes>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <!-- `mvn -B -Dcluster verify`: *ClusterTest and *IntegrationTest instead of the default tests. -Dgroups=TAG selects long ones. -->
    <profile>
      <id>cluster</id>
      <activation>
        <property>
          <name>cluster</name>
        </property>
      </activation>
      <modules>
        <module>registry-client/spring-boot-starter/boot4</module>
      </modules>
      <properties>
        <groups>!long-form &amp; !planted-faults</groups>
      </properties>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-surefire-plugin</artifactId>
              <configuration>
                <skip>true</skip>
              </configuration>
            </plugin>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-failsafe-plugin</artifactId>
              <configuration>
                <includes>
                  <include>**/*ClusterTest.java</include>
                  <include>**/*IntegrationTest.java</include>
                </includes>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <!-- Mutation testing with PIT, instead of the tests. .ci/mutation-test selects the classes. -->
    <profile>
      <id>mutation</id>
      <activation>
        <property>
          <name>mutation</name>
        </property>
      </activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <skip>true</skip>
            </configuration>
          </plugin>
          <plugin>
            <groupId>org.pitest</groupId>
            <artifactId>pitest-maven</artifactId>
            <version>${pitest.version}</version>
            <dependencies>
              <dependency>
                <groupId>org.pitest</groupId>
                <artifactId>pitest-junit5-plugin</artifactId>
                <version>${pitest-junit5.version}</version>
              </dependency>
            </dependencies>
            <configuration>
              <parseSurefireConfig>false</parseSurefireConfig>
              <parseSurefireArgLine>false</parseSurefireArgLine>
              <failWhenNoMutations>false</failWhenNoMutations>
              <threads>2</threads>
              <outputFormats>CSV,HTML</outputFormats>
              <!-- Only fast tests take part. -->
              <excludedTestClasses>*ClusterTest*,*IntegrationTest*,*SmokeTest*,*Simulation*,*FuzzTest*,*ArchitectureTest,*TestStyleTest</excludedTestClasses>
              <!-- The autodetection enables PitDiscoveryExtension. -->
              <jvmArgs>${test.jvm.heap},${test.jvm.compiler},-XX:+UseSerialGC,-Dseed=1,-Djunit.jupiter.extensions.autodetection.enabled=true</jvmArgs>
            </configuration>
            <executions>
              <execution>
                <phase>verify</phase>
                <goals>
                  <goal>mutationCoverage</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- `mvn -B -Dlint test-compile`: format, dependency rules, javac warnings, Error Prone and NullAway. Every finding is an error. -->
    <profile>
      <id>lint</id>
      <activation>
        <property>
          <name>lint</name>
        </property>
      </activation>
      <modules>
        <module>registry-client/shaded</module>
        <module>registry-client/spring-boot-starter/boot4</module>
      </modules>
      <properties>
        <!-- Error Prone's default errors, and no warnings. The next property promotes the warnings that indicate a bug. -->
        <lint.error-prone>-Xplugin:ErrorProne -XepDisableAllWarnings -XepExcludedPaths:.*/generated-sources/.* -XepOpt:NullAway:OnlyNullMarked=true ${lint.promoted}</lint.error-prone>
        <lint.promoted>
          -Xep:AssertionFailureIgnored:ERROR -Xep:CatchAndPrintStackTrace:ERROR -Xep:ClassInitializationDeadlock:ERROR
          -Xep:DoubleCheckedLocking:ERROR -Xep:DuplicateBranches:ERROR -Xep:EqualsIncompatibleType:ERROR
          -Xep:EqualsUnsafeCast:ERROR -Xep:FallThrough:ERROR -Xep:Finally:ERROR -Xep:InconsistentHashCode:ERROR
          -Xep:JavaTimeDefaultTimeZone:ERROR -Xep:MissingCasesInEnumSwitch:ERROR -Xep:MissingFail:ERROR -Xep:MissingOverride:ERROR
          -Xep:NarrowingCompoundAssignment:ERROR -Xep:OrphanedFormatString:ERROR -Xep:StreamResourceLeak:ERROR
          -Xep:StringCaseLocaleUsage:ERROR -Xep:SynchronizeOnNonFinalField:ERROR -Xep:ThreadLocalUsage:ERROR
          -Xep:UnsynchronizedOverridesSynchronized:ERROR -Xep:UnusedMethod:ERROR -Xep:UnusedNestedClass:ERROR
        </lint.promoted>
      </properties>
      <build>
        <!-- The compiler plugin does not notice changed arguments: in target/ it would find the classes up to date and check nothing. -->
        <directory>${project.basedir}/target/lint</directory>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-compiler-plugin</artifactId>
              <configuration>
                <showWarnings>true</showWarnings>
                <failOnWarning>true</failOnWarning>
                <compilerArgs>
                  <!-- try: resources that are never referenced are used as scopes. fallthrough: protoc generates it, and
                       Error Prone checks the other code. The other warnings are noise without a module path. -->
                  <arg>-Xlint:all,-processing,-serial,-try,-classfile,-fallthrough</arg>
                  <arg>-XDcompilePolicy=simple</arg>
                  <arg>--should-stop=ifError=FLOW</arg>
                </compilerArgs>
                <annotationProcessorPaths>
                  <path>
                    <groupId>com.google.errorprone</groupId>
                    <artifactId>error_prone_core</artifactId>
                    <version>${error-prone.version}</version>
                  </path>
                  <path>
                    <groupId>com.uber.nullaway</groupId>
                    <artifactId>nullaway</artifactId>
                    <version>${nullaway.version}</version>
                  </path>
                </annotationProcessorPaths>
              </configuration>
              <executions>
                <execution>
                  <id>default-compile</id>
                  <configuration>
                    <compilerArgs combine.children="append">
                      <arg>${lint.error-prone} -Xep:NullAway:ERROR</arg>
                    </compilerArgs>
                  </configuration>
                </execution>
                <execution>
                  <id>default-testCompile</id>
                  <configuration>
                    <compilerArgs combine.children="append">
                      <arg>${lint.error-prone} -Xep:NullAway:OFF</arg>
                    </compilerArgs>
                  </configuration>
                </execution>
              </executions>
            </plugin>
          </plugins>
        </pluginManagement>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-enforcer-plugin</artifactId>
          </plugin>
          <plugin>
            <groupId>com.diffplug.spotless</groupId>
            <artifactId>spotless-maven-plugin</artifactId>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
