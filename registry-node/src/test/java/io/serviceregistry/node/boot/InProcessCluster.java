package io.serviceregistry.node.boot;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.node.boot.threads.NodeThreads;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.cluster.PortType;
import io.serviceregistry.node.config.value.ConfigException;
import io.serviceregistry.node.datadir.BackupRestore;
import io.serviceregistry.node.datadir.RestoreOptions;
import io.serviceregistry.node.fault.StartException;
import io.serviceregistry.node.peer.OldClusterDetector;
import io.serviceregistry.node.protocol.http.HttpServer;
import io.serviceregistry.node.raft.RaftDependencies;
import io.serviceregistry.node.raft.RaftSettings;
import io.serviceregistry.node.raft.RatisNode;
import io.serviceregistry.node.testkit.ClosedPorts;
import io.serviceregistry.node.testkit.Concurrently;
import io.serviceregistry.node.testkit.NodeConfigs;
import io.serviceregistry.proto.v1.AddMemberRequest;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import io.serviceregistry.proto.v1.StatusRequest;
import io.serviceregistry.proto.v1.StatusResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** A cluster of real nodes in the test's JVM, so that a test can access their memory. */
final class InProcessCluster implements AutoCloseable {
    static final String CLUSTER_ID = "test";

    /** Settings for tests that are not about graceful shutdown: the default timeouts add seconds to each stop. */
    static final String QUICK_STOP = "stop: {drain: 100ms, leadership: 500ms}\n";

    /** Number of ports per node: gRPC, peer, Raft and HTTP. */
    private static final int PORTS = 4;

    private final Path directory;
    private final UnaryOperator<String> settings;
    private final Function<String, NodeTestHooks> parts;
    private final Optional<StableLeaderElections> stableLeader;
    private final String clusterId;
    private final List<String> ids = new ArrayList<>();
    private final Map<String, List<Integer>> replicaPorts = new ConcurrentHashMap<>();
    private final List<Integer> ports = new ArrayList<>();
    private final Map<String, Node> running = Collections.synchronizedMap(new TreeMap<>());
    private final List<Thread> starters = new ArrayList<>();
    private final Map<String, ManagedChannel> channels = new ConcurrentHashMap<>();
    private final ConcurrentLinkedQueue<String> faults = new ConcurrentLinkedQueue<>();

    /** Starts nodes n1, n2 and so on. {@code settings} contains additional YAML sections for their configuration. */
    InProcessCluster(int nodes, Path directory, String settings) throws Exception {
        this(nodes, directory, settings, id -> NodeTestHooks.STANDARD);
    }

    /** Starts a cluster. {@code settings} is called with the node id at each start of a node. */
    InProcessCluster(int nodes, Path directory, UnaryOperator<String> settings) throws Exception {
        this(nodes, directory, settings, id -> NodeTestHooks.STANDARD, CLUSTER_ID, Optional.empty());
    }

    /** Starts a cluster. {@code parts} is called with the node id at each start of a node. */
    InProcessCluster(int nodes, Path directory, String settings, Function<String, NodeTestHooks> parts)
            throws Exception {
        this(nodes, directory, id -> settings, parts, CLUSTER_ID, Optional.empty());
    }

    /** Starts a cluster with the given id. If a backup is given, first restores every node from it. */
    InProcessCluster(int nodes, Path directory, String settings, String clusterId, Optional<Path> backup)
            throws Exception {
        this(nodes, directory, id -> settings, id -> NodeTestHooks.STANDARD, clusterId, backup);
    }

    /** Allocates the ports and configuration of a single-node cluster with the given id, without starting it. */
    InProcessCluster(Path directory, String clusterId) {
        this(directory, clusterId, 1, "");
    }

    private InProcessCluster(Path directory, String clusterId, int nodes, String settings) {
        this.parts = id -> NodeTestHooks.STANDARD;
        this.stableLeader = Optional.empty();
        this.directory = directory;
        this.clusterId = clusterId;
        this.settings = id -> settings;
        ports.addAll(FreePorts.find(PORTS * nodes));
        for (int i = 1; i <= nodes; i++) {
            ids.add("n" + i);
        }
    }

