package io.serviceregistry.bench.benchmark.fleet;

import io.serviceregistry.bench.benchmark.compare.BenchmarkedGrpcCluster;
import io.serviceregistry.bench.benchmark.compare.EtcdCluster;
import io.serviceregistry.bench.benchmark.compare.LaunchedRegistryCluster;
import io.serviceregistry.testkit.Unchecked;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that select and configure the servers of a fleet. */
final class FleetServerOptions {
    @Option(names = "--tls", description = "Use TLS.")
    boolean tls;

    @Option(names = "--auth", description = "Enforce access control in the registry. Implies --tls.")
    boolean auth;

    @Option(
            names = "--checkout",
            paramLabel = "DIR",
            description = "Built checkout whose nodes run (this one). The clients are always this version's.")
    @Nullable
    Path checkout;

    @Option(
            names = "--replicas",
            description =
                    "Read replicas that serve all clients. Only the grpc fleet runs, and only voters are stopped.")
    int replicas;

    @Option(names = "--etcd", description = "etcd executable (etcd on the PATH).")
    Path etcd = EtcdCluster.DEFAULT_PROGRAM;

    @Option(
            names = "--server-nice",
            description =
                    "Niceness of the servers relative to the generator, so that busy servers do not delay the clients.")
    int niceness = 10;

    Path launcher(Path ownCheckout) {
        return checkoutOr(ownCheckout).resolve("registry-node/bin/registry-node");
    }

    /** Configures three servers in a new directory, without starting them. */
    BenchmarkedGrpcCluster newCluster(FleetKind kind, Path directory, Path ownCheckout) {
        Unchecked.run(() -> Files.createDirectory(directory));
        return kind == FleetKind.ETCD
                ? new EtcdCluster(directory, command(etcd))
                : new LaunchedRegistryCluster(
                        directory, checkoutOr(ownCheckout), command(launcher(ownCheckout)), kind.settings());
    }

    /** Starts the voters and then the replicas, and waits until all are ready. */
    void start(BenchmarkedGrpcCluster cluster, int replicaCount) {
        for (int i = 0; i < replicaCount; i++) {
            ((LaunchedRegistryCluster) cluster).addReplica();
        }
        startVoters(cluster);
        cluster.startAndAwait(cluster.replicaIds());
    }

    private void startVoters(BenchmarkedGrpcCluster cluster) {
        if (auth && cluster instanceof LaunchedRegistryCluster registry) {
            registry.startAllSecure();
            return;
        }
        if (tls || auth) {
            cluster.enableTls();
        }
        cluster.startAll();
    }

    private Path checkoutOr(Path ownCheckout) {
        return checkout == null ? ownCheckout : checkout.toAbsolutePath();
    }

    private List<String> command(Path program) {
        return List.of(
                "nice",
                "-n",
                Integer.toString(niceness),
                program.toAbsolutePath().toString());
    }
}
