package io.serviceregistry.bench.robustness.scenario;

import io.serviceregistry.bench.cluster.DirectoryTree;
import io.serviceregistry.bench.robustness.harness.FaultSchedule;
import io.serviceregistry.bench.robustness.harness.RobustnessPlan;
import io.serviceregistry.bench.robustness.harness.RobustnessReport;
import io.serviceregistry.testkit.NodeJvmCommand;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The {@code registry-bench faults} command, which runs one robustness scenario and prints its verdict and the command that repeats it. */
@Command(
        name = "faults",
        mixinStandardHelpOptions = true,
        description = {
            "Runs a local cluster under load, with leases of 3 to 5 s and readers and writers on every node,"
                    + " injects faults, and checks the recorded history.",
            "Isolations need root, ip and iptables; without them they are reported as skipped."
        },
        exitCodeListHeading = "Exit codes:%n",
        exitCodeList = {
            "0:clean",
            "1:a guarantee was violated, or the run failed; logs, data and history are kept",
            "2:usage error"
        })
public final class FaultsCommand implements Callable<Integer> {
    private static final String SECURE_SCENARIOS = "leader, outage, churn, power, partial-power, damage and storm";

    /** The scenarios that {@code --scenario} can select. */
    enum ScenarioName {
        LEADER((command, plan, progress) ->
                FaultScheduleRunner.run(plan.withHttpWriters(), FaultSchedule.leader(plan), progress)),
        OUTAGE((command, plan, progress) -> FaultScheduleRunner.run(plan, FaultSchedule.outage(), progress)),
        CHURN((command, plan, progress) -> LeaderChurnScenario.run(plan, command.duration(), progress)),
        POWER((command, plan, progress) -> PowerLossScenario.run(plan, command.cuts, progress)),
        PARTIAL_POWER((command, plan, progress) ->
                FaultScheduleRunner.run(plan, FaultSchedule.power(command.cuts), progress)),
        DAMAGE((command, plan, progress) -> FileCorruptionScenario.run(plan, command.faults, progress)),
        WATCH((command, plan, progress) -> WatchScenario.run(plan, command.duration(), progress)),
        STORM((command, plan, progress) ->
                FaultScheduleRunner.run(plan, FaultSchedule.storm(plan, command.faults), progress)),
        KILLS((command, plan, progress) -> LeaderFailoverScenario.run(plan, progress)),
        LAPSE((command, plan, progress) -> MassExpiryScenario.run(plan, command.dying, progress)),
        MEMBERS((command, plan, progress) -> MembershipScenario.run(
                plan, new MembershipScenario.Size(command.rate, command.leases, command.shortForm), progress));

        private final Runner run;

