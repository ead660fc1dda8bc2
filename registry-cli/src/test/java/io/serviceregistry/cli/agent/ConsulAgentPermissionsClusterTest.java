package io.serviceregistry.cli.agent;

import static io.serviceregistry.cli.agent.TestProcesses.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.cli.testkit.RunningCommand;
import io.serviceregistry.cli.time.SystemCliClock;
import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.node.boot.Node;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.node.testkit.NodeConfigs;
import io.serviceregistry.node.testkit.RecordingFaultHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests an agent with credentials: when it starts, and that results end if their reporter loses a permission. The agent may register only
 * its node, so it cannot even see the services.
 */
@Timeout(240)
class ConsulAgentPermissionsClusterTest {
    @TempDir
    private Path folder;

    private Node node;
    private String address;
    private AgentProcess agent;

    @BeforeEach
    void start() throws Exception {
        List<Integer> ports = FreePorts.find(4);
        address = "127.0.0.1:" + ports.get(0);
        run("token new root --out ~/root.token --operators ~/operators");
        String yaml = """
            cluster:
              id: test
              members: [{id: n1, grpc: "%s", http: "127.0.0.1:%d", peer: "127.0.0.1:%d", raft: "127.0.0.1:%d"}]
            node: {id: n1, data-dir: "~/data"}
            auth: {mode: closed, operators: "~/operators"}
            consul: {enabled: true}
            """.formatted(address, ports.get(1), ports.get(2), ports.get(3));
        node = Node.start(NodeConfigs.disposable(yaml.replace("~", folder.toString())), new RecordingFaultHandler());
        eventually().untilAsserted(() -> asRoot("token create host --allow register:h1 --out ~/host.token"));
        asRoot("token create app --allow register:pay --allow register:h1 --out ~/app.token");
        Files.writeString(folder.resolve("consul.hcl"), "node_name = \"h1\"");
    }

    @AfterEach
    void stop() {
        agent.process.destroyForcibly().onExit().join();
        assertThat(node.stop()).isEmpty();
    }

    @Test
    void aServiceThatDiesAfterItsTokenWasRevokedIsUnhealthy() throws Exception {
        startAgent("data");
        try (ServerSocket service = listen(0)) {
            register("service", "{'Name': 'pay', 'Check': {%s}}".formatted(tcp(service.getLocalPort())));
            awaitStatus("UP");
            asRoot("token revoke app");
        }

        awaitStatus("DOWN");
    }

    @Test
    @LongForm
    void resultsEndWithoutThePermissionAndReturnWithIt() throws Exception {
        startAgent("data", "--consul-ttl=2s");
        List<Integer> ports = FreePorts.find(2);
        register("service", "{'Name': 'pay', 'Check': {%s}}".formatted(tcp(ports.get(0))));
        register("check", "{'Name': 'disk', %s}".formatted(tcp(ports.get(1))));

        for (int dying = 0; dying < 2; dying++) { // the check of the service, and then that of the node
            ServerSocket other = listen(ports.get(1 - dying));
            try (other) {
                ServerSocket doomed = listen(ports.get(dying));
                try (doomed) {
                    awaitStatus("UP");
                    asRoot("grant set token:app --allow discover:other");
                }
                awaitStatus("DOWN");

                ServerSocket restarted = listen(ports.get(dying));
                try (restarted) {
                    asRoot("grant set token:app --allow register:pay --allow register:h1");
                    awaitStatus("UP");
                }
            }
        }
    }

