package io.serviceregistry.bench.robustness.scenario;

import io.serviceregistry.bench.cluster.DirectoryDeleter;
import io.serviceregistry.bench.robustness.checker.RobustnessReport;
import io.serviceregistry.bench.robustness.harness.FaultSchedule;
import io.serviceregistry.bench.robustness.harness.FaultTestSettings;
import io.serviceregistry.bench.robustness.harness.FaultTestSettings.Mode;
import io.serviceregistry.bench.robustness.operator.OperatorMistake;
import io.serviceregistry.bench.robustness.operator.OperatorScenario;
import io.serviceregistry.testkit.NodeJvmCommand;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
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
        showDefaultValues = true,
        description = {
            "Runs a local cluster under load, with leases of 3 to 5 s and readers and writers on every node,"
                    + " injects faults, and checks the recorded history.",
            "Isolations need root, ip and iptables; without them they are reported as skipped."
        },
        exitCodeListHeading = "Exit codes:%n",
        exitCodeList = {
            "0:clean",
            "1:a guarantee was violated, a check stayed undecided, or the run failed; logs, data and history are kept",
            "2:usage error"
        })
public final class FaultsCommand implements Callable<Integer> {
    /** Each replica is a JVM on this machine, with its own readers and writers. */
    private static final int MAX_REPLICAS = 10;

    private static final String SECURE_SCENARIOS =
            "leader, outage, churn, power, partial-power, damage, snapshots, storm and federation";

    enum ScenarioName {
        LEADER,
        OUTAGE,
        CHURN,
        POWER,
        PARTIAL_POWER,
        DAMAGE,
        SNAPSHOTS,
        WATCH,
        STORM,
        DEGRADED,
        KILLS,
        LAPSE,
        MEMBERS,
        FEDERATION,
        OPERATOR;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    @Option(names = "--seed", description = "The seed of all random choices. Default: random, and printed.")
    private @Nullable Long seed;

    @Option(
            names = "--scenario",
            description = {
                "leader: kills, pauses and isolations of the leader at random moments.",
                "outage: all nodes down for three times the longest TTL.",
                "churn: a leader change every 3 s.",
                "power: power cuts of all nodes at once, which tear unsynced writes; needs root and loop devices.",
                "partial-power: power cuts of one node, and of the other nodes just after a vote.",
                "damage: random damage to a file of one node, while another node is down or partitioned.",
                "snapshots: followers with slow disks receive snapshots while entries wait for fsync; needs strace.",
                "watch: 100 watches on 50 busy services while nodes are killed.",
                "storm: a random mix of process, disk, clock and network faults, one or two at a time.",
                "degraded: slow disks and links, hung and starved processes and blocked ports; checks progress too.",
                "kills: repeated leader kills; measures how long writes are unavailable.",
                "lapse: a mass expiry of leases, without and with self-preservation.",
                "members: membership changes, restarts, leadership transfers and a backup, without a failed request;",
                "the backup is then restored to one and to five nodes.",
                "federation: two clusters with 100 ms of round trip between them; partitions, kills on both sides,",
                "failover of a caller, and the loss of the remote's data. Needs root, ip and iptables.",
                "operator: wrong data directories, clones, outdated member lists, interrupted replacements and recoveries."
            })
    private ScenarioName scenario = ScenarioName.LEADER;

    @Option(
            names = "--kills",
            description =
                    "Leader kills. Default: 30, or 100 in the kills scenario. In federation, node kills in each cluster; default: 2.")
    private @Nullable Integer kills;

    @Option(names = "--pauses", description = "Leader pauses.")
    private int pauses = 30;

    @Option(names = "--isolations", description = "Leader isolations.")
    private int isolations = 30;

    @Option(names = "--cuts", description = "Power cuts (power, partial-power).")
    private int cuts = 30;

    @Option(names = "--faults", description = "Faults to inject (storm, degraded, damage, snapshots, operator).")
    private int faults = 60;

    @Option(
            names = "--mistakes",
            split = ",",
            paramLabel = "KIND",
            description = "The kinds of mistakes to draw from (operator).")
    private List<OperatorMistake> mistakes = new ArrayList<>(List.of(OperatorMistake.values()));

    @Option(names = "--seconds", description = "Duration of the run (churn, watch).")
    private int seconds = 120;

