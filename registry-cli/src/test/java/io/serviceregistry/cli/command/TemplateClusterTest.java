package io.serviceregistry.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.cli.testkit.RunningCommand;
import io.serviceregistry.cli.testkit.SmallDisks;
import io.serviceregistry.cli.time.SystemCliClock;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.node.boot.EmbeddedRegistry;
import io.serviceregistry.testkit.SmallDisk;
import io.serviceregistry.testkit.TcpProxy;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code registryctl template} against a real node. */
class TemplateClusterTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String IDS = "{{#service pay}}\r\n{{id}}\r\n{{/service}}\r\n";

    @TempDir
    private Path folder;

    @Test
    void updatesTheFileAfterAFailedReloadAndKeepsItDuringAnOutage() throws Exception {
        Files.writeString(folder.resolve("in"), '\uFEFF' + IDS);
        EmbeddedRegistry registry = EmbeddedRegistry.start();
        try (registry;
                RegistryClient client = RegistryClient.builder()
                        .addresses(registry.address())
                        .callDeadline(TIMEOUT)
                        .build()) {
            RunningCommand early = template(registry.address(), "out", "--once", "--timeout=1m");
            assertThat(early.awaitExit()).isZero();
            assertThat(early.printed().err()).contains("no instance of default/pay");
            register(client, "p1");
            assertOnceRepeatsAReloadThatTimedOut(registry.address());
            assertAllServicesAreWrittenOnlyIfTheCheckPasses(client, registry.address());

            try (RunningCommand template = template(
                    registry.address(),
                    "out",
                    "--quiet-period=10ms",
                    "--reload=cd '" + folder + "' && grep -q p2 out && cp out loaded")) {
                await().atMost(TIMEOUT)
                        .untilAsserted(() ->
                                assertThat(template.printed().err()).contains("exited with code 1; trying again"));
                register(client, "p2");
                await().atMost(TIMEOUT)
                        .untilAsserted(
                                () -> assertThat(folder.resolve("loaded")).hasContent("p1\np2"));

                registry.close();
                await().atMost(TIMEOUT)
                        .untilAsserted(
                                () -> assertThat(template.printed().err()).contains("trying another node"));
            }
        }
        assertThat(folder.resolve("out")).hasContent("p1\np2");
    }

    private void assertAllServicesAreWrittenOnlyIfTheCheckPasses(RegistryClient client, String address)
            throws IOException {
        var unused = client.register(InstanceSpec.of("odd", "o1", "http://a..b").withLease(LeasePolicy.withoutTtl()));
        Files.writeString(
                folder.resolve("in"), "{{#services}}{{name}}={{#instances}}{{address}}{{/instances}};{{/services}}");

        RunningCommand rejected =
                template(address, "all", "--once", "--timeout=1m", "--check=grep -q absent \"$1\"", "--reload=true");
        assertThat(rejected.awaitExit()).isEqualTo(1);
        assertThat(rejected.printed().err()).contains("default/odd/o1: host 'a..b'", "--check exited with code 1");
        assertThat(rejected.printed().out()).isEmpty();
        assertThat(folder.resolve("all")).doesNotExist();

        assertThat(template(address, "all", "--once", "--timeout=1m", "--check=grep -q pay \"$1\"")
                        .awaitExit())
                .isZero();
        assertThat(folder.resolve("all")).hasContent("odd=;pay=p1:80;");
        Files.writeString(folder.resolve("in"), '\uFEFF' + IDS);
    }

    private void assertOnceRepeatsAReloadThatTimedOut(String address) {
        String[] hanging = {"--once", "--timeout=1m", "--reload=exec sleep 600", "--reload-timeout=10ms"};
        RunningCommand first = template(address, "out", hanging);
        assertThat(first.awaitExit()).isEqualTo(1);
        assertThat(first.printed().err()).contains("was killed");
        assertThat(folder.resolve("out")).content().isEqualTo("p1\r\n");

        RunningCommand second = template(address, "out", "--once", "--timeout=1m", "--reload=true");
        assertThat(second.awaitExit()).isZero();
        assertThat(second.printed().out()).isEqualToIgnoringNewLines("reloaded");
    }

    /** A restored cluster continues from a higher revision, like the second cluster here. */
    @Test
    void aListOfServicesKeepsTheInstancesThatARestoredClusterLacks() throws Exception {
        Files.writeString(folder.resolve("in"), "{{#services}}{{#instances}}{{id}} {{/instances}}{{/services}}");
        try (EmbeddedRegistry lost = startWith("p1");
                EmbeddedRegistry restored = startWith("p2", "p3", "p4");
                TcpProxy balancer = TcpProxy.to(socketAddress(lost));
                RunningCommand template = template(balancer.hostAndPort(), "out", "--reload=true")) {
            awaitReloads(template, 1);

            balancer.retarget(socketAddress(restored));

            awaitReloads(template, 2);
            assertThat(folder.resolve("out")).hasContent("p1 p2 p3 p4 ");
        }
    }

    private static EmbeddedRegistry startWith(String... ids) {
        EmbeddedRegistry registry = EmbeddedRegistry.start();
        try (RegistryClient client = RegistryClient.builder()
                .addresses(registry.address())
                .callDeadline(TIMEOUT)
                .build()) {
            List.of(ids).forEach(id -> register(client, id));
        }
        return registry;
    }

    private static InetSocketAddress socketAddress(EmbeddedRegistry registry) {
        return new InetSocketAddress(
                "127.0.0.1", URI.create("//" + registry.address()).getPort());
    }

    @Test
    void restoresAFileThatWasEditedOrDeletedOnceTheDiskHasSpace() throws Exception {
        Files.writeString(folder.resolve("in"), "{{^service pay}}none{{/service}}");
        Path out = folder.resolve("disk/out");
        try (SmallDisk disk = SmallDisks.mountOrSkip(folder.resolve("disk"));
                EmbeddedRegistry registry = EmbeddedRegistry.start();
                RunningCommand template = template(registry.address(), "disk/out", "--reload=true")) {
            awaitReloads(template, 1);

            Files.writeString(out, "edit");
            awaitReloads(template, 2);
            assertThat(out).hasContent("none");

            Files.move(out, out.resolveSibling("moved")); // frees no space
            disk.fill();
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(template.printed().err()).contains("cannot write"));
            disk.empty();
            awaitReloads(template, 3);
            assertThat(out).hasContent("none");
        }
    }

    private static void awaitReloads(RunningCommand template, int count) {
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(template.printed().out().lines())
                        .filteredOn(line -> line.endsWith("reloaded"))
                        .hasSize(count));
    }

    @Test
    void startWithoutARegistryLeavesTheFileAlone() throws IOException {
        Files.writeString(folder.resolve("in"), IDS);
        Files.writeString(folder.resolve("out"), "p1");

        assertThat(template(unusedAddress(), "out", "--once", "--timeout=100ms").awaitExit())
                .isEqualTo(4);
        try (RunningCommand template = template(unusedAddress(), "out", "--timeout=100ms")) {
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(template.printed().err()).containsPattern("\\dZ .*the files stay"));
        }

        assertThat(folder.resolve("out")).hasContent("p1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"in", ".", "absent/out", "out:reload"})
    void rejectsAnInvalidOutputFile(String file) throws IOException {
        Files.writeString(folder.resolve("in"), IDS);

        assertThat(template(unusedAddress(), file, "--once").awaitExit()).isEqualTo(2);
    }

    private static String unusedAddress() {
        return "127.0.0.1:" + FreePorts.find(1).get(0);
    }

    private static void register(RegistryClient client, String id) {
        var unused = client.register(InstanceSpec.of("pay", id, "http://" + id).withLease(LeasePolicy.withoutTtl()));
    }

    private RunningCommand template(String address, String file, String... options) {
        List<String> arguments = new ArrayList<>(
                List.of("--address", address, "template", folder.resolve("in") + ":" + folder.resolve(file)));
        arguments.addAll(List.of(options));
        return new RunningCommand(new SystemCliClock(), arguments);
    }
}
