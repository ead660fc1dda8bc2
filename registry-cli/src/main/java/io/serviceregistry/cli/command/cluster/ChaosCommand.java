package io.serviceregistry.cli.command.cluster;

import io.serviceregistry.cli.chaos.ChaosPlan;
import io.serviceregistry.cli.chaos.ChaosReport;
import io.serviceregistry.cli.chaos.ChaosRun;
import io.serviceregistry.cli.chaos.application.ApplicationContainers;
import io.serviceregistry.cli.chaos.application.ApplicationObserver;
import io.serviceregistry.cli.chaos.application.ApplicationPlan;
import io.serviceregistry.cli.chaos.report.ChaosResult;
import io.serviceregistry.cli.chaos.report.ChaosResultHtml;
import io.serviceregistry.cli.chaos.report.ChaosResultJson;
import io.serviceregistry.cli.chaos.report.ChaosResultText;
import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.command.option.ComposeProjectOptions;
import io.serviceregistry.cli.compose.ComposeNode;
import io.serviceregistry.cli.compose.ComposeProject;
import io.serviceregistry.cli.compose.ContainerFault;
import io.serviceregistry.cli.compose.DatacenterLink;
import io.serviceregistry.cli.compose.FaultJournal;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.cli.output.TerminalEscaper;
import io.serviceregistry.cli.time.PollingDeadline;
import io.serviceregistry.cli.time.RunClock;
import io.serviceregistry.client.RegistryClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code chaos} command, which injects faults into a Docker Compose cluster under load and checks its guarantees. */
@Command(
        name = "chaos",
        description = {
            "Inject faults into a Docker Compose cluster and check its guarantees.",
            "Injects one fault at a time under a generated load, logs each step, and restores all"
                    + " containers at the end. Exits with 0 if no guarantee was violated. Uses the Compose project"
                    + " in the working directory by default.",
            "With --services or a probe, it also tests your application. It then exits with 10 if the application"
                    + " failed, and with 11 if it failed before the first fault.",
            "The test instances belong to a dedicated service and are removed afterwards. Do not run"
                    + " this against a cluster that others rely on.",
        })
public final class ChaosCommand extends CliCommand {
    private static final int SEED_BOUND = 1_000_000;
    private static final int DEFAULT_FAULTS = 20;

    @Option(
            names = "--faults",
            description = "Number of faults to inject. Default: 20; with --services or a probe, one of each kind.")
    private @Nullable Integer faults;

    @Option(
            names = "--kinds",
            split = ",",
            description = {
                "Comma-separated kinds of fault: kill, pause, disconnect, loss, oneway, starve, cut, tear, damage, wipe,"
                        + " quorum, outage, app-kill, app-stop, app-pause, app-isolate. Default: kill,pause,disconnect,loss;"
                        + " with --services or a probe, pause,quorum,outage and the app- kinds.",
                "loss drops a third of the incoming packets, and requires root, nsenter and iptables on"
                        + " the Docker host.",
                "oneway blocks the connections that other nodes open to a node, and has the same requirements.",
                "starve limits a node to a tenth of a core.",
                "cut drops all packets between the datacenters of a project that has two, and has the requirements of loss.",
                "tear, damage and wipe kill a node, then append a torn write to its log, flip a bit in"
                        + " its log, or delete its data.",
                "quorum kills a majority of the voters, and outage kills all.",
                "If the registry has read replicas, they get half of the faults from kill to starve.",
                "The app- kinds hit the containers of --services. app-isolate cuts them off from the registry only,"
                        + " and has the requirements of loss.",
                "Kinds that are unavailable or unsafe are skipped and reported."
            })
    private List<ContainerFault> kinds = new ArrayList<>();

    @Option(
            names = "--leases",
            defaultValue = "50",
            description = "Number of leases to keep alive during the run. Default: ${DEFAULT-VALUE}.")
    private int leases;

    @Option(
            names = "--duration",
            paramLabel = "DURATION",
            description = "How long each fault lasts. Default: a random time between 0.5s and 6s for one node, 5s for"
                    + " app-stop, and otherwise longer than the leases of the application.")
    private @Nullable Duration duration;

    @Option(names = "--seed", description = "Random seed, for repeating a run. Default: a new seed, which is printed.")
    private @Nullable Long seed;

    @ArgGroup(exclusive = false)
    private ComposeProjectOptions project = new ComposeProjectOptions();

    @Mixin
    private ChaosApplicationOptions application = new ChaosApplicationOptions();

    @Override
    protected void execute() throws IOException, InterruptedException {
        ApplicationPlan applicationPlan = application.toPlan(kinds);
        List<ContainerFault> chosen = kinds.isEmpty() ? applicationPlan.defaultKinds() : kinds;
        ChaosPlan plan = new ChaosPlan(
                seed == null ? new SplittableRandom().nextInt(SEED_BOUND) : seed,
                Objects.requireNonNullElse(
                        faults,
                        applicationPlan.isJudged() ? chosen.size() * rounds(applicationPlan, chosen) : DEFAULT_FAULTS),
                chosen,
                leases,
                duration);
        ComposeProject compose = ComposeProject.find(project.composeArguments());
        List<ComposeNode> all = ComposeProjectOptions.nodes(compose);
        try (FaultJournal journal = compose.newJournal()) {
            if (journal.recover(
                    session.stateDirectory().resolve("chaos"),
                    compose.containers(all.get(0)),
                    session.terminal()::notice)) {
                // Restarted nodes need time. If they stay unhealthy, the run reports that.
                PollingDeadline.of(session.clock(), Duration.ofMinutes(2), Duration.ofSeconds(1))
                        .await(() -> ComposeClusterStatus.of(session, compose, all.get(0))
                                .filter(status -> status.healthy()
                                        || (all.stream()
                                                                .filter(node -> !node.isReadReplica())
                                                                .count()
                                                        == 1
                                                && !status.leader().equals("null")))
                                .filter(status -> status.hasAll(
                                        all.stream().filter(status::lists).toList()))
                                .isPresent());
            }
            run(plan, applicationPlan, compose, all, journal);
        }
    }

