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

  <artifactId>registry-client-shaded</artifactId>
  <name>Service registry: shaded client</name>
  <description>The Java client with private copies of gRPC, Netty, Protobuf and Guava. Replaces registry-client.</description>

  <properties>
    <java.module.name>io.serviceregistry.client</java.module.name>
    <shaded.package>io.serviceregistry.client.internal.shaded</shaded.package>
  </properties>

  <dependencies>
    <!-- Optional, so that applications do not inherit the libraries that this jar contains. -->
    <dependency>
      <groupId>io.serviceregistry</groupId>
      <artifactId>registry-client</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>default-jar</id>
            <configuration>
              <!-- Otherwise the shaded jar of the previous build would be an input of this one. -->
              <forceCreation>true</forceCreation>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-shade-plugin</artifactId>
        <version>3.6.2</version>
        <executions>
          <execution>
            <phase>package</phase>
            <goals>
              <goal>shade</goal>
            </goals>
            <configuration>
              <createDependencyReducedPom>false</createDependencyReducedPom>
              <artifactSet>
                <excludes>
                  <exclude>org.jspecify</exclude>
                  <exclude>org.slf4j</exclude>
                  <exclude>*:*annotations</exclude>
                  <exclude>*:jsr305</exclude>
                </excludes>
              </artifactSet>
              <relocations>
                <relocation>
                  <pattern>com.google</pattern>
                  <shadedPattern>${shaded.package}.com.google</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.grpc</pattern>
                  <shadedPattern>${shaded.package}.io.grpc</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.netty</pattern>
                  <shadedPattern>${shaded.package}.io.netty</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.perfmark</pattern>
                  <shadedPattern>${shaded.package}.io.perfmark</shadedPattern>
                </relocation>
                <!-- registry-test puts the unshaded registry-proto on the same class path, so its classes that use gRPC or
                     Protobuf need other names. The rest keep theirs, because the starter uses them. -->
                <relocation>
                  <pattern>io.serviceregistry.internal.ConsumerHeader</pattern>
                  <shadedPattern>io.serviceregistry.internal.ShadedConsumerHeader</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.serviceregistry.internal.FirstReadyLoadBalancer</pattern>
                  <shadedPattern>io.serviceregistry.internal.ShadedFirstReadyLoadBalancer</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.serviceregistry.internal.HostNameResolver</pattern>
                  <shadedPattern>io.serviceregistry.internal.ShadedHostNameResolver</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.serviceregistry.proto</pattern>
                  <shadedPattern>${shaded.package}.proto</shadedPattern>
                </relocation>
              </relocations>
              <filters>
                <!-- META-INF/maven stays, because vulnerability scanners read it. -->
                <filter>
                  <artifact>*:*</artifact>
                  <excludes>
                    <exclude>**/*.proto</exclude>
                    <exclude>module-info.class</exclude>
                    <exclude>META-INF/*.*</exclude>
                    <exclude>META-INF/native-image/**</exclude>
                    <exclude>META-INF/proguard/**</exclude>
                    <exclude>META-INF/services/reactor.*</exclude>
                    <exclude>META-INF/versions/**</exclude>
                  </excludes>
                </filter>
                <!-- client.grpc extends the application's gRPC, so it is useless if relocated. EndpointUri uses no gRPC. -->
                <filter>
                  <artifact>io.serviceregistry:registry-client</artifact>
                  <excludes>
                    <exclude>%regex[io.serviceregistry.client.grpc.(?!EndpointUri|package-info).+]</exclude>
                    <exclude>META-INF/**</exclude>
                  </excludes>
                </filter>
                <filter>
                  <artifact>io.serviceregistry:registry-proto</artifact>
                  <includes>
                    <include>io/serviceregistry/internal/**</include>
                    <include>io/serviceregistry/proto/v1/**</include>
                  </includes>
                </filter>
                <filter>
                  <artifact>com.google.api.grpc:proto-google-common-protos</artifact>
                  <includes>
                    <include>com/google/api/AnnotationsProto*</include>
                    <include>com/google/api/*Http*</include>
                    <include>com/google/rpc/*</include>
                    <include>META-INF/maven/**</include>
                  </includes>
                </filter>
                <filter>
                  <artifact>com.google.guava:*</artifact>
                  <excludes>
                    <exclude>META-INF/LICENSE</exclude>
                  </excludes>
                </filter>
              </filters>
              <transformers>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer"/>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer"/>
              </transformers>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
