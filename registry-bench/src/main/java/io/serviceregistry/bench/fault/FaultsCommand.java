package io.serviceregistry.bench.fault;

import io.serviceregistry.bench.cluster.DirectoryTree;
import io.serviceregistry.testkit.NodeJava;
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
            "Runs a cluster of processes under load, with leases of 3 to 5 s and readers and writers on every node,"
                    + " attacks its leader, and judges the history.",
            "Isolations need root, ip and iptables; without them they are skipped, and the verdict says so."
        },
        exitCodeListHeading = "Exit codes:%n",
        exitCodeList = {
            "0:clean",
            "1:a promise was broken, or the run could not be made; logs, data and history are kept",
            "2:wrong usage"
        })
public final class FaultsCommand implements Callable<Integer> {
    private static final String SECURED = "leader, outage, churn, power, partial-power, damage and storm";

    /** The scenarios that {@code --scenario} can select. */
    enum Name {
        LEADER((command, plan, progress) -> FaultRun.run(plan.withHttpWriters(), Scenario.leader(plan), progress)),
        OUTAGE((command, plan, progress) -> FaultRun.run(plan, Scenario.outage(), progress)),
        CHURN((command, plan, progress) -> ChurnRun.run(plan, command.lasts(), progress)),
        POWER((command, plan, progress) -> PowerRun.run(plan, command.cuts, progress)),
        PARTIAL_POWER((command, plan, progress) -> FaultRun.run(plan, Scenario.power(command.cuts), progress)),
        DAMAGE((command, plan, progress) -> DamageRun.run(plan, command.faults, progress)),
        WATCH((command, plan, progress) -> WatchRun.run(plan, command.lasts(), progress)),
        STORM((command, plan, progress) -> FaultRun.run(plan, Scenario.storm(plan, command.faults), progress)),
        KILLS((command, plan, progress) -> KillsRun.run(plan, progress)),
        LAPSE((command, plan, progress) -> LapseRun.run(plan, command.dying, progress)),
        MEMBERS((command, plan, progress) ->
                MembersRun.run(plan, new MembersRun.Size(command.rate, command.leases, command.shortForm), progress));

        private final Run run;

