package io.serviceregistry.bench.benchmark.compare;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.serviceregistry.bench.cluster.Jcmd;
import io.serviceregistry.bench.cluster.ServerReadinessPoller;
import io.serviceregistry.bench.load.ClientCredentials;
import io.serviceregistry.bench.load.GrpcChannels;
import io.serviceregistry.testkit.DisposableCluster;
import io.serviceregistry.testkit.NodeProcesses;
import io.serviceregistry.testkit.Polling;
import io.serviceregistry.testkit.ServerProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;

/** A benchmarked cluster of three processes with a gRPC API (the registry or etcd), whose nodes can be killed and restarted. */
public abstract class BenchmarkedGrpcCluster implements BenchmarkedCluster {
    private final Path directory;
    private final Map<String, ServerProcess> processes = new ConcurrentSkipListMap<>();

    /** Creates a cluster that keeps its data and logs in an existing directory. */
    BenchmarkedGrpcCluster(Path directory) {
        this.directory = directory;
    }

    public abstract List<String> ids();

    /** Returns the client addresses of the nodes, in the order of {@link #ids}. */
    public abstract List<String> addresses();

    /** Returns the ids of the read replicas. {@link #ids}, {@link #processes} and {@link #startAll} cover only the voters. */
    public List<String> replicaIds() {
        return List.of();
    }

    /** Returns the client address of a voter or a replica. */
    public String address(String id) {
        return addresses().get(ids().indexOf(id));
    }

    /** Returns the addresses that serve clients: those of the replicas if there are any. */
    public final List<String> servingAddresses() {
        return replicaIds().isEmpty()
                ? addresses()
                : replicaIds().stream().map(this::address).toList();
    }

    abstract List<String> command(String id);

    /** Returns the credentials with which clients connect. */
    public ClientCredentials credentials() {
        return ClientCredentials.NONE;
    }

    /** Makes the nodes require TLS from clients. Must be called before they start. */
    public abstract void enableTls();

    /** Performs a linearizable read. Throws {@code StatusRuntimeException} on failure. */
    abstract void read(Channel channel, Duration deadline);

    /** Returns true if the node behind the channel reports that it is the leader. Throws {@code StatusRuntimeException} on failure. */
    abstract boolean isLeader(Channel channel, Duration deadline);

    /**
     * Writes an instance. Supports only a single writer, and is idempotent for the same number. Throws {@code StatusRuntimeException} on
     * failure.
     *
     * @param number the sequence number of the write, starting at 1
     */
    abstract void write(Channel channel, long number, Duration deadline);

    /** Starts a node that is not running, with its existing data, and returns immediately. */
    public final void start(String id) {
        processes.put(id, ServerProcess.start(id, command(id), DisposableCluster.environment(""), directory, log(id)));
    }

    /** Starts all nodes, and returns the seconds until all of them had served a linearizable read. */
    public final double startAll() {
        return startAndAwait(ids());
    }

    /** Starts the given nodes, and returns the seconds until all of them had served a linearizable read. */
    public final double startAndAwait(List<String> ids) {
        long startNanos = System.nanoTime();
        ids.forEach(this::start);
        ids.forEach(this::awaitReady);
        return (System.nanoTime() - startNanos) / 1e9;
    }

    /**
     * Blocks until a node serves a linearizable read. Polls with a plain socket first, because failing gRPC calls would
     * take CPU from the nodes whose startup is being timed.
     */
    public final void awaitReady(String id) {
        String address = address(id);
        int port = Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
        Polling.await(id + " to listen: see " + log(id), () -> {
            process(id).requireAlive();
            return NodeProcesses.accepts("127.0.0.1", port);
        });
        ServerReadinessPoller.untilSuccess(
                address, credentials(), Polling.INTERVAL, channel -> read(channel, ServerReadinessPoller.DEADLINE));
    }

    /** Returns the id of the leader, waiting until there is one. */
    public final String leader() {
        AtomicInteger polls = new AtomicInteger(-1);
        Polling.await("a leader of " + name(), () -> isLeader(polls.incrementAndGet() % ids().size()));
        return ids().get(polls.get() % ids().size());
    }

    private boolean isLeader(int node) {
        ManagedChannel channel =
                GrpcChannels.builderFor(addresses().get(node), credentials()).build();
        try {
            return isLeader(channel, ServerReadinessPoller.DEADLINE);
        } catch (StatusRuntimeException e) {
            return false; // The node does not respond.
        } finally {
            channel.shutdownNow();
        }
    }

    public final ServerProcess process(String id) {
        return Objects.requireNonNull(processes.get(id), id);
    }

    @Override
    public final List<ServerProcess> processes() {
        return ids().stream().filter(processes::containsKey).map(this::process).toList();
    }

    public final List<ServerProcess> replicaProcesses() {
        return replicaIds().stream().map(this::process).toList();
    }

    /** Returns the heap that a Java node uses after a full garbage collection, which pauses it. */
    public final long heapBytesInUse(String id) {
        return new Jcmd(Path.of(System.getProperty("java.home")), process(id).pid()).heapBytesInUse();
    }

    @Override
    public final void close() {
        ServerProcess.killAll(processes.values());
    }

    final Path directory() {
        return directory;
    }

    final Path log(String id) {
        return directory.resolve(id + ".log");
    }
}