        ScenarioName(Runner run) {
            this.run = run;
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    private interface Runner {
        RobustnessReport of(FaultsCommand command, RobustnessPlan plan, Consumer<String> progress);
    }

    @Option(names = "--seed", description = "The seed of all random choices. Default: random, and printed.")
    private @Nullable Long seed;

    @Option(
            names = "--scenario",
            defaultValue = "leader",
            description = {
                "leader: kills, pauses and isolations of the leader at random moments.",
                "outage: all nodes down for three times the longest TTL.",
                "churn: a leader change every 3 s.",
                "power: power cuts of all nodes at once, which tear unsynced writes; needs root and loop devices.",
                "partial-power: power cuts of one node, and of the other nodes just after a vote.",
                "damage: random damage to a file of one node, while another node is down or partitioned.",
                "watch: 100 watches on 50 busy services while nodes are killed.",
                "storm: a random mix of process, disk, clock and network faults, one or two at a time.",
                "kills: repeated leader kills; measures how long writes are unavailable.",
                "lapse: a mass expiry of leases, without and with self-preservation.",
                "members: membership changes, restarts, leadership transfers and a backup, without a failed request;",
                "the backup is then restored to one and to five nodes.",
                "Default: ${DEFAULT-VALUE}"
            })
    private ScenarioName scenario = ScenarioName.LEADER;

    @Option(names = "--kills", description = "Leader kills. Default: 30, or 100 in the kills scenario.")
    private @Nullable Integer kills;

    @Option(names = "--pauses", defaultValue = "30", description = "Leader pauses. Default: ${DEFAULT-VALUE}")
    private int pauses;

    @Option(names = "--isolations", defaultValue = "30", description = "Leader isolations. Default: ${DEFAULT-VALUE}")
    private int isolations;

    @Option(
            names = "--cuts",
            defaultValue = "30",
            description = "Power cuts (power, partial-power). Default: ${DEFAULT-VALUE}")
    private int cuts;

    @Option(
            names = "--faults",
            defaultValue = "60",
            description = "Faults to inject (storm, damage). Default: ${DEFAULT-VALUE}")
    private int faults;

    @Option(
            names = "--seconds",
            defaultValue = "120",
            description = "Duration of the run (churn, watch). Default: ${DEFAULT-VALUE}")
    private int seconds;

    @Option(names = "--nodes", defaultValue = "3", description = "Cluster size, 3 or 5. Default: ${DEFAULT-VALUE}")
    private int nodes;

    @Option(
            names = "--rate",
            defaultValue = "500",
            description = "Registrations per second (members). Default: ${DEFAULT-VALUE}")
    private int rate;

    @Option(
            names = "--leases",
            defaultValue = "10000",
            description = "Leases renewed throughout the run (members). Default: ${DEFAULT-VALUE}")
    private int leases;

    @Option(
            names = "--dying",
            defaultValue = "100000",
            description = "Leases that expire at once (lapse). Default: ${DEFAULT-VALUE}")
    private int dying;

    @Option(
            names = "--pace",
            defaultValue = "1",
            description = "Rate multiplier of the per-node readers and writers, 1 to 20. Default: ${DEFAULT-VALUE}")
    private int pace;

    @Option(
            names = "--secure",
            description = "Use TLS and access control, while rotating certificates and revoking tokens. Scenarios: "
                    + SECURE_SCENARIOS + '.')
    private boolean secure;

    @Option(
            names = "--short",
            description = "Shorten the members scenario to one rolling restart and 8 s of leadership transfers.")
    private boolean shortForm;

    @Option(
            names = "--directory",
            description = "The directory for configuration files, logs and data. Default: a temporary one.")
    private @Nullable Path directory;

    @Option(names = "--keep", description = "Keep logs and data of a clean run too.")
    private boolean keep;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() throws IOException {
        if (secure
                && !EnumSet.of(
                                ScenarioName.LEADER,
                                ScenarioName.OUTAGE,
                                ScenarioName.CHURN,
                                ScenarioName.POWER,
                                ScenarioName.PARTIAL_POWER,
                                ScenarioName.DAMAGE,
                                ScenarioName.STORM)
                        .contains(scenario)) {
            throw new ParameterException(
                    spec.commandLine(), "--secure is only supported by the scenarios " + SECURE_SCENARIOS);
        }
        PrintStream out = System.out;
        long theSeed = seed == null ? new Random().nextInt(1_000_000) : seed;
        Path theDirectory = directory == null ? Files.createTempDirectory("registry-faults-") : directory;
        NodeJvmCommand shipped = NodeJvmCommand.ofCheckout(Path.of(System.getProperty("registry-bench.checkout", ".")));
        // The {@code lapse} scenario never restarts a node and measures timing, so it uses the production JVM flags.
        NodeJvmCommand nodeJava = scenario == ScenarioName.LAPSE ? shipped : shipped.withFastStartFlags();
        RobustnessPlan plan = RobustnessPlan.of(theSeed, nodeJava, theDirectory)
                .withNodes(nodes)
                .withPace(pace)
                .withSecure(secure)
                .withFaults(kills(), pauses, isolations);
        String rerunCommand = rerunCommand(theSeed);
        out.println("seed " + theSeed);
        long startNanos = System.nanoTime();
        RobustnessReport report = scenario.run.of(
                this, plan, line -> out.printf("%7.1f s  %s%n", (System.nanoTime() - startNanos) / 1e9, line));
        out.printf("%nafter %.0f s:%n%s", (System.nanoTime() - startNanos) / 1e9, report.text());
        out.println("again: " + rerunCommand);
        if (report.isClean() && !keep && directory == null) {
            DirectoryTree.delete(theDirectory);
        } else {
            out.println("kept: " + theDirectory);
        }
        return report.isClean() ? 0 : 1;
    }

    private int kills() {
        return kills != null ? kills : scenario == ScenarioName.KILLS ? 100 : 30;
    }

    private Duration duration() {
        if (seconds < 1) {
            throw new IllegalArgumentException("seconds: " + seconds + " (expected: >= 1)");
        }
        return Duration.ofSeconds(seconds);
    }

    private String rerunCommand(long theSeed) {
        String more = scenario == ScenarioName.LEADER
                ? " --kills %d --pauses %d --isolations %d".formatted(kills(), pauses, isolations)
                : " --scenario " + scenario;
        if (scenario == ScenarioName.POWER || scenario == ScenarioName.PARTIAL_POWER) {
            more += " --cuts " + cuts;
        }
        if (scenario == ScenarioName.STORM || scenario == ScenarioName.DAMAGE) {
            more += " --faults " + faults;
        }
        if (scenario == ScenarioName.CHURN || scenario == ScenarioName.WATCH) {
            more += " --seconds " + seconds;
        }
        if (scenario == ScenarioName.KILLS) {
            more += " --kills " + kills();
        }
        if (scenario == ScenarioName.LAPSE) {
            more += " --dying " + dying;
        }
        if (scenario == ScenarioName.MEMBERS) {
            more += " --rate %d --leases %d%s".formatted(rate, leases, shortForm ? " --short" : "");
        }
        return System.getProperty("registry-bench.program", "registry-bench") + " faults --seed " + theSeed + more
                + " --nodes " + nodes + (pace == 1 ? "" : " --pace " + pace) + (secure ? " --secure" : "");
    }
}
