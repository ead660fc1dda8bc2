package io.serviceregistry.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.serviceregistry.cli.cluster.ClusterStatusReport;
import io.serviceregistry.cli.cluster.MemberDescriptor;
import io.serviceregistry.cli.command.common.InstallationPaths;
import io.serviceregistry.cli.command.common.ProcessContext;
import io.serviceregistry.cli.output.json.NodeStatusJson;
import io.serviceregistry.cli.testkit.RecordingTerminal;
import io.serviceregistry.cli.time.SystemCliClock;
import io.serviceregistry.node.boot.EmbeddedRegistry;
import io.serviceregistry.node.testkit.ReleasedNames;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/** Checks backward compatibility for scripts: every command, option and JSON key of a released {@code registryctl} still exists. */
class ReleasedCommandsClusterTest {
    @TempDir
    private Path directory;

    @Test
    void acceptsEveryReleasedCommandAndOption() {
        SortedSet<String> current = new TreeSet<>();
        add("registryctl", RegistryCtl.commandLine(context(new RecordingTerminal())), current);
        ReleasedNames.assertKept("commands.txt", current);
    }

    private static void add(String name, CommandLine command, SortedSet<String> lines) {
        lines.add(name);
        for (OptionSpec option : command.getCommandSpec().options()) {
            for (String spelling : option.names()) {
                lines.add(name + ' ' + spelling + (option.arity().max() > 0 ? " VALUE" : ""));
            }
        }
        command.getSubcommands().forEach((word, subcommand) -> add(name + ' ' + word, subcommand, lines));
    }

    @Test
    void printsEveryReleasedJsonKey() throws Exception {
        SortedSet<String> current = new TreeSet<>();
        try (EmbeddedRegistry registry = EmbeddedRegistry.start()) {
            causeMassExpiry(registry.address());
            String backup = directory.resolve("registry.backup").toString();
            for (String line : List.of(
                    "register payments --id p1 --endpoint http=http://127.0.0.1:1 --meta a=b --tag t --check"
                            + " disk=passing:fine",
                    "renew payments p1",
                    "update payments p1 --weight 3",
                    "override set payments p1 --status DRAINING --reason move --owner ana --for 1h",
                    "override list",
                    "discover payments --all",
                    "discover payments --consistency local",
                    "discover nothing",
                    "instance payments p1",
                    "services",
                    "watch payments --all --once",
                    "override clear payments p1",
                    "drain --service payments",
                    "undrain --service payments",
                    "drain --host 127.0.0.1 -l a=b --except orders",
                    "override list",
                    "undrain --host 127.0.0.1 -l a=b",
                    "weight set payments p1 --weight 5 --reason canary --owner ana --for 1h",
                    "weight show payments",
                    "weight list",
                    "weight clear payments p1",
                    "weight set payments -l a=b --share 5",
                    "weight list",
                    "weight clear payments -l a=b",
                    "quota set payments --max-instances 10 --max-size 1MB",
                    "quota list",
                    "quota clear payments",
                    "kv put payments/timeout 5s",
                    "kv get payments/timeout",
                    "kv list payments/",
                    "namespaces",
                    "history payments",
                    "consumers payments",
                    "losses",
                    "hold list",
                    "hold extend payments-a --for 30m",
                    "hold release payments-a",
                    "locks",
                    "session list",
                    "whoami",
                    "version",
                    "status",
                    "cluster status",
                    "cluster down",
                    "members list",
                    "backup save " + backup,
                    "backup verify " + backup,
                    "backup inspect " + backup,
                    "backup inspect " + backup + " --list",
                    "kv delete payments/timeout",
                    "backup import " + backup + " --keys payments/ --dry-run",
                    "export " + directory.resolve("exported") + " --set shop",
                    "deregister payments p1",
                    "deregister payments p1",
                    "discover")) {
                String command = line.replaceAll(" (payments|nothing|/|-).*", "");
                printed(registry.address(), line)
                        .forEach(object -> ReleasedNames.addKeys(command + ": ", object, current));
            }
        }
        ReleasedNames.addKeys("cluster status: ", statusWithReplica(), current);
        ReleasedNames.assertKept("json.txt", current);
    }

    private static JsonNode statusWithReplica() {
        MemberDescriptor replica = new MemberDescriptor("replica:r1", "127.0.0.1:1", null, "", null, null);
        return NodeStatusJson.of(new ClusterStatusReport(List.of(), ClusterStatusReport.DigestComparison.AGREE)
                .withLocalReplicas(List.of(replica)));
    }

    /** Lets the leases of two services expire, so that {@code losses} and {@code hold list} have entries. */
    private void causeMassExpiry(String address) throws JsonProcessingException {
        List<String> services = List.of("payments-a", "payments-b");
        for (int id = 1; id <= 6; id++) {
            for (String service : services) {
                printed(
                        address,
                        "register %s --id %d --endpoint http://127.0.0.1:1 --zone a --ttl 3s".formatted(service, id));
            }
        }
        await().atMost(Duration.ofSeconds(60)).untilAsserted(() -> {
            assertThat(printed(address, "hold list").get(0).get("holds")).hasSameSizeAs(services);
            assertThat(printed(address, "losses").get(0).get("mass_expiries")).isNotEmpty();
        });
    }

    private List<JsonNode> printed(String address, String line) throws JsonProcessingException {
        RecordingTerminal terminal = new RecordingTerminal();
        List<String> arguments = new ArrayList<>(List.of("-o", "json", "--address", address));
        arguments.addAll(List.of(line.split(" ")));
        RegistryCtl.commandLine(context(terminal)).execute(arguments.toArray(String[]::new));
        List<JsonNode> objects = new ArrayList<>();
        for (String each : (terminal.out() + terminal.err()).lines().toList()) {
            if (each.startsWith("{")) {
                objects.add(new ObjectMapper().readTree(each));
            }
        }
        assertThat(objects).as(line).isNotEmpty();
        return objects;
    }

    private ProcessContext context(RecordingTerminal terminal) {
        return new ProcessContext(
                Map.of(),
                new InstallationPaths(
                        directory.resolve("registry-node/target/dist/lib"), directory.resolve(".local-cluster")),
                "bin/registryctl",
                directory,
                terminal.terminal(),
                new SystemCliClock());
    }
}