    InProcessCluster(
            int nodes,
            Path directory,
            UnaryOperator<String> settings,
            Function<String, NodeTestHooks> parts,
            String clusterId,
            Optional<Path> backup)
            throws Exception {
        this(nodes, directory, settings, parts, clusterId, backup, Optional.empty());
    }

    private InProcessCluster(
            int nodes,
            Path directory,
            UnaryOperator<String> settings,
            Function<String, NodeTestHooks> parts,
            String clusterId,
            Optional<Path> backup,
            Optional<StableLeaderElections> stableLeader)
            throws Exception {
        this.stableLeader = stableLeader;
        this.parts = parts;
        this.directory = directory;
        this.clusterId = clusterId;
        this.settings = settings;
        ports.addAll(FreePorts.find(PORTS * nodes));
        for (int i = 1; i <= nodes; i++) {
            ids.add("n" + i);
        }
        if (backup.isPresent()) {
            for (String id : ids) {
                BackupRestore.run(
                        config(id), backup.get(), RestoreOptions.DEFAULT, OldClusterDetector::findEvidence, step -> {});
            }
        }
        startTogether();
        for (String id : ids) {
            channels.put(id, newChannel(id));
        }
    }

    /** Returns a cluster whose nodes the test starts one by one. */
    static InProcessCluster stopped(int nodes, Path directory, String settings) {
        return stopped(nodes, directory, settings, CLUSTER_ID);
    }

    static InProcessCluster stopped(int nodes, Path directory, String settings, String clusterId) {
        InProcessCluster cluster = new InProcessCluster(directory, clusterId, nodes, settings);
        cluster.ids.forEach(id -> cluster.channels.put(id, cluster.newChannel(id)));
        return cluster;
    }

    /** Starts three nodes with a stable leader, for a test that is not about elections: see {@link StableLeaderElections}. */
    static InProcessCluster stableLeader(Path directory, String settings) throws Exception {
        return stableLeader(directory, id -> settings);
    }

    /** Starts three nodes with a stable leader. {@code settings} is called with the node id at each start. */
    static InProcessCluster stableLeader(Path directory, UnaryOperator<String> settings) throws Exception {
        return stableLeader(directory, CLUSTER_ID, settings);
    }

    /** Starts three nodes with a stable leader and the given cluster id. */
    static InProcessCluster stableLeader(Path directory, String clusterId, UnaryOperator<String> settings)
            throws Exception {
        StableLeaderElections leadership = new StableLeaderElections();
        Function<String, NodeTestHooks> parts = id -> new NodeTestHooks() {
            @Override
            public RatisNode raft(RaftSettings raft, RaftDependencies surroundings) throws IOException {
                return leadership.member(raft, surroundings);
            }
        };
        return new InProcessCluster(
                3, directory, settings, parts, clusterId, Optional.empty(), Optional.of(leadership));
    }

    List<String> ids() {
        return List.copyOf(ids);
    }

    boolean isRunning(String id) {
        return running.containsKey(id);
    }

    List<String> others(String id) {
        return ids.stream().filter(other -> !other.equals(id)).toList();
    }

    /** Starts an additional node, whose configuration lists all nodes. It waits to be added to the cluster. */
    void startNewNode(String id) throws Exception {
        ports.addAll(FreePorts.find(PORTS));
        ids.add(id);
        channels.put(id, newChannel(id));
        startAsync(id);
    }

    /** Starts a read replica, which {@link #ids} does not list. */
    void startReplica(String id) throws StartException {
        replicaPorts.put(id, FreePorts.find(2));
        Optional.ofNullable(channels.put(id, newChannel(id))).ifPresent(ManagedChannel::shutdownNow);
        running.put(id, launch(id));
    }

    /** Starts a node on another thread, because the start may block until the node joins the cluster. */
    void startAsync(String id) {
        Thread starter = new Thread(() -> {
            try {
                Node node = launch(id);
                running.put(id, node);
            } catch (StartException e) {
                faults.add(e.exitCode() + ": " + e.getMessage());
            }
        });
        starters.add(starter);
        starter.start();
    }

    /** Assigns new ports to a stopped node. Nodes that start from now on are configured with them. */
    void reassignPorts(String id) {
        int first = PORTS * ids.indexOf(id);
        List<Integer> fresh = FreePorts.find(PORTS);
        for (int i = 0; i < PORTS; i++) {
            ports.set(first + i, fresh.get(i));
        }
        ManagedChannel former = channels.put(id, newChannel(id));
        if (former != null) {
            former.shutdownNow();
        }
    }

