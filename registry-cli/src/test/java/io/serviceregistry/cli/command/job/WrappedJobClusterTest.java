package io.serviceregistry.cli.command.job;

import static io.serviceregistry.cli.agent.TestProcesses.awaitExit;
import static io.serviceregistry.cli.agent.TestProcesses.awaitPid;
import static io.serviceregistry.cli.agent.TestProcesses.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.serviceregistry.cli.agent.TestProcesses;
import io.serviceregistry.cli.testkit.RunningCommand;
import io.serviceregistry.cli.time.SystemCliClock;
import io.serviceregistry.node.boot.EmbeddedRegistry;
import io.serviceregistry.node.testkit.LongForm;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs jobs through {@code bin/registryctl} against a real node. Each launcher leads a process group of its own. */
@EnabledOnOs(OS.LINUX)
class WrappedJobClusterTest {
    /** Starts an orphan that ignores SIGTERM, and waits. */
    private static final String STUBBORN = "(trap '' TERM; sleep 300 & echo $! >orphan); echo $$ >child; sleep 300";

    /** Records its signals until its standard input is closed. */
    private static final String RECORDER = """
        for name in HUP INT QUIT TERM USR1 USR2 WINCH; do trap "echo $name >>signals" $name; done
        echo $$ >child
        while read -t 0.05; (($? > 128)); do :; done
        exit 42
        """;

    private static EmbeddedRegistry registry;

    @TempDir
    private Path folder;

    private final List<String> expectedSignals = new ArrayList<>();
    private Process launcher;

    @BeforeAll
    static void startRegistry() {
        registry = EmbeddedRegistry.start();
    }

    @AfterAll
    static void stopRegistry() {
        registry.close();
    }

    @AfterEach
    void killProcesses() {
        launcher.descendants().forEach(ProcessHandle::destroyForcibly);
        launcher.destroyForcibly();
    }

    @Test
    void eachSignalReachesTheJobOnceWhetherSentToTheLauncherOrToItsGroup() throws Exception {
        start("lock signals --", RECORDER);
        for (String name : List.of("HUP", "INT", "QUIT", "TERM", "USR1", "USR2")) {
            expectDelivery(name, -launcher.pid());
            expectDelivery("WINCH", launcher.pid()); // signals are forwarded in order, so a duplicate would come first
            expectDelivery(name, launcher.pid());
        }
        launcher.getOutputStream().close();
        assertThat(exitCode()).isEqualTo(42);
        assertThat(folder.resolve("log")).content().isEmpty();
    }

    /** Bash reports a step of the wall clock as a timeout. The test injects that result, because it cannot set the clock. */
    @Test
    @LongForm
    void earlyTimeoutInTheGuardDoesNotKillTheJob() throws Exception {
        Files.writeString(folder.resolve("bash-env"), """
            [ "$0" != watchdog ] || read() {
              if [ "$2" = -t ] && mv step stepped; then return 142; fi
              [ ! -e stepped ] || echo $$ >continued
              builtin read "$@"
            }
            """);
        start("lock clock --", "touch step; " + RECORDER);
        awaitPid(folder.resolve("continued"));
        launcher.getOutputStream().close();
        assertThat(exitCode()).isEqualTo(42);
    }

    @Test
    @LongForm
    void burstOfSignalsDoesNotEndTheLauncher() throws Exception {
        start("lock burst --", "echo $$ >child; read; exit 42");
        String burst = "for i in {1..20000}; do kill -WINCH " + launcher.pid() + " || exit; done";
        assertThat(new ProcessBuilder("bash", "-c", burst).start().waitFor()).isZero();
        launcher.getOutputStream().close();
        assertThat(exitCode()).isEqualTo(42);
    }

    @Test
    @LongForm
    void signalToTheGroupReachesAJobThatHasLeftIt() throws Exception {
        start("lock detached -- setsid", RECORDER);
        expectDelivery("INT", -launcher.pid());
    }

