package io.serviceregistry.cli.agent.consul;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.serviceregistry.cli.agent.consul.upstream.AgentIdentity;
import io.serviceregistry.cli.agent.consul.upstream.ConsulReply;
import io.serviceregistry.cli.agent.consul.upstream.ConsulUpstream;
import io.serviceregistry.cli.agent.consul.upstream.UpstreamNodeFinder;
import io.serviceregistry.cli.testkit.ManualClock;
import io.serviceregistry.cli.time.SystemCliClock;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.node.boot.Node;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.node.testkit.NodeConfigs;
import io.serviceregistry.node.testkit.RecordingFaultHandler;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the pauses between heartbeats on a manual clock, against one real node. */
@LongForm
@Timeout(120)
class ConsulNodeHeartbeatClusterTest {
    private static final Duration DEFAULT_TTL = Duration.ofSeconds(10);

    @TempDir
    private static Path folder;

    private static Node node;
    private static EventLoopGroup loops;
    private static ConsulUpstream upstream;

    private final ManualClock clock = new ManualClock();

    @BeforeAll
    static void start() throws Exception {
        List<String> addresses =
                FreePorts.find(4).stream().map(port -> "127.0.0.1:" + port).toList();
        String yaml = """
            cluster: {id: test, members: [{id: n1, grpc: '%s', http: '%s', peer: '%s', raft: '%s'}]}
            node: {id: n1, data-dir: "%s"}
            consul: {enabled: true}
            """.formatted(
                        addresses.get(0), addresses.get(1), addresses.get(2), addresses.get(3), folder.resolve("n1"));
        node = Node.start(NodeConfigs.disposable(yaml), new RecordingFaultHandler());
        loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        upstream = new ConsulUpstream(loops.next(), new SystemCliClock(), new AgentIdentity(null, null, ""), "h1");
        try (RegistryClient client =
                RegistryClient.builder().addresses(addresses.get(0)).build()) {
            var finder = new UpstreamNodeFinder(client, List.of(), List.of(addresses.get(1)), upstream);
            await().atMost(Duration.ofMinutes(1)).until(finder::refresh);
        }
    }

    @AfterAll
    static void stop() {
        var unused = loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        node.stop();
    }

    @Test
    void theNextHeartbeatMovesToThePrecedingHalfSecond() {
        ConsulNodeHeartbeat heartbeat = accepted(DEFAULT_TTL);

        for (int millis = 0; millis < 1000; millis++) {
            Duration pause = heartbeat.pause();
            assertThat(pause).isBetween(Duration.ofMillis(1501), Duration.ofSeconds(2));
            assertThat(clock.now().plus(pause).toEpochMilli() % 500).isZero();
            clock.sleep(Duration.ofMillis(1));
        }
    }

    @Test
    void aShortTtlKeepsItsInterval() {
        clock.sleep(Duration.ofMillis(123));

        assertThat(accepted(Duration.ofSeconds(2)).pause()).isEqualTo(Duration.ofMillis(400));
    }

    @Test
    void agentsWithoutALeaseDoNotRetryTogether() {
        clock.sleep(Duration.ofMillis(123));

        assertThat(new ConsulNodeHeartbeat(upstream, "", clock, DEFAULT_TTL).pause())
                .isEqualTo(Duration.ofSeconds(2));
    }

    private ConsulNodeHeartbeat accepted(Duration ttl) {
        var options = new ConsulAgentOptions(List.of(), "h1", "", ttl, folder, false, false, List.of());
        var heartbeat = new ConsulNodeHeartbeat(upstream, "", clock, ttl);
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(heartbeat.send(options.readConfig(), "127.0.0.1", ""))
                        .get()
                        .matches(ConsulReply::isOk));
        return heartbeat;
    }
}