    @Option(names = "--nodes", description = "Cluster size, 3 or 5.")
    private int nodes = 3;

    @Option(
            names = "--replicas",
            description = "Read replicas, up to " + MAX_REPLICAS
                    + ". The workload then uses only them (leader, outage, storm).")
    private int replicas;

    @Option(
            names = "--replica-faults",
            description = "Additional kills, pauses and isolations of one or all replicas. Seven cover every kind.")
    private int replicaFaults = 14;

    @Option(names = "--rate", description = "Registrations per second (members).")
    private int rate = 500;

    @Option(names = "--leases", description = "Leases renewed throughout the run (members).")
    private int leases = 10_000;

    @Option(names = "--dying", description = "Leases that expire at once (lapse).")
    private int dying = 100_000;

    @Option(names = "--pace", description = "Rate multiplier of the per-node readers and writers, 1 to 20.")
    private int pace = 1;

    @Option(
            names = "--secure",
            description = "Use TLS and access control, while rotating certificates and revoking tokens. Scenarios: "
                    + SECURE_SCENARIOS + ". In federation, each cluster has its own CA, and nothing is rotated.")
    private boolean secure;

    @Option(
            names = "--production-jvm",
            description = "Start the nodes with the launcher's JVM options, instead of options for fast restarts.")
    private boolean productionJvm;

    @Option(
            names = "--short",
            description = "Shorten the members scenario to one rolling restart and 8 s of leadership transfers.")
    private boolean shortForm;

    @Option(
            names = "--directory",
            description = "The directory for configuration files, logs and data. Default: a temporary one.")
    private @Nullable Path directory;

    @Option(
            names = "--checkout",
            paramLabel = "DIR",
            description = "The built checkout whose nodes run. Default: this one.")
    private @Nullable Path otherCheckout;

    @Option(names = "--keep", description = "Keep logs and data of a clean run too.")
    private boolean keep;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() throws IOException {
        if (secure
                && Set.of(
                                ScenarioName.WATCH,
                                ScenarioName.DEGRADED,
                                ScenarioName.KILLS,
                                ScenarioName.LAPSE,
                                ScenarioName.MEMBERS,
                                ScenarioName.OPERATOR)
                        .contains(scenario)) {
            throw new ParameterException(
                    spec.commandLine(), "--secure is only supported by the scenarios " + SECURE_SCENARIOS);
        }
        if (kills() < 0 || pauses < 0 || isolations < 0) {
            throw new ParameterException(spec.commandLine(), "--kills, --pauses and --isolations must be 0 or more");
        }
        checkReplicaOptions();
        PrintStream out = System.out;
        long theSeed = seed == null ? new Random().nextInt(1_000_000) : seed;
        Path theDirectory = directory == null ? Files.createTempDirectory("registry-faults-") : directory;
        Path checkout = otherCheckout != null
                ? otherCheckout.toAbsolutePath()
                : Path.of(System.getProperty("registry-bench.checkout", "."));
        NodeJvmCommand shipped = NodeJvmCommand.ofCheckout(checkout);
        // The lapse scenario never restarts a node, and measures timing.
        NodeJvmCommand nodeJava = productionJvm || scenario == ScenarioName.LAPSE
                ? shipped.withProductionFlags(checkout)
                : shipped.withFastStartFlags();
        FaultTestSettings plan = FaultTestSettings.of(theSeed, nodes, pace, nodeJava, theDirectory)
                .withReplicas(replicas);
        out.println("seed " + theSeed);
        long startNanos = System.nanoTime();
        RobustnessReport report = run(secure ? plan.with(Mode.SECURE) : plan);
        out.printf(Locale.ROOT, "%nafter %.0f s:%n%s", (System.nanoTime() - startNanos) / 1e9, report.text());
        out.println("again: " + System.getProperty("registry-bench.program", "registry-bench") + " faults --seed "
                + theSeed + (scenario == ScenarioName.LEADER ? "" : " --scenario " + scenario) + scenarioOptions()
                + " --nodes " + nodes
                + (replicas == 0 ? "" : " --replicas " + replicas + " --replica-faults " + replicaFaults)
                + (pace == 1 ? "" : " --pace " + pace) + (secure ? " --secure" : "")
                + (productionJvm ? " --production-jvm" : "")
                + (otherCheckout == null ? "" : " --checkout " + checkout));
        if (report.isClean() && !keep && directory == null) {
            DirectoryDeleter.delete(theDirectory);
        } else {
            out.println("kept: " + theDirectory);
        }
        return report.isClean() ? 0 : 1;
    }

