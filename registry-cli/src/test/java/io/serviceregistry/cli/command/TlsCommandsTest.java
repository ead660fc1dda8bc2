package io.serviceregistry.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.SslContext;
import io.serviceregistry.cli.certs.CertsFolder;
import io.serviceregistry.cli.command.common.ProcessContext;
import io.serviceregistry.cli.testkit.ManualClock;
import io.serviceregistry.cli.testkit.RecordingTerminal;
import io.serviceregistry.cli.time.CliClock;
import io.serviceregistry.cli.time.SystemCliClock;
import io.serviceregistry.client.testkit.ScriptedNode;
import io.serviceregistry.proto.v1.StatusRequest;
import io.serviceregistry.proto.v1.StatusResponse;
import io.serviceregistry.proto.v1.TlsMode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TlsCommandsTest {
    @TempDir
    private Path folder;

    private CliClock clock = new SystemCliClock();
    private Map<String, String> environment = Map.of();

    @Test
    void trustsARenewedCertificateAndPrefersTheCaOptionToTheVariable() throws Exception {
        String dir = folder.toString();
        run("certs", "init", dir, "--cluster", "prod", "n1=host1");
        assertThat(run("certs", "add", dir, "n1=other")).contains("use --force to overwrite it");
        run("certs", "add", dir, "n2=host2", "--host", "localhost");
        assertThat(run("certs", "renew", dir)).containsPattern("n2 +prod .* host2, localhost");

        CertsFolder certs = new CertsFolder(folder);
        SslContext tls = GrpcSslContexts.forServer(
                        certs.certificateOf("n2").toFile(), certs.keyOf("n2").toFile())
                .build();
        try (ScriptedNode node = new ScriptedNode("n2", server -> server.sslContext(tls))) {
            environment = Map.of("REGISTRY_CA", "ca.pem");
            assertThat(run("status", node.address(), "--timeout", "60s")).contains("leader");
            assertThat(run("status", node.address(), "--ca", "other.pem")).contains("other.pem does not exist");
        }
    }

    @Test
    void statusOmitsTlsIfItIsOff() {
        assertThat(status(TlsMode.TLS_MODE_OFF, 0)).contains("leader").doesNotContain("TLS", "Warning");
    }

    @Test
    void statusShowsModesAndDaysLeft() {
        assertThat(status(TlsMode.TLS_MODE_REQUIRED, 14))
                .contains("TLS: n1 required (14 days left).")
                .doesNotContain("Warning");
    }

    @Test
    void statusWarnsAboutExpiringCertificates() {
        assertThat(status(TlsMode.TLS_MODE_ACCEPT, 13)).contains("less than 14 days left: n1");
    }

    private String status(TlsMode mode, int daysLeft) {
        clock = new ManualClock();
        try (ScriptedNode node = new ScriptedNode("n1")) {
            StatusResponse.Builder status =
                    ((StatusResponse) node.defaultResponse(StatusRequest.getDefaultInstance())).toBuilder();
            status.getTlsBuilder()
                    .setMode(mode)
                    .setCertificateExpiresAtMillis(
                            daysLeft == 0
                                    ? 0
                                    : clock.now()
                                            .plus(Duration.ofDays(daysLeft))
                                            .toEpochMilli());
            StatusResponse response = status.build();
            node.members(node);
            node.script(request -> request instanceof StatusRequest ? response : node.defaultResponse(request));
            return run("cluster", "status", "--address", node.address(), "--timeout", "60s");
        }
    }

    private String run(String... args) {
        RecordingTerminal terminal = new RecordingTerminal();
        RegistryCtl.commandLine(
                        new ProcessContext(environment, null, "registryctl", folder, terminal.terminal(), clock))
                .execute(args);
        return terminal.out() + terminal.err();
    }
}
