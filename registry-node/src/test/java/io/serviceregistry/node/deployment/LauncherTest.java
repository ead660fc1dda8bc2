package io.serviceregistry.node.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code bin/registry-node} and {@code bin/class-archive} in a fake installation whose only jar is empty. */
@EnabledOnOs(OS.LINUX)
class LauncherTest {
    /**
     * A script that creates the fake installation. Its {@code java} prints its arguments or writes an archive, and its {@code sleep}
     * returns immediately, so that background work is not delayed.
     */
    private static final String INSTALLATION = """
        cp -r "$BIN" bin
        mkdir -p lib/node jdk/bin
        touch lib/node/a.jar
        echo 'JAVA_VERSION="25.0.3"' >jdk/release
        cat >jdk/bin/java <<'JAVA'
        #!/bin/sh
        case $* in
          *CdsTrainingRun) echo run >>"$HOME/rehearsals"; echo "$*" >"$HOME/training"
            [ ! -e "$HOME/broken" ] && echo classes >classes ;;
          *ClassPathMerger*) echo merged >merged ;;
          *) echo "$*" ;;
        esac
        JAVA
        chmod +x jdk/bin/java
        ln -s /bin/true jdk/bin/sleep
        """;

    private static final String INSTALL_REGISTRYCTL = """
        cp "$BIN"/../../registry-cli/bin/* bin
        mkdir lib/registryctl && touch lib/registryctl/a.jar
        """;

    private static final String USES_ARCHIVE = "-XX:AOTCache=";
    /** A command that starts a node and also waits for its background work, which inherits the pipe as descriptor 3. */
    private static final String START = "bin/registry-node 3>&1 | cat";

    private final Path root;

    LauncherTest(@TempDir Path root) {
        this.root = root;
    }