    @Test
    void keepAliveForwardsSignalsAndAddsNoneToCtrlC() throws Exception {
        start("register web --id 1 --keep-alive --", RECORDER);
        expectDelivery("USR2", launcher.pid());
        expectDelivery("INT", -launcher.pid());
        expectDelivery("QUIT", launcher.pid());
        launcher.getOutputStream().close();
        assertThat(exitCode()).isEqualTo(130);
        assertThat(folder.resolve("log")).content().contains("deregistered");
        assertThat(run("history web")).contains("DEREGISTERED").doesNotContain("crashed");
    }

    @Test
    void commandThatDiesOfASignalIsALoss() throws Exception {
        start("register segv --id 1 --keep-alive --", "echo $$ >child; ulimit -c 0; kill -SEGV $$");
        assertThat(exitCode()).isEqualTo(139);
        assertThat(folder.resolve("log")).content().contains("crashed: signal SIGSEGV");
        assertThat(run("history segv")).contains("crashed: signal SIGSEGV (exit code 139)");
        assertThat(run("losses segv")).containsPattern("default/segv +1 .* crash +removed");
    }

    @ParameterizedTest
    @CsvSource({
        "done, exit 0, 0, ''",
        "terminated, kill -TERM $$, 143, ''",
        "failed, exit 3, 3, crashed: exit code 3",
        "told, echo ' disk full ' >crash, 0, crashed: disk full",
        "untold, touch crash, 0, ''"
    })
    @LongForm
    void exitCodeAndCrashFileDecideWhetherACommandHasCrashed(String service, String end, int code, String detail)
            throws Exception {
        start("register " + service + " --id 1 --crash-file crash --keep-alive --", "echo $$ >child; " + end);
        assertThat(exitCode()).isEqualTo(code);
        var change = new ObjectMapper()
                .readTree(run("history " + service + " -o json"))
                .get("changes")
                .valueStream()
                .filter(each -> each.get("reason").asText().equals("DEREGISTERED"))
                .findAny()
                .orElseThrow();
        assertThat(change.get("detail").asText()).isEqualTo(detail);
        assertThat(change.get("crashed").asBoolean()).isEqualTo(!detail.isEmpty());
    }

    @Test
    @LongForm
    void serverIsOfferedOnceItListensAndDrainedBeforeSigterm() throws Exception {
        int port;
        try (Socket reserved = new Socket()) {
            reserved.bind(new InetSocketAddress("127.0.0.1", 0));
            port = reserved.getLocalPort();
            start("register served --id 1 --endpoint http://127.0.0.1:" + port + " --keep-alive --", RECORDER);
            expectStatus("served", "STARTING");
        }
        try (ServerSocket server = new ServerSocket(port, 5, InetAddress.getByName("127.0.0.1"))) {
            expectStatus("served", "UP");
        }
        expectDelivery("TERM", launcher.pid());
        expectStatus("served", "DRAINING");
        launcher.getOutputStream().close();
        assertThat(exitCode()).isEqualTo(143);
    }

    @Test
    @LongForm
    void sigtermWaitsForTheDrainUnlessItIsRepeated() throws Exception {
        start(
                "register slow --id 1 --endpoint http://127.0.0.1:9 --drain 1h --keep-alive --no-port-check --",
                RECORDER);
        expectStatus("slow", "UP");
        TestProcesses.signal("TERM", launcher.pid());
        expectStatus("slow", "DRAINING");
        expectDelivery("USR1", launcher.pid()); // an early SIGTERM would come first
        expectDelivery("TERM", launcher.pid());
    }

    @Test
    void jobInheritsFileDescriptorsAndVariables() throws Exception {
        start("lock inherit 7<<<seven --", "cat <&7; echo $home $flags $job; ls /proc/$$/fd; echo $$ >child");
        assertThat(exitCode()).isZero();
        assertThat(Files.readAllLines(folder.resolve("log"))).containsExactly("seven", "a b c", "0", "1", "2", "7");
    }

    @Test
    @LongForm
    void jobInheritsTheVariablesThatBashResets() throws Exception {
        start("exec env PS1=x IFS=: %s", "lock reset --", "cat /proc/$$/environ; echo $$ >child");
        assertThat(exitCode()).isZero();
        assertThat(folder.resolve("log")).content().contains("PS1=x\0", "IFS=:\0");
    }

