package io.serviceregistry.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.cli.command.common.ProcessContext;
import io.serviceregistry.cli.federation.FederationInvitation;
import io.serviceregistry.cli.testkit.RecordingTerminal;
import io.serviceregistry.cli.time.SystemCliClock;
import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.node.boot.Node;
import io.serviceregistry.node.testkit.NodeConfigs;
import io.serviceregistry.node.testkit.RecordingFaultHandler;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests when an invitation has a token. The exporting node accepts both plaintext and TLS, like one that is being secured. */
@Timeout(180)
class FederationInviteClusterTest {
    private static final String ADMIN = " --token-file ~/admin.token";
    private static final String TLS = " --ca ~/certs/ca.pem";
    /** Only appears in invitations, with which no cluster is connected. */
    private static final String BEYOND_LOOPBACK = " --advertise 127.0.0.1:7401,west.invalid:7401";

    private static final List<Node> NODES = new ArrayList<>();

    @TempDir
    private static Path folder;

    private static String west = "";
    private static String east = "";

    @BeforeAll
    static void start() throws Exception {
        run(0, "certs init ~/certs --cluster west n1=127.0.0.1");
        run(0, "token new admin --out ~/admin.token --operators ~/operators");
        west = startNode("west", """
                tls: {mode: accept, cert: "~/certs/n1/node.pem", key: "~/certs/n1/node.key", ca: "~/certs/ca.pem"}
                auth: {operators: "~/operators"}
                """);
        east = startNode("east", "");
    }

    @AfterAll
    static void stop() {
        NODES.forEach(Node::stop);
    }

    @Test
    void aLinkThatAnAdminInvitedKeepsMirroringWhenAccessControlIsEnforced() {
        run(0, "access open" + west + ADMIN);
        run(0, "federation invite east -n shop --out ~/east.invitation" + west + ADMIN + TLS);
        run(0, "federation connect --invitation ~/east.invitation" + east);

        run(0, "access close --force" + west + ADMIN);
        run(0, "register billing --id after-closing -n shop --ttl none" + west + ADMIN);

        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(run(0, "discover billing -n shop --cluster west" + east))
                        .contains("after-closing"));
    }

    @Test
    void anOpenClusterIssuesATokenOnlyToAnAdminAndForALinkThatProtectsIt() throws IOException {
        run(0, "access open" + west + ADMIN);

        assertThat(invitedToken(ADMIN)).startsWith("reg_");
        assertThat(invitedToken(ADMIN + TLS + BEYOND_LOOPBACK)).startsWith("reg_");
        assertThat(invitedToken(ADMIN + BEYOND_LOOPBACK)).isEmpty();
        assertThat(invitedToken(TLS)).isEmpty();
    }

    @Test
    void anInvitationWhoseLinkCouldNotSendItsTokenChangesNothing() throws IOException {
        run(0, "access close --force" + west + ADMIN);
        String invite = "federation invite north -n shop --overlap 0s --out ~/north.invitation --force" + west + ADMIN;
        run(0, invite);
        String working = Files.readString(folder.resolve("north.invitation"));

        assertThat(run(2, invite + BEYOND_LOOPBACK)).contains("requires TLS", "--ca");

        assertThat(folder.resolve("north.invitation")).hasContent(working);
        assertThat(run(0, "token list" + west + ADMIN))
                .contains("federation-north.1")
                .doesNotContain("federation-north.2");
    }

    private static String invitedToken(String options) throws IOException {
        run(0, "federation invite south -n shop --out ~/south.invitation --force" + west + options);
        return FederationInvitation.parse(Files.readString(folder.resolve("south.invitation")))
                .token();
    }

    /** Starts a cluster of one node, and returns the option that selects it. */
    private static String startNode(String cluster, String settings) throws Exception {
        List<Integer> ports = FreePorts.find(4);
        String yaml = """
                cluster:
                  id: %s
                  members: [{id: n1, grpc: "127.0.0.1:%d", peer: "127.0.0.1:%d", raft: "127.0.0.1:%d", http: "127.0.0.1:%d"}]
                node: {id: n1, data-dir: "~/%s"}
                """.formatted(cluster, ports.get(0), ports.get(1), ports.get(2), ports.get(3), cluster);
        NODES.add(Node.start(
                NodeConfigs.disposable((yaml + settings).replace("~", folder.toString())),
                new RecordingFaultHandler()));
        String address = " --address 127.0.0.1:" + ports.get(0);
        await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> run(0, "services" + address));
        return address;
    }

    /** Runs a command, asserts its exit code, and returns its output. {@code ~} stands for the temporary directory. */
    private static String run(int exitCode, String line) {
        RecordingTerminal terminal = new RecordingTerminal();
        int actual = RegistryCtl.commandLine(new ProcessContext(
                        Map.of(), null, "registryctl", folder, terminal.terminal(), new SystemCliClock()))
                .execute(Stream.of((line + " --timeout 60s").split(" "))
                        .map(word -> word.replace("~", folder.toString()))
                        .toArray(String[]::new));
        String output = terminal.out() + terminal.err();
        assertThat(actual).as("%s: %s", line, output).isEqualTo(exitCode);
        return output;
    }
}
