package io.serviceregistry.testkit;

import io.serviceregistry.internal.port.FreePorts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * A cluster of node processes, named n1, n2 and so on, on free ports of this machine. Node {@code n1} has the files
 * {@code n1.yaml} and {@code n1.log} and the data directory {@code n1} in the cluster's directory.
 *
 * <p>Call the {@code with} methods before starting nodes. Only one thread at a time may add, start or stop nodes.
 */
public class NodeProcesses implements AutoCloseable {

    private final Path directory;
    private final NodeJvmCommand java;
    private final NodeEnvironment environment;
    private final List<MemberAddresses> members = new ArrayList<>();
    private final Map<String, MemberAddresses> replicas = new LinkedHashMap<>();
    private final List<UnaryOperator<String>> settings = new ArrayList<>();
    private final Map<String, ServerProcess> processes = new ConcurrentSkipListMap<>();
    private String clusterId;
    private Function<String, List<MemberAddresses>> memberList = id -> members;

    /** Allocates the ids and ports of a cluster without starting it. */
    protected NodeProcesses(
            String clusterId, int nodes, Path directory, NodeJvmCommand java, NodeEnvironment environment) {
        this.clusterId = clusterId;
        this.directory = directory;
        this.java = java;
        this.environment = environment;
        for (int i = 0; i < nodes; i++) {
            addMember();
        }
    }

    /** Returns a cluster for a test, with its ids and ports allocated but no node started. */
    public static NodeProcesses planned(int nodes, Path directory, NodeEnvironment environment) {
        return new NodeProcesses("test", nodes, directory.toAbsolutePath(), NodeJvmCommand.forTests(), environment);
    }

    /** Returns a planned cluster for the only test of a build, whose few starts take less time than creating the class archive. */
    public static NodeProcesses plannedWithoutClassArchive(int nodes, Path directory) {
        return new NodeProcesses(
                "test",
                nodes,
                directory.toAbsolutePath(),
                NodeJvmCommand.ofEnclosingCheckout(),
                NodeEnvironment.LOOPBACK);
    }

    /** Starts a cluster for a test on 127.0.0.1 and waits until it listens. */
    public static NodeProcesses started(int nodes, Path directory) {
        return started(nodes, directory, "");
    }

    /** Like {@link #started(int, Path)}, with additional YAML sections in each node's configuration. */
    public static NodeProcesses started(int nodes, Path directory, String settings) {
        return planned(nodes, directory, NodeEnvironment.LOOPBACK)
                .withSettings(id -> settings)
                .startAndAwait();
    }

    /** Adds a member to the configuration of nodes that start from now on, and returns its id. Does not start it. */
    public final String addMember() {
        String id = "n" + (members.size() + 1);
        members.add(MemberAddresses.of(id, environment.host(id), FreePorts.find(3)));
        return id;
    }

    /** Allocates a read replica with HTTP, and returns its name: r1, r2 and so on. Methods that take no id cover only the voters. */
    public final String addReplica() {
        String id = "r" + (replicas.size() + 1);
        replicas.put(id, MemberAddresses.ofReplica(id, environment.host(id), FreePorts.find(2)));
        return id;
    }

    public final List<String> replicaIds() {
        return List.copyOf(replicas.keySet());
    }

    /** Returns the voters, followed by the read replicas. */
    public final List<String> allIds() {
        return Stream.concat(ids().stream(), replicaIds().stream()).toList();
    }

    /** Adds YAML sections to the configuration. The function is called with the node id at each start of a node. */
    public final NodeProcesses withSettings(UnaryOperator<String> sections) {
        settings.add(sections);
        return this;
    }

    /**
     * Gives each node its own {@code cluster.members}. The function is called with the node id at each start. The node runs under the id
     * of the entry that has its gRPC address.
     */
    public final NodeProcesses withMemberList(Function<String, List<MemberAddresses>> list) {
        memberList = list;
        return this;
    }

    /** Enables HTTP on the first {@code nodes} nodes. */
    public final NodeProcesses withHttp(int nodes) {
        members.subList(0, nodes)
                .replaceAll(member -> member.withHttpPort(FreePorts.find(1).get(0)));
        return this;
    }

    /** Makes the nodes advertise another host to clients, with the same ports. The caller must run a proxy there. */
    public final NodeProcesses withClientHost(String host) {
        members.replaceAll(member -> member.withClientHost(host));
        return this;
    }

    public final List<String> ids() {
        return members.stream().map(MemberAddresses::id).toList();
    }

    public final MemberAddresses member(String id) {
        MemberAddresses replica = replicas.get(id);
        return replica != null ? replica : members.get(ids().indexOf(id));
    }

    /** Returns the gRPC addresses on which the nodes listen, in the order of {@link #ids}. */
    public final List<String> addresses() {
        return members.stream().map(MemberAddresses::grpc).toList();
    }

    public final String address(String id) {
        return member(id).grpc();
    }

