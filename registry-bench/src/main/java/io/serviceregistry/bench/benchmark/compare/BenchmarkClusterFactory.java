package io.serviceregistry.bench.benchmark.compare;

import io.serviceregistry.testkit.NodeJvmCommand;
import io.serviceregistry.testkit.Unchecked;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Creates the clusters of one benchmark, each in its own directory, and kills them when it is closed. Not thread-safe. */
final class BenchmarkClusterFactory implements AutoCloseable {
    /**
     * The executables of the compared systems.
     *
     * @param checkout the source checkout, which contains the configuration files of the nodes
     * @param launcher the command of a registry node, without {@code --config}
     */
    record Programs(Path checkout, List<String> launcher, Path etcd, Path consul) {}

    private final Path directory;
    private final Programs programs;
    private final ComparisonSettings plan;
    private final Consumer<String> print;
    private final List<BenchmarkedCluster> created = new ArrayList<>();
    private int directories;

    BenchmarkClusterFactory(Path directory, Programs programs, ComparisonSettings plan, Consumer<String> print) {
        this.directory = directory;
        this.programs = programs;
        this.plan = plan;
        this.print = print;
    }

    ComparisonSettings plan() {
        return plan;
    }

    void print(String line) {
        print.accept(line);
    }

    /** Returns a registry cluster that is not started yet, with additional YAML sections in its configuration. */
    LaunchedRegistryCluster newRegistry(String settings) {
        return own(new LaunchedRegistryCluster(
                newDirectory("registry"), programs.checkout(), programs.launcher(), settings));
    }

    /** Returns an etcd cluster that is not started yet. */
    EtcdCluster newEtcd() {
        return own(new EtcdCluster(newDirectory("etcd"), programs.etcd()));
    }

    /** Returns a pair of clusters that are not started yet. */
    RegistryAndEtcdClusters newPair() {
        return new RegistryAndEtcdClusters(newRegistry(""), newEtcd(), print);
    }

    /** Returns a pair of empty clusters that are ready. */
    RegistryAndEtcdClusters startPair() {
        RegistryAndEtcdClusters pair = newPair();
        pair.both().forEach(BenchmarkedGrpcCluster::startAll);
        return pair;
    }

    boolean hasConsul() {
        return Files.isExecutable(programs.consul());
    }

    /** Starts three Consul servers and returns immediately. */
    ConsulApiCluster startConsul() {
        return own(ConsulApiCluster.start(newDirectory("consul"), programs.consul()));
    }

    /** Returns the JVM settings for the echo servers. Registry nodes get theirs from the launcher. */
    NodeJvmCommand java() {
        return NodeJvmCommand.ofCheckout(programs.checkout()).withFlags(List.of("-Xmx1g", "-XX:+UseG1GC"));
    }

    Path newDirectory(String name) {
        return Unchecked.get(() -> Files.createDirectories(directory.resolve(++directories + "-" + name)));
    }

    private <T extends BenchmarkedCluster> T own(T servers) {
        created.add(servers);
        return servers;
    }

    @Override
    public void close() {
        created.forEach(BenchmarkedCluster::close);
    }
}
