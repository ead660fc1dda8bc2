package io.serviceregistry.cli.command.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.cli.command.RegistryCtl;
import io.serviceregistry.cli.command.common.ProcessContext;
import io.serviceregistry.cli.testkit.RecordingTerminal;
import io.serviceregistry.cli.time.SystemCliClock;
import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.node.boot.Node;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.NodeConfigLoader;
import io.serviceregistry.node.testkit.RecordingFaultHandler;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs nodes from the files of {@code cluster init}, on the default ports of their own loopback addresses, and creates their cluster. */
@Timeout(300)
@EnabledOnOs(OS.LINUX)
class InstallationClusterTest {
    private static final List<String> THREE = List.of("n1", "n2", "n3");

    /** A network that no other test uses. */
    private final String network = networkOf(FreePorts.find(1).get(0));

    private final ExecutorService starts = Executors.newCachedThreadPool();
    private final Map<String, Node> running = new ConcurrentHashMap<>();
    private Map<String, String> environment = Map.of();

    @TempDir
    private Path folder;

    @AfterEach
    void stopNodes() throws InterruptedException {
        starts.shutdownNow();
        assertThat(starts.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
        stopAll();
    }

    @Test
    void aClusterIsCreatedOnlyDuringAnOperatorsRequestAndOnlyOnce() throws IOException {
        run(0, "cluster init ~/first n1=@1 n2=@2 n3=@3");
        Files.move(folder.resolve("first"), folder.resolve("prod"));
        run(0, "token new stranger --out ~/stranger.token --operators ~/unused");
        start("n1", "data");
        start("n2", "data");
        awaitWaiting("@1");
        awaitWaiting("@2");
        // An attempt that the deadline cuts off has an unknown outcome. Repeat it until the outcome is definite.
        String incomplete = "cluster bootstrap ~/prod --address @1:7401 --wait 0s --timeout 5s";
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(run(4, incomplete)).contains("waits for n3"));

        start("n3", "data");
        awaitWaiting("@3");
        assertThat(run(7, "cluster bootstrap --address @1:7401 --ca ~/prod/ca.pem"))
                .contains("operator token");
        assertThat(run(7, "cluster bootstrap ~/prod --token-file ~/stranger.token"))
                .contains("operator token");
        awaitWaiting("@1");
        assertThat(running).isEmpty();

        assertThat(run(0, "cluster bootstrap ~/prod")).contains("Created the cluster", "Access: closed", "Healthy");
        environment = operatorEnvironment();
        run(0, "register db --id primary --endpoint postgres://192.0.2.7:5432 --ttl none");
        assertThat(run(0, "cluster bootstrap -o json")).contains("\"created\":false");

        run(0, "cluster init ~/prod n4=@4");
        start("n4", "data");
        awaitWaiting("@4", "members add");
        assertThat(run(0, "cluster bootstrap ~/prod")).contains("already exists");
        run(0, "members add n4=@4");
        await().atMost(Duration.ofMinutes(1)).until(() -> running.size() == 4);
        assertThat(run(0, "discover db --address @4:7401 --timeout 30s")).contains("primary");

        stopAll();
        THREE.forEach(id -> start(id, "lost"));
        Stream.of("@1", "@2", "@3").forEach(this::awaitWaiting);
        assertThat(running).isEmpty();
    }

    @Test
    void theFilesAreCompleteAndSurviveARotationOfTheCa() throws IOException {
        run(
                0,
                "cluster init ~/prod --cluster 010 --host lb.example 1.10=Node-1.example.,10.0.0.1 no=fd00::2 n3=10.0.0.3");

        NodeConfig named = NodeConfigLoader.load(folder.resolve("prod/1.10/node.yaml"), Map.of());
        assertThat(named.cluster().id()).isEqualTo("010");
        assertThat(named.self().grpc()).hasToString("node-1.example:7401");
        assertThat(named.bind(named.self().raft())).hasToString("0.0.0.0:7601");
        assertThat(named.warnings()).isEmpty();
        NodeConfig numeric = NodeConfigLoader.load(folder.resolve("prod/no/node.yaml"), Map.of());
        assertThat(numeric.bind(numeric.self().raft())).hasToString("[fd00:0:0:0:0:0:0:2]:7601");
        assertThat(operatorEnvironment().get("REGISTRY_URLS"))
                .isEqualTo("https://node-1.example:7501,https://[fd00:0:0:0:0:0:0:2]:7501,https://10.0.0.3:7501");
        for (String secret : List.of("ca.key", "n3/node.key", "operator/admin.token")) {
            assertThat(Files.getPosixFilePermissions(folder.resolve("prod/" + secret)))
                    .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        }

        Stream.of("prepare", "switch", "finish").forEach(step -> run(0, "certs rotate-ca ~/prod " + step));
        assertThat(folder.resolve("prod/operator/ca.pem")).hasSameTextualContentAs(folder.resolve("prod/ca.pem"));
    }

