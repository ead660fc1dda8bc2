package io.serviceregistry.cli.agent.consul;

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
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests an agent with a manual clock against a server that accepts every request. */
@Timeout(120)
class ConsulAgentIntegrationTest {
    private final ManualClock clock = new ManualClock();
    private final List<String> log = new CopyOnWriteArrayList<>();

    @Test
    @LongForm
    void theHeartbeatsStopWhileTheSyncThreadIsStuck(@TempDir Path folder) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(200, -1);
            }
        });
        server.start();
        String address = "127.0.0.1:" + server.getAddress().getPort();
        EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        ConsulUpstream upstream =
                new ConsulUpstream(loops.next(), new SystemCliClock(), new AgentIdentity(null, null, null), "h1");
        var options =
                new ConsulAgentOptions(List.of(), "h1", "", Duration.ofSeconds(1), folder, false, false, List.of());
        CompletableFuture<Boolean> disk = new CompletableFuture<>();
        try (RegistryClient client = RegistryClient.builder().addresses(address).build();
                AgentCheckRunner checks = new AgentCheckRunner(client, log::add)) {
            ConsulAgent agent = new ConsulAgent(options, options.readConfig(), upstream, checks, clock, log::add);
            agent.start(new UpstreamNodeFinder(client, List.of(), List.of(address), upstream));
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
                agent.stop(false);
            }
        } finally {
            var unused = loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
            server.stop(0);
        }
    }

    private void awaitLastLine(String text) {
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(log).last().asString().contains(text));
    }
}
