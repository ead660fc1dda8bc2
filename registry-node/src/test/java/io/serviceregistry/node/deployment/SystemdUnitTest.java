package io.serviceregistry.node.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.boot.Main;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.NodeConfigLoader;
import io.serviceregistry.node.fault.ExitCode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that the systemd units match the programs that they start. */
class SystemdUnitTest {
    private final String unit = DeploymentFiles.text("cluster-config/systemd/service-registry@.service");

    @Test
    void restartsANodeUnlessAnOperatorMustAct() {
        List<String> notRestarted = Stream.of(
                        ExitCode.USAGE,
                        ExitCode.CONFIG,
                        ExitCode.DATA_DIRECTORY,
                        ExitCode.REMOVED,
                        ExitCode.NEWER_LEVEL)
                .map(code -> String.valueOf(code.number()))
                .toList();

        assertThat(value("Restart")).isEqualTo("on-failure");
        assertThat(Arrays.asList(value("RestartPreventExitStatus").split(" "))).isEqualTo(notRestarted);
    }

    @Test
    void theStopTimeoutCoversTheShutdown() {
        assertThat(Duration.ofSeconds(Long.parseLong(value("TimeoutStopSec"))))
                .isGreaterThanOrEqualTo(DeploymentFiles.longestStop(config().stop()));
    }

    @Test
    void startsTheLauncherWithTheRightEnvironment() {
        assertThat(value("ExecStart")).endsWith("/bin/registry-node --config /etc/service-registry/node.yaml");
        assertThat(DeploymentFiles.text("registry-node/bin/registry-node")).contains(" " + Main.class.getName() + " ");
        assertThat(config().node().id()).isEqualTo("n2");
        assertThat(config().node().dataDir()).hasToString("/var/lib/service-registry/n2/data");
    }

    @Test
    void aRestartOfTheAgentKeepsItsLeasesAndItsState() {
        assertThat(DeploymentFiles.text("cluster-config/systemd/service-registry-agent.service"))
                .contains("\nRestartKillSignal=SIGUSR1\n", "\nRuntimeDirectoryPreserve=restart\n")
                .contains("\nRuntimeDirectory=service-registry-agent\n", "--state-file %t/service-registry-agent/");
    }

    /** Runs the unit's command with a systemctl that prints the properties of a stopped service. */
    @ParameterizedTest
    @CsvSource({
        "success, 0, 0,",
        "success, 2, 15,",
        "exit-code, 1, 143,",
        "exit-code, 1, 3, 'exit code 3, result exit-code of pay.service'",
        "core-dump, 3, 11, 'signal SIGSEGV, result core-dump of pay.service'",
        "watchdog, 0, 0, result watchdog of pay.service"
    })
    void theRegistrationOfAUnitReportsItsFailure(
            String result, int code, int status, String reason, @TempDir Path folder) throws Exception {
        String registered = DeploymentFiles.text("cluster-config/systemd/registered@.service")
                .replace("\\\n", " ")
                .replace("$$", "$")
                .replace("%i", "pay")
                .replace("%t", ".");
        Matcher stop = Pattern.compile("(?m)^ExecStop=-\\+/bin/sh -c '(.*)'$").matcher(registered);
        assertThat(stop.find()).isTrue();
        assertThat(registered).contains(" --crash-file ./registered-pay.crash ");
        String properties = "Result=" + result + " ExecMainCode=" + code + " ExecMainStatus=" + status;
        String systemctl = "systemctl() { echo " + properties + "; }; ";

        Process shell = new ProcessBuilder("sh", "-c", systemctl + stop.group(1))
                .directory(folder.toFile())
                .start();

        assertThat(shell.waitFor()).isZero();
        Path file = folder.resolve("registered-pay.crash");
        assertThat(Files.exists(file) ? Files.readString(file).strip() : null).isEqualTo(reason);
    }

    /** One example file serves all Java releases, so its options must work on the current JVM. */
    @Test
    void javaStartsWithTheOptionsOfTheExample() throws Exception {
        String options = DeploymentFiles.text("cluster-config/systemd/node.env")
                .lines()
                .filter(line -> line.startsWith("# JDK_JAVA_OPTIONS="))
                .findFirst()
                .orElseThrow()
                .replaceAll("# JDK_JAVA_OPTIONS=|\"", "");
        ProcessBuilder java = new ProcessBuilder(System.getProperty("java.home") + "/bin/java", "-version");
        java.environment().put("JDK_JAVA_OPTIONS", options);
        Process process = java.redirectErrorStream(true).start();

        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }

    /** Returns an example configuration with the unit's environment variables applied for instance n2. */
    private NodeConfig config() {
        String environment = value("Environment").replace("%S", "/var/lib").replace("%i", "n2");
        return NodeConfigLoader.load(
                DeploymentFiles.file("cluster-config/three-nodes/n1.yaml"),
                Stream.of(environment.split(" "))
                        .map(variable -> variable.split("=", 2))
                        .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1])));
    }

    private String value(String key) {
        Matcher matcher =
                Pattern.compile("^" + key + "=(.*)$", Pattern.MULTILINE).matcher(unit);
        assertThat(matcher.find()).as(key).isTrue();
        return matcher.group(1);
    }
}
