package io.serviceregistry.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.cli.command.common.ProcessContext;
import io.serviceregistry.cli.testkit.RecordingTerminal;
import io.serviceregistry.cli.time.SystemCliClock;
import io.serviceregistry.client.CheckNotFoundException;
import io.serviceregistry.client.CheckStatus;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.node.boot.EmbeddedRegistry;
import io.serviceregistry.node.testkit.LongForm;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests defining, reporting and displaying health checks with registryctl and the client, against one real node. */
@Timeout(180)
class ProbeOptionsClusterTest {
    private static EmbeddedRegistry registry;

    @BeforeAll
    static void start() {
        registry = EmbeddedRegistry.start();
    }

    @AfterAll
    static void stop() {
        registry.close();
    }

    @Test
    void probesAreRegisteredWithTheirSettingsAndShownWithoutSecrets() {
        assertThat(
                        run(
                                0,
                                "register shop --id p1 --endpoint admin=http://" + registry.address() + " --probe TCP"
                                        + " --probe ready=http@admin:/ready?a=b:c --probe-interval 1h --probe-status 204,200"
                                        + " --probe-header Authorization:s3cret== --probe-method post --remove-critical-after 2h"))
                .contains("stays until it is deregistered");
        assertThat(run(0, "instance shop p1"))
                .contains("HTTP /ready?a=b:c at admin every 1h", "TCP every 1h", "when critical for 2h");
        assertThat(run(0, "instance shop p1 -o json")).contains("""
                "remove_after_millis":7200000,"probe":{"kind":"HTTP","endpoint":"admin","path":"/ready?a=b:c",\
                "method":"POST","headers":{"Authorization":"(hidden)"},"statuses":[200,204],"body_contains":"",\
                "skip_verify":false,"interval_millis":3600000,"timeout_millis":2000,"successes":1,"failures":3}""");
        assertThat(run(2, "update shop p1 --probe tcp@other")).contains("a probe refers to an unknown endpoint");
    }

    @Test
    @LongForm
    void removesAnInstanceThatStaysCritical() {
        run(0, "register shop --id p2 --ttl none --check db=passing --remove-critical-after 200ms");
        InstanceKey key = new InstanceKey("default", "shop", "p2");
        try (RegistryClient client = RegistryClient.builder()
                .addresses(registry.address())
                .callDeadline(Duration.ofMinutes(1))
                .build()) {
            assertThatThrownBy(() -> client.reportCheck(key, 0, "other", CheckStatus.CRITICAL, ""))
                    .isInstanceOf(CheckNotFoundException.class);
            client.reportCheck(key, 0, "db", CheckStatus.WARNING, "slow");
            assertThat(run(0, "instance shop p2")).containsPattern("db WARNING for \\S+: slow");
            client.reportCheck(key, 0, "db", CheckStatus.CRITICAL, "gone");
        }
        await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> run(3, "instance shop p2"));
    }

    @ParameterizedTest
    @CsvSource({
        "--probe http://shop/health, those of the endpoint",
        "--probe tcp:80, those of the endpoint",
        "--probe tcp, an instance with an endpoint",
        "--probe tcp --probe-body ok, needs a --probe",
        "--probe-interval 5s, needs a --probe",
        "--remove-critical-after 1m, a --check or --probe",
        "--probe http --probe-header s3cret, NAME:VALUE",
        "--probe http --probe-header Key:s3cret\u00e9, visible ASCII"
    })
    void rejectsInvalidProbeOptions(String options, String expected) {
        assertThat(run(2, "register shop --id p3 " + options))
                .contains(expected)
                .doesNotContain("s3cret");
    }

    private static String run(int exitCode, String line) {
        RecordingTerminal terminal = new RecordingTerminal();
        ProcessContext context = new ProcessContext(
                Map.of("REGISTRY_ADDRESSES", registry.address()),
                null,
                "registryctl",
                Path.of("."),
                terminal.terminal(),
                new SystemCliClock());
        assertThat(RegistryCtl.commandLine(context).execute((line + " --timeout 60s").split(" ")))
                .as("%s: %s", line, terminal.err())
                .isEqualTo(exitCode);
        return terminal.out() + terminal.err();
    }
}
