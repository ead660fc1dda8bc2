package io.serviceregistry.bench.load;

import io.serviceregistry.bench.load.LoadTarget.ReadMode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code registry-bench load}: runs one workload against an existing cluster. */
@Command(
        name = "load",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Runs a workload against an existing cluster and reports throughput and latency.",
            "",
            "The registered instances remain until their leases expire, so use a test cluster.",
            "By default the load is closed-loop: each caller sends its next request when it has a"
                    + " response. With --rate it is open-loop: calls are scheduled at that rate, and latency is"
                    + " measured from the scheduled time."
        })
public final class LoadCommand implements Callable<Integer> {
    private static final Pattern LOOPBACK = Pattern.compile("(?i)(localhost|127(\\.\\d+){3}|\\[::1]):\\d+");

    @Option(
            names = "--address",
            required = true,
            split = ",",
            paramLabel = "HOST:PORT",
            description = "Client address of a node. Give several to spread the load.")
    private List<String> addresses = List.of();

    @Option(
            names = "--ca",
            paramLabel = "FILE",
            description = "Use TLS and trust the CA certificates in this PEM file.")
    private @Nullable Path ca;

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            description = "File with a token that may register and discover default/load-*. Requires --ca, except"
                    + " on loopback.")
    private @Nullable Path tokenFile;

    @Option(names = "--workload", required = true, description = "One of: ${COMPLETION-CANDIDATES}.")
    private Workload workload = Workload.REGISTER;

    @Option(
            names = "--callers",
            defaultValue = "64",
            description = "Maximum number of calls in flight (${DEFAULT-VALUE}).")
    private int callers;

    @Option(names = "--rate", defaultValue = "0", description = "Calls per second, or 0 for a closed loop.")
    private double rate;

    @Option(
            names = "--warm-up",
            defaultValue = "5",
            paramLabel = "SECONDS",
            description = "Duration of the warm-up (${DEFAULT-VALUE}).")
    private double warmUp;

    @Option(
            names = "--seconds",
            defaultValue = "10",
            paramLabel = "SECONDS",
            description = "Duration of the measurement (${DEFAULT-VALUE}).")
    private double seconds;

    @Option(
            names = "--leases-per-message",
            defaultValue = "1",
            description = "Leases per renewal message (${DEFAULT-VALUE}).")
    private int leasesPerMessage;

    @Option(
            names = "--streams",
            defaultValue = "256",
            description = "Renewal streams shared by the callers (${DEFAULT-VALUE}).")
    private int streams;

    @Option(
            names = "--consistency",
            defaultValue = "LINEARIZABLE",
            description = "Read consistency, one of: ${COMPLETION-CANDIDATES} (${DEFAULT-VALUE}).")
    private ReadMode consistency = ReadMode.LINEARIZABLE;

    @Option(
            names = "--services",
            defaultValue = "100",
            description = "Number of services to look up, each with ten instances (${DEFAULT-VALUE}).")
    private int services;

    @Option(
            names = "--ttl",
            defaultValue = "600",
            paramLabel = "SECONDS",
            description = "TTL of the leases (${DEFAULT-VALUE}).")
    private int ttlSeconds;

    @Option(
            names = "--connections-per-node",
            defaultValue = "2",
            description =
                    "Connections to each node (${DEFAULT-VALUE}). Each allows 1,000 concurrent calls and streams.")
    private int connections;

    @Option(names = "--seed", defaultValue = "1", description = "Random seed (${DEFAULT-VALUE}).")
    private long seed;

    @Option(names = "--json", description = "Print JSON instead of a table.")
    private boolean json;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() {
        Workload.Size size = new Workload.Size(callers, streams, leasesPerMessage, services, consistency, seed);
        LoadPhases phases = LoadPhases.ofSeconds(warmUp, seconds);
        InstanceNames names = new InstanceNames("load-" + Long.toString(System.currentTimeMillis(), 36));
        try (LoadTarget target = new RegistryLoadTarget(
                addresses, credentials(), connections, Duration.ofSeconds(ttlSeconds), Duration.ZERO, seed)) {
            long[] leases = InstancePreloader.register(target, names, workload.initialInstances(size));
            List<LoadCaller> all = workload.callers(target, size, names, leases);
            LoadResult result = rate > 0 ? OpenLoopDriver.run(all, rate, phases) : ClosedLoopDriver.run(all, phases);
            LoadReport report = new LoadReport(workload.name().toLowerCase(Locale.ROOT), result);
            spec.commandLine().getOut().print(json ? report.json() : report.text());
            spec.commandLine().getOut().flush();
        }
        return 0;
    }

    private ClientCredentials credentials() {
        if (ca != null && !Files.isRegularFile(ca)) {
            throw new ParameterException(spec.commandLine(), "--ca: " + ca + " is not a file");
        }
        if (tokenFile != null && ca == null && !addresses.stream().allMatch(LOOPBACK.asMatchPredicate())) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--token-file needs --ca: tokens are sent in plaintext only to loopback addresses");
        }
        try {
            return new ClientCredentials(
                    Optional.ofNullable(ca), tokenFile == null ? "" : ClientCredentials.readToken(tokenFile));
        } catch (IOException e) {
            throw new ParameterException(spec.commandLine(), "--token-file: cannot read " + e.getMessage(), e);
        }
    }
}