    private void checkReplicaOptions() {
        if (replicas < 0 || replicas > MAX_REPLICAS) {
            throw new ParameterException(
                    spec.commandLine(), "--replicas: " + replicas + " (expected: 0 to " + MAX_REPLICAS + ')');
        }
        if (replicas > 0
                && !Set.of(ScenarioName.LEADER, ScenarioName.OUTAGE, ScenarioName.STORM)
                        .contains(scenario)) {
            throw new ParameterException(
                    spec.commandLine(), "--replicas is only supported by the scenarios leader, outage and storm");
        }
        if (replicaFaults < 0
                || (replicas == 0 && spec.commandLine().getParseResult().hasMatchedOption("--replica-faults"))) {
            throw new ParameterException(
                    spec.commandLine(), "--replica-faults needs --replicas, and must be 0 or more");
        }
    }

    private RobustnessReport run(FaultTestSettings plan) {
        return switch (scenario) {
            case LEADER -> runSchedule(plan.with(Mode.HTTP_WRITERS), FaultSchedule.leader(kills(), pauses, isolations));
            case OUTAGE -> runSchedule(plan, FaultSchedule.outage());
            case CHURN -> new LeaderChurnScenario(plan, duration()).run();
            case POWER -> new PowerLossScenario(plan, cuts).run();
            case PARTIAL_POWER -> new FaultScheduleRunner(plan, FaultSchedule.power(cuts)).run();
            case DAMAGE -> new FileCorruptionScenario(plan, faults).run();
            case SNAPSHOTS -> new SlowFollowerSnapshotScenario(plan, faults).run();
            case WATCH -> new WatchFailoverScenario(plan, duration()).run();
            case STORM -> runSchedule(plan, FaultSchedule.storm(plan, faults));
            case DEGRADED -> new DegradedScenario(plan, faults).run();
            case KILLS -> new LeaderFailoverScenario(plan, kills()).run();
            case LAPSE -> MassExpiryScenario.runBoth(plan, dying);
            case MEMBERS -> new MembershipScenario(plan, new MembershipScenario.Size(rate, leases, shortForm)).run();
            case OPERATOR -> new OperatorScenario(plan, mistakes, faults).run();
            case FEDERATION -> new FederationScenario(plan, kills()).run();
        };
    }

    private RobustnessReport runSchedule(FaultTestSettings plan, FaultSchedule.Factory ofVoters) {
        int added = replicas == 0 ? 0 : replicaFaults;
        return new FaultScheduleRunner(plan, FaultSchedule.withReplicaFaults(ofVoters, added, plan.seed())).run();
    }

    /** Returns the options that size the selected scenario, for the command that repeats the run. */
    private String scenarioOptions() {
        return switch (scenario) {
            case LEADER -> " --kills %d --pauses %d --isolations %d".formatted(kills(), pauses, isolations);
            case OUTAGE -> "";
            case POWER, PARTIAL_POWER -> " --cuts " + cuts;
            case STORM, DEGRADED, DAMAGE, SNAPSHOTS -> " --faults " + faults;
            case OPERATOR ->
                " --faults " + faults
                        + (mistakes.equals(List.of(OperatorMistake.values()))
                                ? ""
                                : mistakes.stream()
                                        .map(OperatorMistake::toString)
                                        .collect(Collectors.joining(",", " --mistakes ", "")));
            case CHURN, WATCH -> " --seconds " + seconds;
            case KILLS, FEDERATION -> " --kills " + kills();
            case LAPSE -> " --dying " + dying;
            case MEMBERS -> " --rate %d --leases %d%s".formatted(rate, leases, shortForm ? " --short" : "");
        };
    }

    private int kills() {
        if (kills != null) {
            return kills;
        }
        return switch (scenario) {
            case KILLS -> 100;
            case FEDERATION -> 2;
            default -> 30;
        };
    }

    private Duration duration() {
        if (seconds < 1) {
            throw new IllegalArgumentException("seconds: " + seconds + " (expected: >= 1)");
        }
        return Duration.ofSeconds(seconds);
    }
}
