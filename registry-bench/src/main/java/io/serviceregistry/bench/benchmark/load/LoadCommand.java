package io.serviceregistry.bench.benchmark.load;

import io.serviceregistry.bench.benchmark.BenchmarkCommand;
import io.serviceregistry.bench.benchmark.LoadDurationOptions;
import io.serviceregistry.bench.benchmark.WorkloadOptions;
import io.serviceregistry.bench.load.ClientCredentials;
import io.serviceregistry.bench.load.InstanceNameGenerator;
import io.serviceregistry.bench.load.LoadDriver;
import io.serviceregistry.bench.load.LoadPhases;
import io.serviceregistry.bench.load.LoadResult;
import io.serviceregistry.bench.load.RegistryLoadTarget;
import io.serviceregistry.bench.load.Workload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** {@code registry-bench load}: runs one workload against an existing cluster. */
@Command(
        name = "load",
        description = {
            "Runs a workload against an existing cluster and reports throughput and latency.",
            "",
            "The instances are in the namespace " + LoadCommand.NAMESPACE + ", and are deregistered at the end.",
            "By default the load is closed-loop: each caller sends its next request when it has a"
                    + " response. With --rate it is open-loop: calls are scheduled at that rate, and latency is"
                    + " measured from the scheduled time."
        })
public final class LoadCommand extends BenchmarkCommand {
    static final String NAMESPACE = "registry-bench";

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
            description = "File with a token that may register and discover " + NAMESPACE
                    + "/*. Requires --ca, except on loopback.")
    private @Nullable Path tokenFile;

    @Option(names = "--workload", required = true, description = "One of: ${COMPLETION-CANDIDATES}.")
    private Workload workload = Workload.REGISTER;

    @Mixin
    private WorkloadOptions load = new WorkloadOptions(64);

    @Mixin
    private LoadDurationOptions phaseOptions = new LoadDurationOptions(5, 10);

    @Option(names = "--rate", description = "Calls per second, or 0 for a closed loop.")
    private double rate = 0;

    @Option(names = "--streams", description = "Renewal streams shared by the callers.")
    private int streams = 256;

    @Option(names = "--services", description = "Number of services to look up, each with ten instances.")
    private int services = 100;

    @Option(names = "--ttl", paramLabel = "SECONDS", description = "TTL of the leases.")
    private int ttlSeconds = 600;

    @Option(
            names = "--connections-per-node",
            description = "Connections to each node. Each allows 1,000 concurrent calls and streams.")
    private int connections = 2;

    @Option(names = "--json", description = "Print JSON instead of a table.")
    private boolean json;

    @Override
    public Integer call() {
        Workload.Size size = load.size(streams, services);
        LoadPhases phases = phaseOptions.get();
        var names = new InstanceNameGenerator("load-" + Long.toString(System.currentTimeMillis(), 36));
        try (var target = new RegistryLoadTarget(
                addresses,
                credentials(),
                NAMESPACE,
                connections,
                Duration.ofSeconds(ttlSeconds),
                Duration.ZERO,
                size.seed())) {
            Runtime.getRuntime().addShutdownHook(new Thread(() -> deregister(target, names), "deregister-load"));
            boolean removed;
            try {
                LoadResult result = LoadDriver.run(workload.prepare(target, size, names), rate, phases);
                LoadReport report = new LoadReport(workload.name().toLowerCase(Locale.ROOT), result);
                print(json ? report.json() : report.text());
            } finally {
                removed = deregister(target, names);
            }
            return removed ? 0 : 1;
        }
    }

    private boolean deregister(RegistryLoadTarget target, InstanceNameGenerator names) {
        int remaining = target.deregisterAll(names);
        if (remaining > 0) {
            spec.commandLine()
                    .getErr()
                    .println("Failed to deregister up to " + remaining + " instances in the namespace " + NAMESPACE
                            + ". They remain until their leases expire.");
        }
        return remaining == 0;
    }

    private ClientCredentials credentials() {
        require(ca == null || Files.isRegularFile(ca), "--ca: " + ca + " is not a file");
        require(
                tokenFile == null || ca != null || addresses.stream().allMatch(LOOPBACK.asMatchPredicate()),
                "--token-file needs --ca: tokens are sent in plaintext only to loopback addresses");
        try {
            return new ClientCredentials(
                    Optional.ofNullable(ca), tokenFile == null ? "" : ClientCredentials.readToken(tokenFile));
        } catch (IOException e) {
            throw new ParameterException(spec.commandLine(), "--token-file: cannot read " + e.getMessage(), e);
        }
    }
}