    /** Returns the HTTP addresses of the nodes that serve HTTP. */
    public final List<String> httpAddresses() {
        return members.stream()
                .filter(member -> member.httpPort() != 0)
                .map(MemberAddresses::http)
                .toList();
    }

    /** Changes the cluster id in the configuration files that are written from now on. */
    public final void setClusterId(String newId) {
        clusterId = newId;
    }

    /** Writes the configuration file of a node, as every start does, and returns its path. */
    public final Path writeConfig(String id) {
        List<MemberAddresses> listed = memberList.apply(id);
        MemberAddresses self = Stream.concat(listed.stream(), replicas.values().stream())
                .filter(entry -> entry.grpc().equals(address(id)))
                .findFirst()
                .orElseThrow();
        StringBuilder yaml = new StringBuilder(self.yaml(clusterId, listed, dataDirectory(id)));
        settings.forEach(sections -> yaml.append(sections.apply(id)).append('\n'));
        return Unchecked.get(
                () -> Files.writeString(Files.createDirectories(directory).resolve(id + ".yaml"), yaml));
    }

    /** Starts all nodes and returns immediately. */
    public final void start() {
        ids().forEach(this::start);
    }

    /** Starts a node that is not running and returns immediately. */
    public final void start(String id) {
        run(id, java);
    }

    /**
     * Starts all nodes and waits until they accept client connections, which they do once the cluster is bootstrapped.
     * Kills all nodes and throws if one exits or does not listen in time.
     */
    public final NodeProcesses startAndAwait() {
        try {
            start();
            for (MemberAddresses member : members) {
                Polling.until(() -> {
                    ids().forEach(this::requireRunning);
                    return isListening(member);
                });
                if (!isListening(member)) {
                    throw new IllegalStateException(member.id() + " is not listening: " + log(member.id()));
                }
            }
            return this;
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    /** Creates the data directory of a node that was never started from a backup. Returns the exit code. */
    public final int restore(String id, Path backup) {
        return run(id, java, "--restore", backup.toString(), "--lock-wait", "0s")
                .awaitExit();
    }

    /** Replaces the data of a stopped node with a backup of its own cluster, without a wait for locks. Returns the exit code. */
    public final int recover(String id, Path backup) {
        return run(id, java, "--recover", backup.toString(), "--lock-wait", "0s")
                .awaitExit();
    }

    /** Exports the Raft log of a stopped node to a file. Returns the exit code. */
    public final int exportLog(String id, Path file) {
        return startTool(id, "--export-log", file.toString()).awaitExit();
    }

    /** Starts an offline command, such as {@code --salvage FILE}, with the configuration of a stopped node. Returns immediately. */
    public final ServerProcess startTool(String id, String... arguments) {
        return run(id, java.withDefaultMain(), arguments);
    }

    /** Returns the most recently started process of a node. */
    public final ServerProcess process(String id) {
        ServerProcess process = processes.get(id);
        if (process == null) {
            throw new IllegalArgumentException("id: " + id + " (expected: one of " + processes.keySet() + ')');
        }
        return process;
    }

    public final List<ServerProcess> processes() {
        return ids().stream().map(this::process).toList();
    }

    /** Sends SIGKILL to a node and waits for it to exit. */
    public final void kill(String id) {
        process(id).kill();
    }

    public final boolean isRunning(String id) {
        return process(id).isAlive();
    }

    /** Waits for a node to exit by itself and returns its exit code. Throws if the timeout elapses first. */
    public final int awaitExit(String id, Duration timeout) {
        return process(id).awaitExit(timeout);
    }

    /** Returns the directory with the configuration files, logs and data directories of all nodes. */
    public final Path directory() {
        return directory;
    }

    public final Path dataDirectory(String id) {
        return directory.resolve(id);
    }

    public final Path logFile(String id) {
        return directory.resolve(id + ".log");
    }

    /** Returns the output of all processes of a node so far. */
    public final String log(String id) {
        return Unchecked.get(() -> Files.readString(logFile(id)));
    }

    /** Kills all running nodes. */
    @Override
    public final void close() {
        ServerProcess.killAll(
                processes.values().stream().filter(ServerProcess::isAlive).toList());
    }

    private ServerProcess run(String id, NodeJvmCommand program, String... arguments) {
        Path config = writeConfig(id);
        List<String> command = new ArrayList<>(program.command("--config", config.toString()));
        command.addAll(List.of(arguments));
        Map<String, String> variables = DisposableCluster.environment(Unchecked.get(() -> Files.readString(config)));
        processes.put(id, ServerProcess.start(id, environment.command(id, command), variables, directory, logFile(id)));
        return process(id);
    }

    private void requireRunning(String id) {
        process(id).exitCode().ifPresent(code -> {
            throw new IllegalStateException(id + " exited with code " + code + ": " + log(id));
        });
    }

    private static boolean isListening(MemberAddresses member) {
        return accepts(member.host(), member.grpcPort())
                && (member.httpPort() == 0 || accepts(member.host(), member.httpPort()));
    }

    /** Returns true if a TCP port accepts connections. */
    public static boolean accepts(String host, int port) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(host, port));
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
