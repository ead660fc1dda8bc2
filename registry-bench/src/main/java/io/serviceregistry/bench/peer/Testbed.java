package io.serviceregistry.bench.peer;

import io.serviceregistry.testkit.NodeJava;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Creates the clusters of one benchmark, each in its own directory, and kills them when it is closed. Not thread-safe. */
final class Testbed implements AutoCloseable {
    /**
     * The executables of the compared systems.
     *
     * @param checkout the source checkout, which contains the configuration files of the nodes
     * @param launcher the command of a registry node, without {@code --config}
     */
    record Programs(Path checkout, List<String> launcher, Path etcd, Path consul) {}

    private final Path directory;
    private final Programs programs;
    private final Plan plan;
    private final Consumer<String> say;
    private final List<Servers> created = new ArrayList<>();
    private int directories;

    Testbed(Path directory, Programs programs, Plan plan, Consumer<String> say) {
        this.directory = directory;
        this.programs = programs;
        this.plan = plan;
        this.say = say;
    }

    Plan plan() {
        return plan;
    }

    void say(String line) {
        say.accept(line);
    }

    /** Returns a registry cluster that is not started yet, with additional YAML sections in its configuration. */
    RegistryContender newRegistry(String settings) {
        return own(new RegistryContender(newDirectory("registry"), programs.checkout(), programs.launcher(), settings));
    }

    /** Returns a pair of clusters that are not started yet. */
    Pair newPair() {
        return new Pair(newRegistry(""), own(new EtcdContender(newDirectory("etcd"), programs.etcd())), say);
    }

    /** Returns a pair of empty clusters that are ready. */
    Pair startPair() {
        Pair pair = newPair();
        pair.both().forEach(Contender::startAll);
        return pair;
    }

    /** Starts three Consul servers and returns immediately. */
    ConsulServers startConsul() {
        return own(ConsulServers.start(newDirectory("consul"), programs.consul()));
    }

    /** Returns the JVM settings for ZooKeeper and the echo servers. Registry nodes get theirs from the launcher. */
    NodeJava java() {
        return NodeJava.ofCheckout(programs.checkout()).withFlags(List.of("-Xmx1g", "-XX:+UseG1GC"));
    }

    Path newDirectory(String name) {
        try {
            return Files.createDirectories(directory.resolve(++directories + "-" + name));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private <T extends Servers> T own(T servers) {
        created.add(servers);
        return servers;
    }

    @Override
    public void close() {
        created.forEach(Servers::close);
    }
}
