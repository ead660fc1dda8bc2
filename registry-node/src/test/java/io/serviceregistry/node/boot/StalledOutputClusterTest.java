package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.node.boot.threads.NodeThreads;
import io.serviceregistry.node.fault.ExitCode;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.testkit.MemberAddresses;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a node process whose standard output and standard error are pipes that are not read. */
class StalledOutputClusterTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final String INSTANCES = "/v1/namespaces/default/services/jobs/instances";

    private final HttpClient http = HttpClient.newHttpClient();
    private MemberAddresses member;
    private Process node;

    /** Runs a node, and executes the commands on standard input. */
    static final class ScriptedNode {
        private static final String TEXT = "x".repeat(10_000);

        private ScriptedNode() {}

        public static void main(String[] args) throws InterruptedException {
            BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            new Thread(() -> input.lines().forEach(ScriptedNode::execute), "script").start();
            Main.main(args);
        }

        private static void execute(String command) {
            if (command.equals("fail")) {
                throw new IllegalStateException("boom");
            }
            for (int bytes = 0; bytes < 5 << 20; bytes += TEXT.length()) { // more than the pipe and the queue hold
                if (command.equals("fill-stderr")) {
                    System.err.writeBytes((TEXT + '\n').getBytes(StandardCharsets.UTF_8));
                } else {
                    Logger.getLogger("library").warning(TEXT);
                }
            }
        }
    }

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        List<Integer> ports = FreePorts.find(4);
        member = new MemberAddresses(
                "n1", "127.0.0.1", "127.0.0.1", ports.get(0), ports.get(1), ports.get(2), ports.get(3));
        Path config = Files.writeString(
                directory.resolve("node.yaml"), member.yaml("test", List.of(member), directory.resolve("data")));
        node = new NodeProcessRunner(directory)
                .command(ScriptedNode.class, "--config", config.toString())
                .redirectError(ProcessBuilder.Redirect.PIPE)
                .start();
        await().atMost(PATIENCE).ignoreExceptions().until(() -> get("/readyz").statusCode() == 200);
    }

    @AfterEach
    void kill() throws InterruptedException {
        node.destroyForcibly().waitFor();
    }

    @Test
    void theNodeServesAndThenReportsTheDroppedLines() throws Exception {
        send("fill-stdout");
        await().atMost(PATIENCE).untilAsserted(() -> assertThat(droppedLines()).isPositive());

        registerJob("first");
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(get(INSTANCES).body()).doesNotContain("first"));
        registerJob("second"); // the node has logged the expiry

        List<String> log = new CopyOnWriteArrayList<>();
        CompletableFuture<Void> read = CompletableFuture.runAsync(
                () -> node.inputReader(StandardCharsets.UTF_8).lines().forEach(log::add),
                NodeThreads.threadPerTask("reader"));
        await().atMost(PATIENCE).until(() -> log.stream().anyMatch(line -> line.contains("Dropped ")));
        String report = "Dropped " + droppedLines() + " log lines because standard output was not read";
        node.toHandle().destroy(); // unlike Process.destroy, leaves the pipes open

        assertThat(awaitExit()).isZero();
        read.join();
        assertThat(log.stream().filter(line -> !line.contains("xxx")))
                .anyMatch(line -> line.contains(report))
                .anyMatch(line -> line.contains("Stopping node n1"));
    }

    @Test
    @LongForm
    void theNodeStopsGracefully() throws Exception {
        send("fill-stdout");
        await().atMost(PATIENCE).untilAsserted(() -> assertThat(droppedLines()).isPositive());

        node.toHandle().destroy();

        assertThat(awaitExit()).isZero();
    }

    @Test
    @LongForm
    void aFatalErrorIsLoggedIfOnlyStandardErrorIsStalled() throws Exception {
        send("fill-stderr");
        send("fail");

        assertThat(awaitExit()).isEqualTo(ExitCode.FAULT.number());
        assertThat(node.inputReader(StandardCharsets.UTF_8).lines())
                .anyMatch(line -> line.contains("Fatal error") && line.contains("boom"));
    }

    @Test
    @LongForm
    void aFatalErrorEndsTheProcessIfBothStreamsAreStalled() throws Exception {
        send("fill-stdout");
        send("fill-stderr");
        send("fail");

        assertThat(awaitExit()).isEqualTo(ExitCode.FAULT.number());
    }

    private void send(String command) throws IOException {
        node.getOutputStream().write((command + '\n').getBytes(StandardCharsets.UTF_8));
        node.getOutputStream().flush();
    }

    private int awaitExit() throws InterruptedException {
        assertThat(node.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS))
                .as("the node exits")
                .isTrue();
        return node.exitValue();
    }

    private long droppedLines() throws Exception {
        return get("/metrics")
                .body()
                .lines()
                .filter(line -> line.startsWith("registry_log_dropped_lines_total"))
                .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .sum();
    }

    private void registerJob(String id) throws Exception {
        String body = """
                {"instance": {"key": {"instance_id": "%s"}, "endpoints": [{"uri": "http://10.0.0.1:80"}], "lease": {"ttl_millis": 1000}}}
                """.formatted(id);
        HttpResponse<String> response = http.send(
                request(INSTANCES)
                        .POST(HttpRequest.BodyPublishers.ofString(body))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    }

    private HttpResponse<String> get(String path) throws Exception {
        return http.send(request(path).build(), HttpResponse.BodyHandlers.ofString());
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("http://" + member.http() + path))
                .header("Content-Type", "application/json")
                .timeout(PATIENCE);
    }
}
