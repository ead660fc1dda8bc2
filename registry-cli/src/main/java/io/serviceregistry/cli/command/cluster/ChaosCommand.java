package io.serviceregistry.cli.command.cluster;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.chaos.ChaosPlan;
import io.serviceregistry.cli.chaos.ChaosReport;
import io.serviceregistry.cli.chaos.ChaosRun;
import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.command.option.ComposeProjectOptions;
import io.serviceregistry.cli.compose.ComposeNode;
import io.serviceregistry.cli.compose.ComposeProject;
import io.serviceregistry.cli.compose.ContainerFault;
import io.serviceregistry.cli.compose.DatacenterLink;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.cli.output.TextTable;
import io.serviceregistry.cli.output.json.WriteResultJson;
import io.serviceregistry.client.RegistryClient;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code chaos} command, which injects faults into a Docker Compose cluster under load and checks its guarantees. */
@Command(
        name = "chaos",
        description = {
            "Inject faults into a Docker Compose cluster and check its guarantees.",
            "Injects one fault at a time under a generated load, logs each step, and restores all"
                    + " nodes at the end. Exits with 0 if no guarantee was violated. Uses the Compose project"
                    + " in the working directory by default.",
            "The test instances belong to a dedicated service and are removed afterwards. Do not run"
                    + " this against a cluster that others rely on.",
        })
public final class ChaosCommand extends CliCommand {
    private static final int SEED_BOUND = 1_000_000;

    @Option(
            names = "--faults",
            defaultValue = "20",
            description = "Number of faults to inject. Default: ${DEFAULT-VALUE}.")
    private int faults;

    @Option(
            names = "--kinds",
            split = ",",
            defaultValue = "kill,pause,disconnect,loss",
            description = {
                "Comma-separated kinds of fault: kill, pause, disconnect, loss, oneway, starve, cut, tear, damage, wipe."
                        + " Default: ${DEFAULT-VALUE}.",
                "loss drops a third of the incoming packets, and requires root, nsenter and iptables on"
                        + " the Docker host.",
                "oneway blocks the connections that other nodes open to a node, and has the same requirements.",
                "starve limits a node to a tenth of a core.",
                "cut drops all packets between the datacenters of a project that has two, and has the requirements of loss.",
                "tear, damage and wipe kill a node, then append a torn write to its log, flip a bit in"
                        + " its log, or delete its data.",
                "Kinds that are unavailable or unsafe are skipped and reported."
            })
    private List<ContainerFault> kinds = List.of();

    @Option(
            names = "--leases",
            defaultValue = "50",
            description = "Number of leases to keep alive during the run. Default: ${DEFAULT-VALUE}.")
    private int leases;

    @Option(
            names = "--duration",
            paramLabel = "DURATION",
            description = "How long each fault lasts. Default: a random time between 0.5s and 6s.")
    private @Nullable Duration duration;

    @Option(names = "--seed", description = "Random seed, for repeating a run. Default: a new seed, which is printed.")
    private @Nullable Long seed;

    @ArgGroup(exclusive = false)
    private ComposeProjectOptions project = new ComposeProjectOptions();

    @Override
    protected void execute() throws InterruptedException {
        ChaosPlan plan = new ChaosPlan(
                seed == null ? new SplittableRandom().nextInt(SEED_BOUND) : seed, faults, kinds, leases, duration);
        ComposeProject compose = ComposeProject.find(project.composeArguments());
        List<ComposeNode> all = ComposeProjectOptions.nodes(compose);
        Map<ComposeNode, String> nodes = addresses(compose, all);
        DatacenterLink link = new DatacenterLink(
                List.copyOf(nodes.keySet()),
                all.stream().filter(node -> !nodes.containsKey(node)).toList());
        Map<String, String> addresses = new LinkedHashMap<>();
        nodes.forEach((node, address) -> addresses.put(node.id(), address));
        session.terminal().notice("seed " + plan.seed());
        try (ClusterInspector cluster = ClusterInspector.of(session, addresses);
                ChaosRun run = new ChaosRun(
                        plan,
                        nodes,
                        compose.faults(link),
                        cluster::compare,
                        this::connect,
                        session.clock(),
                        session.terminal()::notice)) {
            // Undo the injected faults even if the command is interrupted.
            Thread shutdownHook = new Thread(run::close, "interrupt");
            Runtime.getRuntime().addShutdownHook(shutdownHook);
            ChaosReport report = run.run();
            Runtime.getRuntime().removeShutdownHook(shutdownHook);
            printReport(plan, report);
            exitWith((report.isClean() ? CliExitCode.OK : CliExitCode.FAILED).number());
        }
    }

    /** Returns each member of the first node's cluster with its address as seen from this machine, which is the published gRPC port. */
    private Map<ComposeNode, String> addresses(ComposeProject compose, List<ComposeNode> nodes) {
        ComposeClusterStatus status = ComposeClusterStatus.of(session, compose, nodes.get(0))
                .orElseThrow(() -> new CliException(
                        CliExitCode.UNAVAILABLE,
                        "NOT_HEALTHY",
                        "cannot get the cluster status from " + nodes.get(0).id()));
        Map<ComposeNode, String> addresses = new LinkedHashMap<>();
        for (ComposeNode node : nodes) {
            status.grpcPort(node.id()).ifPresent(port -> addresses.put(node, compose.publishedAddress(node, port)));
        }
        return addresses;
    }

    /** Creates a client that uses only the given addresses, because the nodes' advertised names do not resolve outside the containers. */
    private RegistryClient connect(List<String> addresses) {
        RegistryClient.Builder client =
                RegistryClient.builder().name("chaos").addresses(addresses).learnMembers(false);
        return session.credentialsResolver().explicit().applyTo(client).build();
    }

    private void printReport(ChaosPlan plan, ChaosReport report) {
        ObjectNode json = WriteResultJson.empty();
        json.put("seed", plan.seed());
        json.put("clean", report.isClean());
        report.counts().forEach((item, count) -> json.put(item.replace(' ', '_'), count));
        report.skipped().forEach(json.putArray("skipped")::add);
        report.violations().forEach(json.putArray("violations")::add);
        session.print(json, () -> {
            TextTable table = new TextTable("WHAT", "HOW OFTEN");
            report.counts().forEach((item, count) -> table.row(item, "%,d".formatted(count)));
            session.terminal().print(table);
            report.skipped().forEach(item -> session.terminal().print("SKIPPED: " + item));
            report.violations().forEach(item -> session.terminal().print("VIOLATION " + item));
            String notClean = "NOT CLEAN: " + report.violations().size() + " violations";
            session.terminal().print(report.isClean() ? "CLEAN: no guarantee was violated" : notClean);
            String names = plan.kinds().stream()
                    .map(kind -> kind.name().toLowerCase(Locale.ROOT))
                    .collect(Collectors.joining(","));
            String command = "chaos --seed " + plan.seed() + " --faults " + plan.faults() + " --kinds " + names
                    + " --leases " + plan.leases()
                    + (duration == null ? "" : " --duration " + duration.toMillis() + "ms")
                    + project.asArguments();
            session.terminal().print("To repeat this run: " + session.suggest(command));
        });
    }
}
