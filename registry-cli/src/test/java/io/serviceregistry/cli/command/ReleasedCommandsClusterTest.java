package io.serviceregistry.cli.command;

import io.serviceregistry.cli.cluster.ClusterStatusReport;
import io.serviceregistry.cli.cluster.MemberDescriptor;
import io.serviceregistry.cli.command.common.InstallationPaths;
import io.serviceregistry.cli.command.common.ProcessContext;
import io.serviceregistry.cli.output.json.NodeStatusJson;
import io.serviceregistry.cli.testkit.RecordingTerminal;
import io.serviceregistry.cli.time.SystemCliClock;
import io.serviceregistry.node.testkit.ReleasedNames;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/** Checks backward compatibility for scripts: every command and option of a released {@code registryctl} still exists. */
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

    /** {@code RecordingClusterTest} has the JSON of every command, but its cluster has no read replica. */
    @Test
    void printsEveryReleasedJsonKeyOfAReplica() {
        MemberDescriptor replica = new MemberDescriptor("replica:r1", "127.0.0.1:1", null, "", null, null);
        ClusterStatusReport report = new ClusterStatusReport(List.of(), ClusterStatusReport.DigestComparison.AGREE)
                .withLocalReplicas(List.of(replica));
        SortedSet<String> current = new TreeSet<>();
        ReleasedNames.addKeys("cluster status: ", NodeStatusJson.of(report), current);
        ReleasedNames.assertKept("json.txt", current);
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