    /** Stops a node and deletes its data directory. */
    void wipe(String id) throws IOException {
        stop(id);
        try (Stream<Path> files = Files.walk(directory.resolve(id))) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    AddMemberRequest addMemberRequest(String id) {
        int first = PORTS * ids.indexOf(id);
        return AddMemberRequest.newBuilder()
                .setNodeId(id)
                .setGrpcAddress("127.0.0.1:" + ports.get(first))
                .setPeerAddress("127.0.0.1:" + ports.get(first + 1))
                .setRaftAddress("127.0.0.1:" + ports.get(first + 2))
                .setHttpAddress("127.0.0.1:" + ports.get(first + 3))
                .build();
    }

    AdminServiceGrpc.AdminServiceBlockingStub admin(String id) {
        return AdminServiceGrpc.newBlockingStub(channel(id)).withDeadlineAfter(20, TimeUnit.SECONDS);
    }

    /** Returns the gRPC port and the HTTP port. */
    private List<Integer> clientPorts(String id) {
        int first = PORTS * ids.indexOf(id);
        return first < 0 ? replicaPorts.get(id) : List.of(ports.get(first), ports.get(first + 3));
    }

    private ManagedChannel newChannel(String id) {
        return NettyChannelBuilder.forAddress("127.0.0.1", clientPorts(id).get(0))
                .usePlaintext()
                .build();
    }

    /** Starts all nodes concurrently, because the cluster bootstraps only when all its members can reach each other. */
    private void startTogether() throws Exception {
        ExecutorService starters = Executors.newFixedThreadPool(ids.size());
        try {
            List<Callable<Node>> starts =
                    ids.stream().map(id -> (Callable<Node>) () -> launch(id)).toList();
            List<Future<Node>> started = starters.invokeAll(starts);
            for (int i = 0; i < ids.size(); i++) {
                running.put(ids.get(i), started.get(i).get());
            }
        } finally {
            starters.shutdownNow();
        }
    }

    void start(String id) throws StartException {
        int first = PORTS * ids.indexOf(id);
        ports.subList(first, first + PORTS).forEach(ClosedPorts::awaitFree);
        running.put(id, launch(id));
    }

    private Node launch(String id) throws StartException {
        return Node.start(config(id), (kind, what, cause) -> faults.add(what), parts.apply(id));
    }

    NodeConfig config(String id) {
        try {
            return NodeConfigs.disposable(yaml(id));
        } catch (ConfigException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Stops a node. In a cluster with a stable leader, then waits until a remaining majority has a leader. */
    void stop(String id) {
        stopOnly(id);
        List<String> remaining = ids.stream().filter(running::containsKey).toList();
        if (2 * remaining.size() > ids.size()) {
            stableLeader.ifPresent(leadership -> leadership.awaitLeaderAmong(remaining));
        }
    }

    /** Stops all running nodes concurrently. */
    void stopAll() {
        replicaPorts.keySet().forEach(this::stopOnly);
        Concurrently.forEach(ids, this::stopOnly);
    }

    private void stopOnly(String id) {
        Node node = running.remove(id);
        if (node != null) {
            node.stop();
        }
    }

    /** Returns the messages of all fatal errors and failed asynchronous starts. */
    List<String> faults() {
        return List.copyOf(faults);
    }

    /** Returns a node's status. Throws {@link AssertionError} if the call fails, so that {@code untilAsserted} retries. */
    StatusResponse status(String id) {
        try {
            return AdminServiceGrpc.newBlockingStub(channel(id))
                    .withDeadlineAfter(5, TimeUnit.SECONDS)
                    .status(StatusRequest.getDefaultInstance());
        } catch (StatusRuntimeException e) {
            throw new AssertionError(id + " does not say how it is", e);
        }
    }

    DiscoveryServiceGrpc.DiscoveryServiceBlockingStub discovery(String id) {
        return DiscoveryServiceGrpc.newBlockingStub(channel(id)).withDeadlineAfter(10, TimeUnit.SECONDS);
    }

    RegistrationServiceGrpc.RegistrationServiceBlockingStub registration(String id) {
        return RegistrationServiceGrpc.newBlockingStub(channel(id)).withDeadlineAfter(10, TimeUnit.SECONDS);
    }

    ManagedChannel channel(String id) {
        ManagedChannel channel = channels.get(id);
        if (channel == null) {
            throw new IllegalArgumentException("id: " + id + " (expected: one of " + ids + ')');
        }
        return channel;
    }

    int port(String id, PortType port) {
        return config(id).self().addresses().find(port).orElseThrow().port();
    }

    /** Replaces the gRPC channel that is used to call a node. */
    void replaceChannel(String id, ManagedChannel channel) {
        Objects.requireNonNull(channels.put(id, channel)).shutdown();
    }

    /** Returns the base URL of a node's HTTP port. */
    String http(String id) {
        return "http://127.0.0.1:" + clientPorts(id).get(1);
    }

    /** Returns the routes of a node's first HTTP server. */
    List<String> routes(String id) throws ReflectiveOperationException {
        return ((List<?>) read(node(id), "servers"))
                .stream()
                        .filter(HttpServer.class::isInstance)
                        .map(HttpServer.class::cast)
                        .findFirst()
                        .orElseThrow()
                        .routes();
    }

    NodeThreads threads(String id) throws ReflectiveOperationException {
        return (NodeThreads) read(node(id), "threads");
    }

    /** Corrupts a node's in-memory state, as a bit flip would, by adding {@code by} to its next lease id. */
    void corruptState(String id, long by) throws ReflectiveOperationException {
        Object applier = read(read(read(read(node(id), "components"), "engine"), "state"), "applier");
        Object leases = read(read(read(applier, "state"), "leases"), "table");
        Field nextId = leases.getClass().getDeclaredField("nextId");
        nextId.setAccessible(true);
        nextId.setLong(leases, nextId.getLong(leases) + by);
    }

    /** Returns the first index of a node's Raft log, from the segment names {@code log_FIRST-LAST} and {@code log_inprogress_FIRST}. */
    long firstLogIndex(String id) {
        try (Stream<Path> files = Files.walk(directory.resolve(id))) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.startsWith("log_"))
                    .mapToLong(name -> Long.parseLong(name.replaceAll("^\\D+|-.*", "")))
                    .min()
                    .orElse(0);
        } catch (IOException | UncheckedIOException e) {
            return 0; // a file was deleted during the listing
        }
    }

    private Node node(String id) {
        Node node = running.get(id);
        if (node == null) {
            throw new IllegalArgumentException("id: " + id + " (expected: one of " + running.keySet() + ')');
        }
        return node;
    }

    private static Object read(Object of, String name) throws ReflectiveOperationException {
        Field field = of.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(of);
    }

    /** Stops the nodes that are still waiting to start. */
    void stopWaitingNodes() throws InterruptedException {
        for (Thread starter : starters) {
            starter.interrupt();
            starter.join();
        }
    }

    @Override
    public void close() throws Exception {
        stopWaitingNodes();
        channels.values().forEach(ManagedChannel::shutdownNow);
        stableLeader.ifPresent(StableLeaderElections::close);
        stopAll();
    }

    String yaml(String id) {
        StringBuilder yaml = new StringBuilder("cluster:\n  id: " + clusterId + "\n  members:\n");
        for (int i = 0; i < ids.size(); i++) {
            int first = PORTS * i;
            yaml.append("    - {id: %s, grpc: \"127.0.0.1:%d\", peer: \"127.0.0.1:%d\", raft: \"127.0.0.1:%d\","
                    .formatted(ids.get(i), ports.get(first), ports.get(first + 1), ports.get(first + 2)));
            yaml.append(" http: \"127.0.0.1:%d\"}\n".formatted(ports.get(first + 3)));
        }
        return yaml.append("node:\n  id: %s\n  data-dir: %s\n".formatted(id, directory.resolve(id)))
                .append(
                        ids.contains(id)
                                ? ""
                                : "  role: replica\n  grpc-address: 127.0.0.1:%d\n  http-address: 127.0.0.1:%d\n"
                                        .formatted(clientPorts(id).toArray()))
                .append(settings.apply(id))
                .toString();
    }
}
