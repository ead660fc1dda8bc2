package io.serviceregistry.cli.agent.consul;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.serviceregistry.checks.HealthCheckEngine;
import io.serviceregistry.cli.agent.check.AgentCheckRunner;
import io.serviceregistry.cli.agent.consul.upstream.AgentIdentity;
import io.serviceregistry.cli.agent.consul.upstream.ConsulUpstream;
import io.serviceregistry.cli.agent.consul.upstream.UpstreamNodeFinder;
import io.serviceregistry.cli.testkit.ManualClock;
import io.serviceregistry.cli.time.SystemCliClock;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.node.testkit.LongForm;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests an agent with a manual clock against a server that accepts every request. */
@Timeout(120)
class ConsulAgentIntegrationTest {
    private final ManualClock clock = new ManualClock();
    private final List<String> log = new CopyOnWriteArrayList<>();

    @TempDir
    private Path folder;

    @Test
    @LongForm
    void theHeartbeatsStopWhileTheSyncThreadIsStuck() throws IOException {
        CompletableFuture<Boolean> disk = new CompletableFuture<>();
        withAgent(List.of(), Duration.ofSeconds(1), (path, body) -> {}, agent -> {
            try {
                awaitLastLine("is registered");

                var unused = agent.write(writes -> {
                    clock.sleep(HealthCheckEngine.MAX_RESULT_AGE);
                    disk.join();
                });
                awaitLastLine("sends no heartbeats");

                disk.complete(true);
                awaitLastLine("is registered");
            } finally {
                disk.complete(true);
            }
        });
    }

    @Test
    void reportsTheResultsOfManyChecksConcurrentlyAndEachOnce() throws IOException {
        int count = 3 * ConsulAntiEntropy.MAX_PENDING_REPORTS;
        Path services = Files.writeString(
                folder.resolve("services.hcl"),
                IntStream.range(0, count)
                        .mapToObj(i ->
                                "service { name = \"s" + i + "\", check { ttl = \"10s\", status = \"passing\" } }\n")
                        .collect(Collectors.joining()));
        List<String> passed = new CopyOnWriteArrayList<>();
        List<String> failed = new CopyOnWriteArrayList<>();
        CompletableFuture<Boolean> mayRespond = new CompletableFuture<>();
        BiConsumer<String, String> registry = (path, body) -> {
            if (path.contains("/check/update/") && body.contains("critical")) {
                failed.add(path);
                if (failed.size() >= ConsulAntiEntropy.MAX_PENDING_REPORTS) {
                    mayRespond.complete(true);
                }
                mayRespond.join();
            } else if (path.contains("/check/update/")) {
                passed.add(path);
            }
        };
        withAgent(List.of(services), Duration.ofMinutes(5), registry, agent -> {
            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(() -> assertThat(passed).hasSize(count));

            agent.write(writes -> clock.sleep(Duration.ofSeconds(10))).join();
            agent.write(writes -> {}).join();

            assertThat(failed).containsExactlyInAnyOrderElementsOf(passed);
        });
    }

    /** Runs a test with an agent whose registry passes the path and the body of each request to {@code registry} before it responds. */
    private void withAgent(
            List<Path> files, Duration ttl, BiConsumer<String, String> registry, Consumer<ConsulAgent> test)
            throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                registry.accept(
                        exchange.getRequestURI().getPath(),
                        new String(exchange.getRequestBody().readAllBytes(), UTF_8));
                exchange.sendResponseHeaders(200, -1);
            }
        });
        ExecutorService handlers = Executors.newCachedThreadPool();
        server.setExecutor(handlers);
        server.start();
        String address = "127.0.0.1:" + server.getAddress().getPort();
        EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        ConsulUpstream upstream =
                new ConsulUpstream(loops.next(), new SystemCliClock(), new AgentIdentity(null, null, null), "h1");
        var options = new ConsulAgentOptions(files, "h1", "", ttl, folder, false, false, List.of());
        try (RegistryClient client = RegistryClient.builder().addresses(address).build();
                AgentCheckRunner checks = new AgentCheckRunner(client, log::add)) {
            ConsulAgent agent = new ConsulAgent(options, options.readConfig(), upstream, checks, clock, log::add);
            agent.start(new UpstreamNodeFinder(client, List.of(), List.of(address), upstream), 0);
            try {
                test.accept(agent);
            } finally {
                agent.stop(false);
            }
        } finally {
            var unused = loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
            server.stop(0);
            handlers.shutdownNow();
        }
    }

    private void awaitLastLine(String text) {
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(log).last().asString().contains(text));
    }
}