    @BeforeEach
    void install() throws Exception {
        run(INSTALLATION);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "-XX:MaxRAM=1g | MaxHeapSize=536870912 InitialHeapSize=100663296 NewSize=33554432 UseG1GC=true",
                "-Xmx64m | InitialHeapSize=33554432",
                "-XX:MaxHeapSize=67108864 | InitialHeapSize=33554432",
                "-XX:MaxRAM=64g | MaxHeapSize=4294967296",
                "-XX:ActiveProcessorCount=2 | TieredStopAtLevel=4",
                "-XX:ActiveProcessorCount=192 | ParallelGCThreads=8 ConcGCThreads=2 CICompilerCount=4",
                "-XX:ActiveProcessorCount=192 -Dregistry.max-pool-threads=32 | ParallelGCThreads=32",
                "-XX:-UseTransparentHugePages | UseTransparentHugePages=false",
                "-Xms512m -Xmx512m -XX:TieredStopAtLevel=1 | InitialHeapSize=536870912 TieredStopAtLevel=1",
                "-XX:MaxRAM=8g -XX:MaxRAMPercentage=75 -Xmn200m | MaxHeapSize=6442450944 MaxNewSize=209715200",
                "-XX:+UseSerialGC -XX:-ExitOnOutOfMemoryError | UseSerialGC=true ExitOnOutOfMemoryError=false",
                "-XX:MaxGCPauseMillis=20 -XX:MinHeapFreeRatio=60 | MaxGCPauseMillis=20 MinHeapFreeRatio=60",
                "-XX:InitialTenuringThreshold=4 -XX:+G1UseAdaptiveIHOP | InitialTenuringThreshold=4 G1UseAdaptiveIHOP=true",
                "@options | UseParallelGC=true"
            })
    void aRealJvmAcceptsTheDefaultsAndTheUsersOverrides(String options, String expected) throws Exception {
        String flags = run("""
            printf '# -XX:+UseG1GC\\n-XX:+UseParallelGC' >options
            JAVA_HOME=$REAL_JAVA REGISTRY_CLASS_ARCHIVE=off JDK_JAVA_OPTIONS='%s -XX:+PrintFlagsFinal' bin/registry-node 2>&1 \\
              | awk '$3 == "=" { print $2 "=" $4 }'
            """.formatted(options));

        assertThat(flags.lines()).contains(expected.split(" "));
    }

    @ParameterizedTest
    @CsvSource({
        "discover agents, true",
        "lock nightly -- true, true",
        "agent --consul, false",
        "-n shop template in:out, false",
        "kubernetes, false",
        "kv watch app/, false"
    })
    void registryctlCompilesLateUnlessItKeepsWorking(String arguments, boolean late) throws Exception {
        String command = run(INSTALL_REGISTRYCTL + "REGISTRY_CLASS_ARCHIVE=off bin/registryctl " + arguments);

        assertThat(command).contains("cli.Main " + arguments);
        assertThat(command.contains("-XX:CompileThresholdScaling")).isEqualTo(late);
    }

    @ParameterizedTest
    @CsvSource({
        "'', discover web, -Xms48m",
        "-Xmx32m, discover web, -Xms16m",
        "'', agent, -Xms16m",
        "'', lock nightly -- true, -Xms16m",
        "'', register web --keep-alive, -Xms16m"
    })
    void onlyAShortCommandStartsWithALargerHeap(String options, String arguments, String heap) throws Exception {
        String variables = "REGISTRY_CLASS_ARCHIVE=off JDK_JAVA_OPTIONS=" + options;

        assertThat(run(INSTALL_REGISTRYCTL + variables + " bin/registryctl " + arguments))
                .contains(heap);
    }

    @Test
    void theFirstStartsCreateOneArchiveForTheNext() throws Exception {
        assertThat(run("for n in 1 2 3; do " + START + " & done; wait")).contains("boot.Main");

        assertThat(run(START)).contains(USES_ARCHIVE);
        assertThat(root.resolve("rehearsals")).hasContent("run");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "touch -d 2001-01-01 lib/node/a.jar",
                "touch lib/node/b.jar",
                "echo >>jdk/bin/java",
                "truncate -s 3 lib/node-25.jsa"
            })
    void aStaleOrTruncatedArchiveIsNotUsedButReplaced(String change) throws Exception {
        run("bin/class-archive; " + change);

        assertThat(run(START)).doesNotContain(USES_ARCHIVE);
        assertThat(run(START)).contains(USES_ARCHIVE);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "touch lib/registryctl/b.jar",
                "truncate -s 3 lib/registryctl-25.jsa.jar",
                "rm lib/registryctl-25.jsa.jar",
                "rm lib/registryctl-25.jsa.jar; printf %s \"$(sed '$d' lib/*.inputs)\" >lib/registryctl-25.jsa.inputs"
            })
    void registryctlRunsTheMergedJarOnlyWhileItIsCurrent(String change) throws Exception {
        String start = "bin/registryctl version 3>&1 | cat";
        run(INSTALL_REGISTRYCTL + "bin/class-archive registryctl; " + change);

        assertThat(run(start)).contains("/a.jar").doesNotContain(USES_ARCHIVE, ".jsa.jar");
        assertThat(run(start)).contains(USES_ARCHIVE, ".jsa.jar").doesNotContain("/a.jar");
    }

    @ParameterizedTest
    @ValueSource(strings = {"-Xmn64m", "-XX:NewSize=64m", "-Xms2m"})
    void registryctlDoesNotUseTheArchiveIfTheOldGenerationMayBeTooSmall(String option) throws Exception {
        String command = run(INSTALL_REGISTRYCTL + """
            bin/class-archive registryctl >/dev/null
            JAVA_TOOL_OPTIONS=%s bin/registryctl version
            """.formatted(option));

        assertThat(command).contains("/a.jar").doesNotContain(USES_ARCHIVE, "-Xms16m", "-Xms48m");
    }

    @ParameterizedTest
    @ValueSource(strings = {"-XX:StartFlightRecording", "-XX:StartFlightRecording=filename=a.jfr", "-javaagent:a.jar"})
    void theArchiveIsNotUsedWithAProfilerOrAnAgent(String option) throws Exception {
        assertThat(run("bin/class-archive; JDK_JAVA_OPTIONS=" + option + " " + START))
                .contains("boot.Main")
                .doesNotContain(USES_ARCHIVE);
    }

    @Test
    void anArchiveThatALocalClusterCreatesIsTrainedWithBothCompilers() throws Exception {
        assertThat(run("REGISTRYCTL_NODE_JARS=$PWD/lib/node " + START)).contains("-XX:TieredStopAtLevel=1");

        assertThat(root.resolve("training")).content().doesNotContain("-XX:TieredStopAtLevel");
    }

    @Test
    void noMachineCodeFromTheArchiveIsUsed() throws Exception {
        run("bin/class-archive");

        assertThat(run(START)).contains(USES_ARCHIVE, "-XX:-AOTAdapterCaching");
    }

    @Test
    void anOlderJavaIsRejectedByName() throws Exception {
        assertThat(run("echo 'JAVA_VERSION=\"17.0.1\"' >jdk/release; ! bin/registry-node"))
                .contains("jdk/bin/java is Java 17: install a JRE of release 25 or later");
    }

    @Test
    void aFailedRehearsalIsNotRepeatedAtEveryStart() throws Exception {
        run("touch broken; " + START);

        assertThat(run(START)).contains("boot.Main").doesNotContain(USES_ARCHIVE);
        assertThat(root.resolve("rehearsals")).hasContent("run");
    }

    private String run(String script) throws Exception {
        ProcessBuilder bash = new ProcessBuilder("bash", "-ec", script).directory(root.toFile());
        var environment = bash.environment();
        environment.clear();
        environment.put("PATH", root.resolve("jdk/bin") + ":" + System.getenv("PATH"));
        environment.put("HOME", root.toString());
        environment.put(
                "BIN", DeploymentFiles.file("registry-node/bin").toRealPath().toString());
        environment.put("REAL_JAVA", System.getProperty("java.home"));
        Process process = bash.redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }
}