    @ParameterizedTest
    @CsvSource({"-, 130", "exit 42, 43"})
    @LongForm
    void ctrlCStopsTheCallingScriptUnlessTheJobHandlesIt(String handler, int expected) throws Exception {
        String job = "trap '" + handler + "' INT; echo $$ >child; while :; do read -t 0.05; done";
        start("%s; exit $(($? + 1))", "lock script --", job);
        TestProcesses.signal("INT", -launcher.pid());
        assertThat(exitCode()).isEqualTo(expected);
    }

    @Test
    void lostLockEndsTheWholeProcessTree() throws Exception {
        start("lock lost --ttl=9s --", STUBBORN);
        run("session close "
                + new ObjectMapper().readTree(run("locks lost -o json")).at("/locks/0/session_id"));
        assertThat(exitCode()).isEqualTo(6);
        expectKill("the lock was lost");
    }

    @Test
    void killedLauncherLeavesNoProcessRunning() throws Exception {
        start("lock killed --ttl=1h --", STUBBORN);
        launcher.destroyForcibly();
        expectKill("registryctl was killed");
        eventually().untilAsserted(() -> assertThat(run("locks killed -o json")).contains("\"locks\":[]"));
    }

    @ParameterizedTest
    @CsvSource({"KILL, registryctl ended unexpectedly", "STOP, registryctl was paused"})
    void guardKillsTheJobIfTheLockIsNoLongerRenewed(String signal, String reason) throws Exception {
        start("lock " + signal + " --ttl=5s --", STUBBORN);
        ProcessHandle jvm = launcher.children()
                .filter(child -> child.info().command().orElse("").endsWith("/java"))
                .findFirst()
                .orElseThrow();
        TestProcesses.signal(signal, jvm.pid());
        expectKill(reason);
    }

    private void start(String arguments, String script) throws IOException {
        start("exec %s", arguments, script);
    }

    /** Runs the shell script {@code caller}, in which {@code %s} stands for the launcher's command line. */
    private void start(String caller, String arguments, String script) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(
                "env",
                "--default-signal",
                "setsid",
                "bash",
                "--norc",
                "-c",
                caller.replace("%s", "\"$0\" --timeout 60s " + arguments + " bash --norc -c \"$1\""),
                Path.of("bin/registryctl").toAbsolutePath().toString(),
                script);
        Map<String, String> environment = builder.environment();
        environment.keySet().removeIf(name -> name.startsWith("REGISTRY_") || name.endsWith("_OPTIONS"));
        environment.put("REGISTRY_ADDRESSES", registry.address());
        environment.put("REGISTRYCTL_NO_BUILD", "1");
        environment.put("REGISTRY_CLASS_ARCHIVE", "off");
        environment.put("BASH_ENV", folder.resolve("bash-env").toString());
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        environment.putAll(Map.of("home", "a", "flags", "b", "job", "c")); // the launcher uses these names too
        launcher = builder.directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("log").toFile())
                .start();
        awaitPid(folder.resolve("child"));
    }

    private void expectDelivery(String name, long target) throws Exception {
        TestProcesses.signal(name, target);
        expectedSignals.add(name);
        eventually().until(() -> Files.readAllLines(folder.resolve("signals")).size() >= expectedSignals.size());
        assertThat(Files.readAllLines(folder.resolve("signals"))).isEqualTo(expectedSignals);
    }

    private static void expectStatus(String service, String status) {
        eventually()
                .untilAsserted(() ->
                        assertThat(run("instance " + service + " 1 -o json")).contains("\"status\":\"" + status));
    }

    private void expectKill(String reason) throws IOException {
        awaitExit(awaitPid(folder.resolve("child")));
        awaitExit(awaitPid(folder.resolve("orphan")));
        eventually()
                .untilAsserted(() -> assertThat(folder.resolve("log"))
                        .content()
                        .contains("sent SIGKILL to the command's processes: " + reason));
    }

    private int exitCode() {
        eventually().until(() -> !launcher.isAlive());
        return launcher.exitValue();
    }

    private static String run(String line) {
        try (RunningCommand command = new RunningCommand(
                new SystemCliClock(), List.of((line + " --timeout 60s --address " + registry.address()).split(" ")))) {
            assertThat(command.awaitExit()).isZero();
            return command.printed().out();
        }
    }
}
