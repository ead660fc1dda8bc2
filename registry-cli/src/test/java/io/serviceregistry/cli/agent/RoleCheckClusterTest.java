package io.serviceregistry.cli.agent;

import static io.serviceregistry.cli.agent.TestProcesses.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.cli.agent.check.AgentCheckRunner;
import io.serviceregistry.cli.time.SystemCliClock;
import io.serviceregistry.client.Check;
import io.serviceregistry.client.CheckStatus;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.node.boot.EmbeddedRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tests which claims an agent makes before the check that decides them has a result, against a real node. */
class RoleCheckClusterTest {
    private static EmbeddedRegistry registry;
    private static RegistryClient client;
    private static AgentCheckRunner checker;

    private final Agent agent = new Agent(client, checker, new SystemCliClock(), Duration.ZERO, line -> {});

    @BeforeAll
    static void start() {
        registry = EmbeddedRegistry.start();
        client = RegistryClient.builder()
                .addresses(registry.address())
                .callDeadline(Duration.ofMinutes(1))
                .build();
        checker = new AgentCheckRunner(client, line -> {});
    }

    @AfterAll
    static void stop() {
        checker.close();
        client.close();
        registry.close();
    }

    @Test
    void aHangingCheckClaimsNothingWhateverItsInitialStatus() throws IOException {
        try (ServerSocket silent = listen()) {
            String entry = entry(uri(silent.getLocalPort()), "'http': '/', 'initial': 'passing'");
            assertThat(agent.register(InstanceKey.of("hanging", "1"), entry)).isEqualTo(Agent.ChangeResult.ACCEPTED);

            assertThat(agent.statuses().get(0).spec().exclusiveTags()).isEmpty();
        }
    }

    @Test
    void aHolderThatLostItsRoleDuringARestartDoesNotClaimAgain() throws IOException {
        Instance restarted = restartHolder("demoted", FreePorts.find(1).get(0), "'tcp': '', 'failures': 100");

        assertThat(restarted.spec().exclusiveTags()).isEmpty();
    }

    @Test
    void aHolderKeepsItsTagAcrossARestartAfterOneSuccess() throws IOException {
        try (ServerSocket server = listen()) {
            Instance restarted = restartHolder("kept", server.getLocalPort(), "'tcp': '', 'successes': 100");

            assertThat(restarted.spec().tags()).containsExactly("primary");
        }
    }

    @Test
    void aHolderKeepsTheTagThatItReportedItself() throws IOException {
        Instance restarted = restartHolder("reported", FreePorts.find(1).get(0), "'ttl': '1h'");

        assertThat(restarted.spec().tags()).containsExactly("primary");
    }

    /** Lets the agent take over the holder of a tag, for which a rival waits. Returns the instance as the agent registers it. */
    private Instance restartHolder(String service, int port, String check) {
        InstanceKey key = InstanceKey.of(service, "1");
        for (String id : List.of("1", "rival")) {
            var unused = client.register(InstanceSpec.of(service, id, uri(port))
                    .withExclusiveTags(Set.of("primary"))
                    .withLease(LeasePolicy.withoutTtl()));
        }
        long previousLease = client.getInstance(key).instance().leaseId();
        agent.takeOver(List.of(new SavedAgentInstance(
                key,
                entry(uri(port), check),
                false,
                List.of(uri(port)),
                List.of(new Check("role", CheckStatus.PASSING, "saved")))));
        return eventually()
                .until(
                        () -> {
                            agent.tick();
                            return client.getInstance(key).instance();
                        },
                        instance -> instance.leaseId() != previousLease);
    }

    private static String entry(String uri, String check) {
        String schedule = check.contains("'ttl'") ? "" : ", 'interval': '1h', 'timeout': '1h'";
        return "{'endpoint': '%s', 'ttl': '1h', 'check': {'name': 'role', 'exclusive-tag': 'primary', %s%s}}"
                .formatted(uri, check, schedule)
                .replace('\'', '"');
    }

    private static String uri(int port) {
        return "http://127.0.0.1:" + port;
    }

    private static ServerSocket listen() throws IOException {
        return new ServerSocket(0, 8, InetAddress.getByName("127.0.0.1"));
    }
}