    @Test
    @LongForm
    void theServicesOfAnAgentAreUnhealthyWithoutItsPermissionAndUnderItsSuccessor() throws Exception {
        startAgent("data", "--consul-ttl=2s");
        register("service", "{'Name': 'pay'}");
        awaitStatus("UP");
        asRoot("grant set token:host --allow discover:other");
        awaitStatus("DOWN");
        asRoot("grant set token:host --allow register:h1");
        awaitStatus("UP");

        agent.process.destroyForcibly().onExit().join();
        startAgent("of-another-host", "--consul-ttl=1h");
        register("check", "{'Name': 'started', 'TTL': '1h', 'Status': 'passing'}");

        eventually()
                .untilAsserted(
                        () -> assertThat(asRoot("instance pay h1/pay -o json")).doesNotContain("consul-node"));
        awaitStatus("DOWN");
        register("service", "{'Name': 'pay'}");
        awaitStatus("UP");
    }

    @Test
    void anAgentThatMayNotReadItsInstanceStillReplacesAResultThatWasSetByHand() throws Exception {
        asRoot("grant set token:host --allow register:h1 --allow register:pay");
        Files.writeString(
                folder.resolve("pay.yaml"), "services: [{service: pay, id: h1/pay, ttl: 3s, check: {ttl: 1h}}]");
        startAgent("data", "--config=../pay.yaml");
        awaitStatus("DOWN");

        asRoot("update pay h1/pay --report-check ttl=passing");

        awaitStatus("DOWN");
    }

    @Test
    void startsWithAnIgnoredSecuritySettingOnlyIfItIsAllowed() throws Exception {
        Files.writeString(
                folder.resolve("consul.hcl"),
                "node_name = \"h1\"\nverify_outgoing = true\nacl { default_policy = \"deny\" }");

        startAgent("data", "--allow-ignored=verify_outgoing");
        assertRefusesToStart("consul.hcl:3: ignoring acl.default_policy changes behavior");

        startAgent("data", "--allow-ignored=verify_outgoing,acl.default_policy");
        agent.awaitLog("Consul API at");
    }

    @Test
    void doesNotServeItsApiToEveryLocalUserIfItHasCredentials() throws Exception {
        startAgent("data", "--api-port=0");

        assertRefusesToStart("--api-port needs --api-token-file");
    }

    private void assertRefusesToStart(String reason) throws InterruptedException {
        agent.awaitLog(reason);
        assertThat(agent.process.waitFor(30, TimeUnit.SECONDS))
                .as("the agent has exited")
                .isTrue();
        assertThat(agent.process.exitValue()).isEqualTo(2);
        assertThat(folder.resolve("agent/log")).content().doesNotContain("API at");
    }

    private void startAgent(String data, String... options) throws IOException {
        String line =
                "--address=" + address + " --token-file=../host.token --consul-config=../consul.hcl --consul-port=0"
                        + " --consul-data-dir=" + data + ' ' + String.join(" ", options);
        agent = new AgentProcess(folder.resolve("agent"), List.of(line.strip().split(" ")));
    }

    private void register(String kind, String json) throws IOException {
        String headers = "Host: localhost\r\nX-Consul-Token: "
                + Files.readString(folder.resolve("app.token")).strip();
        assertThat(agent.call("PUT /v1/agent/" + kind + "/register", headers, json))
                .startsWith("200");
    }

    private static ServerSocket listen(int port) throws IOException {
        return new ServerSocket(port, 1_000, InetAddress.getByName("127.0.0.1"));
    }

    private static String tcp(int port) {
        return "'TCP': '127.0.0.1:" + port + "', 'Interval': '1s'";
    }

    private void awaitStatus(String status) {
        eventually()
                .untilAsserted(() ->
                        assertThat(asRoot("discover pay --all")).containsPattern("h1/pay .*\\b" + status + "\\b"));
    }

    private String asRoot(String line) {
        return run(line + " --token-file ~/root.token --timeout 60s --address " + address);
    }

    private String run(String line) {
        List<String> words = Stream.of(line.split(" "))
                .map(word -> word.replace("~", folder.toString()))
                .toList();
        try (RunningCommand command = new RunningCommand(new SystemCliClock(), words)) {
            assertThat(command.awaitExit()).as(() -> command.printed().err()).isZero();
            return command.printed().out();
        }
    }
}
