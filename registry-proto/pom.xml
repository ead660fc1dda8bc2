<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.serviceregistry</groupId>
    <artifactId>registry-parent</artifactId>
    <version>1.1.0-SNAPSHOT</version>
  </parent>

  <artifactId>registry-proto</artifactId>
  <name>Service registry: schemas</name>
  <description>The schemas, their generated code, and code that the other modules share. Only registry.v1 (io.serviceregistry.proto.v1) is API.</description>

  <properties>
    <java.module.name>io.serviceregistry.proto</java.module.name>
  </properties>

  <dependencies>
    <dependency>
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.api.grpc</groupId>
      <artifactId>proto-google-common-protos</artifactId>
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
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <!-- Deletes the generated code after a schema change. The generator never removes files, so the class of a
               renamed message would remain and fail to compile. If no schema changed, nothing is generated. -->
          <execution>
            <id>forget-stale-code</id>
            <phase>initialize</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <dependset>
                  <sources>
                    <fileset dir="${project.basedir}/src/main/proto"/>
                    <!-- Deleting a schema file changes only the modification time of its directory. -->
                    <dirset dir="${project.basedir}/src/main/proto"/>
                  </sources>
                  <targetfileset dir="${project.build.directory}">
                    <include name="generated-sources/protobuf/**"/>
                    <include name="protobuf-maven-plugin/**/incremental-build-cache/**"/>
                  </targetfileset>
                </dependset>
              </target>
            </configuration>
          </execution>
          <!-- Copies the descriptor only if its content changed. A newer file would rebuild the jar and recompile every
               dependent module. -->
          <execution>
            <id>copy-descriptor</id>
            <phase>process-resources</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <copy todir="${project.build.outputDirectory}/registry" overwrite="true">
                  <fileset file="${project.build.directory}/descriptor/schema.binpb">
                    <different targetdir="${project.build.outputDirectory}/registry"/>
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
        <executions>
          <execution>
            <id>java</id>
            <goals>
              <goal>generate</goal>
            </goals>
          </execution>
          <!--
            The schema with its comments, for the API description that a node serves. An execution that writes a descriptor
            is never incremental, so this one generates no code and writes outside target/classes.
          -->
          <execution>
            <id>descriptor</id>
            <goals>
              <goal>generate</goal>
            </goals>
            <configuration>
              <javaEnabled>false</javaEnabled>
              <binaryMavenPlugins combine.self="override"/>
              <failOnMissingTargets>false</failOnMissingTargets>
              <incrementalCompilation>false</incrementalCompilation>
              <outputDescriptorFile>${project.build.directory}/descriptor/schema.binpb</outputDescriptorFile>
              <outputDescriptorIncludeSourceInfo>true</outputDescriptorIncludeSourceInfo>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- Nearly all code here is generated: the lint build reuses the classes of the normal build, and checks only src/main/java. -->
    <profile>
      <id>lint</id>
      <activation>
        <property>
          <name>lint</name>
        </property>
      </activation>
      <build>
        <directory>${project.basedir}/target</directory>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-compiler-plugin</artifactId>
            <executions>
              <!-- Before default-compile, which makes the normal classes the module's output again. -->
              <execution>
                <id>lint-handwritten</id>
                <phase>process-resources</phase>
                <goals>
                  <goal>compile</goal>
                </goals>
                <configuration>
                  <compileSourceRoots>
                    <compileSourceRoot>${project.basedir}/src/main/java</compileSourceRoot>
                  </compileSourceRoots>
                  <outputDirectory>${project.basedir}/target/lint/classes</outputDirectory>
                  <compilerArgs combine.children="append">
                    <arg>${lint.error-prone} -Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=false -XepOpt:NullAway:AnnotatedPackages=io.serviceregistry.internal</arg>
                  </compilerArgs>
                </configuration>
              </execution>
              <execution>
                <id>default-compile</id>
                <configuration>
                  <compilerArgs combine.self="override">
                    <arg>-XDstringConcat=inline</arg>
                  </compilerArgs>
                  <showWarnings>false</showWarnings>
                  <failOnWarning>false</failOnWarning>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