    /** Returns how often each kind must occur for every requested scope and outage event to be used. */
    private static int rounds(ApplicationPlan plan, List<ContainerFault> kinds) {
        double outages =
                Math.max(1, kinds.stream().filter(ContainerFault::stopsRegistry).count());
        double hits = Math.max(
                1, kinds.stream().filter(ContainerFault::hitsApplication).count());
        return (int) Math.ceil(
                Math.max(plan.meanwhile().size() / outages, plan.scopes().size() / hits));
    }

    private void run(
            ChaosPlan plan,
            ApplicationPlan applicationPlan,
            ComposeProject compose,
            List<ComposeNode> all,
            FaultJournal journal)
            throws IOException, InterruptedException {
        ApplicationContainers containers =
                ApplicationContainers.select(() -> compose.containers(all.get(0)), all, applicationPlan.services());
        Map<ComposeNode, String> nodes = addresses(compose, all);
        DatacenterLink link = new DatacenterLink(
                List.copyOf(nodes.keySet()),
                all.stream()
                        .filter(node -> !nodes.containsKey(node) && !node.isReadReplica())
                        .toList());
        Map<String, String> addresses = new LinkedHashMap<>();
        nodes.forEach((node, address) -> {
            if (!node.isReadReplica()) {
                addresses.put(node.id(), address);
            }
        });
        session.terminal().notice("seed " + plan.seed());
        try (ClusterInspector cluster = ClusterInspector.of(session, addresses);
                RegistryClient watcher = connect(List.copyOf(addresses.values()));
                ApplicationObserver observer =
                        new ApplicationObserver(applicationPlan, containers, watcher, session.clock());
                ChaosRun run = new ChaosRun(
                        plan,
                        nodes,
                        compose.faults(journal, link),
                        observer,
                        cluster::compare,
                        this::connect,
                        session.clock(),
                        line -> printProgress(line, applicationPlan.observed()))) {
            // Undo the injected faults even if the command is interrupted.
            Thread shutdownHook = new Thread(run::close, "interrupt");
            Runtime.getRuntime().addShutdownHook(shutdownHook);
            ChaosReport report = run.run();
            Runtime.getRuntime().removeShutdownHook(shutdownHook);
            ChaosResult result =
                    new ChaosResult(plan.seed(), report, observer.findReport().orElse(null), repeatCommand(plan));
            session.print(ChaosResultJson.of(result), () -> ChaosResultText.print(result, session.terminal()));
            exitWith(result.exitCode().number());
            Path file = application.report();
            if (file != null) {
                Files.writeString(file, ChaosResultHtml.render(result));
                session.terminal().notice("The report is in " + file.toAbsolutePath());
            }
        }
    }

    private void printProgress(String line, boolean withTime) {
        String time = withTime ? RunClock.timeOfDay(session.clock().now().toEpochMilli()) + "Z " : "";
        session.terminal().notice(time + TerminalEscaper.escape(line));
    }

    /** Returns each node of the first node's cluster with its address as seen from this machine, which is the published gRPC port. */
    private Map<ComposeNode, String> addresses(ComposeProject compose, List<ComposeNode> nodes) {
        ComposeClusterStatus status = ComposeClusterStatus.of(session, compose, nodes.get(0))
                .orElseThrow(() -> new CliException(
                        CliExitCode.UNAVAILABLE,
                        "NOT_HEALTHY",
                        "cannot get the cluster status from " + nodes.get(0).id()));
        Map<ComposeNode, String> addresses = new LinkedHashMap<>();
        for (ComposeNode node : status.withoutUnlistedReplicas(nodes, session.terminal())) {
            status.grpcPort(node).ifPresent(port -> addresses.put(node, compose.publishedAddress(node, port)));
        }
        return addresses;
    }

    /** Creates a client that uses only the given addresses, because the nodes' advertised names do not resolve outside the containers. */
    private RegistryClient connect(List<String> addresses) {
        RegistryClient.Builder client =
                RegistryClient.builder().name("chaos").addresses(addresses).learnMembers(false);
        return session.credentialsResolver().explicit().applyTo(client).build();
    }

    private String repeatCommand(ChaosPlan plan) {
        String names = plan.kinds().stream().map(ContainerFault::optionName).collect(Collectors.joining(","));
        return session.suggest("chaos --seed " + plan.seed() + " --faults " + plan.faults() + " --kinds " + names
                + " --leases " + plan.leases()
                + (duration == null ? "" : " --duration " + duration.toMillis() + "ms")
                + project.asArguments() + application.asArguments());
    }
}
