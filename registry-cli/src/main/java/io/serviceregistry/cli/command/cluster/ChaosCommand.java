package io.serviceregistry.cli.command.cluster;

import io.serviceregistry.cli.chaos.ChaosPlan;
import io.serviceregistry.cli.chaos.ChaosReport;
import io.serviceregistry.cli.chaos.ChaosRun;
import io.serviceregistry.cli.chaos.application.ApplicationContainers;
import io.serviceregistry.cli.chaos.application.ApplicationObserver;
import io.serviceregistry.cli.chaos.application.ApplicationPlan;
import io.serviceregistry.cli.chaos.report.ChaosReportFiles;
import io.serviceregistry.cli.chaos.report.ChaosResult;
import io.serviceregistry.cli.chaos.report.ChaosResultJson;
import io.serviceregistry.cli.chaos.report.ChaosResultText;
import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.command.option.ComposeProjectOptions;
import io.serviceregistry.cli.compose.ComposeNode;
import io.serviceregistry.cli.compose.ComposeProject;
import io.serviceregistry.cli.compose.ContainerFault;
import io.serviceregistry.cli.compose.DatacenterLink;
import io.serviceregistry.cli.compose.FaultJournal;
import io.serviceregistry.cli.output.TerminalEscaper;
import io.serviceregistry.cli.time.RunClock;
import io.serviceregistry.client.RegistryClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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

    /** Allows for several attempts, because the first request can time out on a busy machine. */
    private static final Duration FIRST_RESPONSE_TIMEOUT = Duration.ofSeconds(30);

    /** How long the nodes may take to start after the fault of an earlier run has been reverted. */
    private static final Duration RESTART_TIMEOUT = Duration.ofMinutes(2);

    @Option(
            names = "--faults",
            description = "Number of faults to inject. Default: 20; with --services or a probe, one of each kind,"
                    + " and more until every service and container has been hit.")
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
        application.newReportFiles().clear();
        ApplicationPlan applicationPlan = application.toPlan(kinds);
        List<ContainerFault> chosen = kinds.isEmpty() ? applicationPlan.defaultKinds() : kinds;
        ChaosPlan plan = new ChaosPlan(
                seed == null ? new SplittableRandom().nextInt(SEED_BOUND) : seed,
                faults == null && !applicationPlan.isJudged() ? Integer.valueOf(DEFAULT_FAULTS) : faults,
                chosen,
                leases,
                duration);
        ComposeProject compose = ComposeProject.find(project.composeArguments());
        List<ComposeNode> all = ComposeProjectOptions.nodes(compose);
        try (FaultJournal journal = compose.newJournal()) {
            boolean reverted = journal.recover(
                    session.stateDirectory().resolve("chaos"),
                    compose.containers(all.get(0)),
                    session.terminal()::notice);
            run(plan, applicationPlan, compose, all, journal, reverted ? RESTART_TIMEOUT : FIRST_RESPONSE_TIMEOUT);
        }
    }

    private void run(
            ChaosPlan plan,
            ApplicationPlan applicationPlan,
            ComposeProject compose,
            List<ComposeNode> all,
            FaultJournal journal,
            Duration startTimeout)
            throws IOException, InterruptedException {
        ApplicationContainers containers =
                ApplicationContainers.select(() -> compose.containers(all.get(0)), all, applicationPlan.services());
        PublishedCluster published = PublishedCluster.find(session, compose, all, startTimeout);
        Map<ComposeNode, String> nodes = published.addresses();
        DatacenterLink link = new DatacenterLink(
                List.copyOf(nodes.keySet()),
                all.stream()
                        .filter(node -> !nodes.containsKey(node) && !node.isReadReplica())
                        .toList());
        Map<String, String> addresses = published.voterAddresses();
        ChaosReportFiles files = application.newReportFiles();
        session.terminal().notice("seed " + plan.seed());
        try (ClusterInspector cluster = ClusterInspector.of(session, addresses);
                RegistryClient watcher = published.connect(List.copyOf(addresses.values()));
                ApplicationObserver observer =
                        new ApplicationObserver(applicationPlan, containers, watcher, session.clock(), files::record);
                ChaosRun run = new ChaosRun(
                        plan,
                        nodes,
                        compose.faults(journal, link),
                        observer,
                        cluster::compare,
                        published::connect,
                        session.clock(),
                        line -> printProgress(line, applicationPlan.observed()))) {
            // Undo the injected faults even if the command is interrupted.
            Thread shutdownHook = new Thread(() -> interrupt(run, files), "interrupt");
            Runtime.getRuntime().addShutdownHook(shutdownHook);
            ChaosReport report = run.run(soFar -> writeCheckpoint(files, resultOf(plan, soFar, observer, false)));
            Runtime.getRuntime().removeShutdownHook(shutdownHook);
            ChaosResult result = resultOf(plan, report, observer, true);
            session.print(ChaosResultJson.of(result), () -> ChaosResultText.print(result, session.terminal()));
            exitWith(result.exitCode().number());
            files.write(result);
            printLocations(files);
        }
    }

    private void interrupt(ChaosRun run, ChaosReportFiles files) {
        run.close();
        session.terminal().notice("The run was interrupted, and has no verdict. No fault is active.");
        printLocations(files);
    }

    private void printLocations(ChaosReportFiles files) {
        files.reports().forEach(file -> session.terminal().notice("The report is in " + file.toAbsolutePath()));
    }

    private ChaosResult resultOf(ChaosPlan plan, ChaosReport report, ApplicationObserver observer, boolean complete) {
        return new ChaosResult(
                plan.seed(), report, observer.findReport(plan.kinds(), complete).orElse(null), repeatCommand(plan));
    }

    /** Lets the run continue after a failure, because its verdict is also printed. */
    private void writeCheckpoint(ChaosReportFiles files, ChaosResult result) {
        try {
            files.write(result);
        } catch (IOException e) {
            session.terminal().notice("The report cannot be written: " + e.getMessage());
        }
    }

    private void printProgress(String line, boolean withTime) {
        String time = withTime ? RunClock.timeOfDay(session.clock().now().toEpochMilli()) + "Z " : "";
        session.terminal().notice(time + TerminalEscaper.escape(line));
    }

    private String repeatCommand(ChaosPlan plan) {
        String names = plan.kinds().stream().map(ContainerFault::optionName).collect(Collectors.joining(","));
        return session.suggest("chaos --seed " + plan.seed()
                + (plan.faults() == null ? "" : " --faults " + plan.faults()) + " --kinds " + names
                + " --leases " + plan.leases()
                + (duration == null ? "" : " --duration " + duration.toMillis() + "ms")
                + project.asArguments() + application.asArguments());
    }
}