    @Test
    void nodesThatCannotFormAClusterAreRejectedBeforeAnythingIsWritten() throws IOException {
        assertThat(run(2, "cluster init ~/prod n1=a n2=a n3=b")).contains("another one for each node");
        assertThat(run(2, "cluster init ~/prod n1=a n1=b")).contains("given twice");
        assertThat(run(2, "cluster init ~/prod n1=a:7401")).contains("without a port");
        assertThat(run(2, "cluster init ~/prod n1=0.0.0.0")).contains("other nodes reach n1");
        assertThat(run(2, "cluster init ~/prod operator=a")).contains("reserved");
        assertThat(run(2, "cluster init ~/prod a=a b=b c=c d=d e=e f=f")).contains("at most 5");
        assertThat(folder).isEmptyDirectory();

        run(0, "certs init ~/certs --cluster old n1=a");
        assertThat(run(2, "cluster init ~/certs n1=a")).contains("'certs renew'");
        run(0, "cluster init ~/prod n1=a");
        String token = Files.readString(folder.resolve("prod/operator/admin.token"));
        assertThat(run(2, "cluster init ~/prod n1=a")).contains("already has it");
        assertThat(run(2, "cluster init ~/prod --cluster other n2=b")).contains("expected: prod");
        assertThat(run(2, "cluster init ~/prod/prod n2=b")).contains("second CA");
        run(0, "cluster init ~/prod n2=b");
        assertThat(folder.resolve("prod/operator/admin.token")).hasContent(token);
    }

    @Test
    void aForcedOperatorTokenReplacesTheLostOneOfItsName() throws IOException {
        run(0, "cluster init ~/prod n1=a");
        Path operators = folder.resolve("prod/n1/operators");
        String lost = Files.readString(operators).strip();
        run(0, "token new admin2 --out ~/other.token --operators ~/prod/n1/operators");

        run(0, "token new admin --force --out ~/prod/operator/admin.token --operators ~/prod/n1/operators");

        assertThat(Files.readAllLines(operators))
                .doesNotContain(lost)
                .map(line -> line.split(" ")[0])
                .containsExactly("admin2", "admin");
    }

    private static String networkOf(int port) {
        return "127." + (port >> 8) + '.' + (port & 0xFF) + '.';
    }

    /** Starts a node in the background. Only the paths differ from an installation. */
    private void start(String id, String data) {
        Path files = folder.resolve("prod").resolve(id);
        NodeConfig config = NodeConfigLoader.load(
                files.resolve("node.yaml"),
                Map.of(
                        "REGISTRY_NODE_DATA_DIR",
                                folder.resolve(data + '-' + id).toString(),
                        "REGISTRY_TLS_CERT", files.resolve("node.pem").toString(),
                        "REGISTRY_TLS_KEY", files.resolve("node.key").toString(),
                        "REGISTRY_TLS_CA", files.resolve("ca.pem").toString(),
                        "REGISTRY_AUTH_OPERATORS", files.resolve("operators").toString()));
        var unused = starts.submit(() -> running.put(id, Node.start(config, new RecordingFaultHandler())));
    }

    private void stopAll() {
        running.values().parallelStream()
                .forEach(node -> assertThat(node.stop()).isEmpty());
        running.clear();
    }

    private void awaitWaiting(String host) {
        awaitWaiting(host, "run 'registryctl cluster bootstrap'");
    }

    private void awaitWaiting(String host, String reason) {
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(
                        () -> assertThat(run(4, "services --timeout 1s --ca ~/prod/ca.pem --address " + host + ":7401"))
                                .contains("NOT_READY", reason));
    }

    private Map<String, String> operatorEnvironment() throws IOException {
        Process shell = new ProcessBuilder("bash", "-c", ". prod/operator/registry.env && env")
                .directory(folder.toFile())
                .start();
        return shell.inputReader()
                .lines()
                .filter(line -> line.startsWith("REGISTRY_"))
                .map(line -> line.split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
    }

    /** Runs a command, in which {@code ~} is the test's folder, and {@code @1} the host of the first node. */
    private String run(int exitCode, String line) {
        RecordingTerminal terminal = new RecordingTerminal();
        String[] args = Stream.of(line.split(" "))
                .map(word -> word.replace("@", network).replace("~", folder.toString()))
                .toArray(String[]::new);
        var context =
                new ProcessContext(environment, null, "registryctl", folder, terminal.terminal(), new SystemCliClock());
        int actual = RegistryCtl.commandLine(context, args).execute(args);
        String output = terminal.out() + terminal.err();
        assertThat(actual).as("%s: %s", line, output).isEqualTo(exitCode);
        return output;
    }
}