        Name(Run run) {
            this.run = run;
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    private interface Run {
        Report of(FaultsCommand command, FaultPlan plan, Consumer<String> progress);
    }

    @Option(names = "--seed", description = "Where all choices come from. Default: a new one, which is printed.")
    private @Nullable Long seed;

    @Option(
            names = "--scenario",
            defaultValue = "leader",
            description = {
                "leader: the faults below at random moments, aimed at the leader.",
                "outage: all nodes down for three times the longest TTL.",
                "churn: another leader every 3 s.",
                "power: power cuts of all nodes at once, which tear unsynced writes; needs root and loop devices.",
                "partial-power: such cuts of one node, and of the other nodes just after a vote.",
                "damage: random damage to a file of one node, while another node is down or partitioned.",
                "watch: a hundred watches over fifty busy services, nodes killed.",
                "storm: faults of many kinds, of processes, disks, clocks and the network, one after another and two at once.",
                "kills: the leader killed again and again; for how long is no write acknowledged?",
                "lapse: leases of many services that die at once, without and with the storm governor.",
                "members: nodes added, removed, replaced and restarted, leadership moved, a backup taken, and no request fails; the",
                "backup is then restored to one and to five nodes.",
                "Default: ${DEFAULT-VALUE}"
            })
    private Name scenario = Name.LEADER;

    @Option(names = "--kills", description = "Default: 30; of kills 100")
    private @Nullable Integer kills;

    @Option(names = "--pauses", defaultValue = "30", description = "Default: ${DEFAULT-VALUE}")
    private int pauses;

    @Option(names = "--isolations", defaultValue = "30", description = "Default: ${DEFAULT-VALUE}")
    private int isolations;

    @Option(
            names = "--cuts",
            defaultValue = "30",
            description = "Power cuts, of power and partial-power. Default: ${DEFAULT-VALUE}")
    private int cuts;

    @Option(names = "--faults", defaultValue = "60", description = "Of storm and damage. Default: ${DEFAULT-VALUE}")
    private int faults;

    @Option(
            names = "--seconds",
            defaultValue = "120",
            description = "For how long, of churn and watch. Default: ${DEFAULT-VALUE}")
    private int seconds;

    @Option(names = "--nodes", defaultValue = "3", description = "3 or 5. Default: ${DEFAULT-VALUE}")
    private int nodes;

    @Option(
            names = "--rate",
            defaultValue = "500",
            description = "Registrations a second, of members. Default: ${DEFAULT-VALUE}")
    private int rate;

    @Option(
            names = "--leases",
            defaultValue = "10000",
            description = "Leases kept alive all the while, of members. Default: ${DEFAULT-VALUE}")
    private int leases;

    @Option(
            names = "--dying",
            defaultValue = "100000",
            description = "Leases that die at once, of lapse. Default: ${DEFAULT-VALUE}")
    private int dying;

    @Option(
            names = "--pace",
            defaultValue = "1",
            description =
                    "How many times the usual rate writers and readers of keys go at, 1 to 20. Default: ${DEFAULT-VALUE}")
    private int pace;

    @Option(
            names = "--secure",
            description = "TLS and rights, while certificates are renewed, the root changes and tokens are revoked. Of "
                    + SECURED + '.')
    private boolean secure;

    @Option(names = "--short", description = "The short form of members: one rolling restart, 8 s of moved leadership.")
    private boolean shortForm;

    @Option(names = "--directory", description = "For configurations, logs and data. Default: a temporary one.")
    private @Nullable Path directory;

    @Option(names = "--keep", description = "Keep logs and data of a clean run too.")
    private boolean keep;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() throws IOException {
        if (secure
                && !EnumSet.of(
                                Name.LEADER,
                                Name.OUTAGE,
                                Name.CHURN,
                                Name.POWER,
                                Name.PARTIAL_POWER,
                                Name.DAMAGE,
                                Name.STORM)
                        .contains(scenario)) {
            throw new ParameterException(spec.commandLine(), "--secure goes with the scenarios " + SECURED + " alone");
        }
        PrintStream out = System.out;
        long theSeed = seed == null ? new Random().nextInt(1_000_000) : seed;
        Path theDirectory = directory == null ? Files.createTempDirectory("registry-faults-") : directory;
        NodeJava shipped = NodeJava.ofCheckout(Path.of(System.getProperty("registry-bench.checkout", ".")));
        // The {@code lapse} scenario never restarts a node and measures timing, so it uses the production JVM flags.
        NodeJava nodeJava = scenario == Name.LAPSE ? shipped : shipped.startedOften();
        FaultPlan plan = FaultPlan.of(theSeed, nodeJava, theDirectory)
                .withNodes(nodes)
                .withPace(pace)
                .withSecure(secure)
                .withFaults(kills(), pauses, isolations);
        String again = again(theSeed);
        out.println("seed " + theSeed);
        long beganNanos = System.nanoTime();
        Report report = scenario.run.of(
                this, plan, line -> out.printf("%7.1f s  %s%n", (System.nanoTime() - beganNanos) / 1e9, line));
        out.printf("%nafter %.0f s:%n%s", (System.nanoTime() - beganNanos) / 1e9, report.text());
        out.println("again: " + again);
        if (report.isClean() && !keep && directory == null) {
            DirectoryTree.delete(theDirectory);
        } else {
            out.println("kept: " + theDirectory);
        }
        return report.isClean() ? 0 : 1;
    }

    private int kills() {
        return kills != null ? kills : scenario == Name.KILLS ? 100 : 30;
    }

    private Duration lasts() {
        if (seconds < 1) {
            throw new IllegalArgumentException("seconds: " + seconds + " (expected: >= 1)");
        }
        return Duration.ofSeconds(seconds);
    }

    private String again(long theSeed) {
        String more = scenario == Name.LEADER
                ? " --kills %d --pauses %d --isolations %d".formatted(kills(), pauses, isolations)
                : " --scenario " + scenario;
        if (scenario == Name.POWER || scenario == Name.PARTIAL_POWER) {
            more += " --cuts " + cuts;
        }
        if (scenario == Name.STORM || scenario == Name.DAMAGE) {
            more += " --faults " + faults;
        }
        if (scenario == Name.CHURN || scenario == Name.WATCH) {
            more += " --seconds " + seconds;
        }
        if (scenario == Name.KILLS) {
            more += " --kills " + kills();
        }
        if (scenario == Name.LAPSE) {
            more += " --dying " + dying;
        }
        if (scenario == Name.MEMBERS) {
            more += " --rate %d --leases %d%s".formatted(rate, leases, shortForm ? " --short" : "");
        }
        return System.getProperty("registry-bench.program", "registry-bench") + " faults --seed " + theSeed + more
                + " --nodes " + nodes + (pace == 1 ? "" : " --pace " + pace) + (secure ? " --secure" : "");
    }
}
