package io.serviceregistry.bench.benchmark.compare;

import io.grpc.Channel;
import io.serviceregistry.bench.cluster.ClusterCertificates;
import io.serviceregistry.bench.cluster.GeneratedToken;
import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.bench.load.BenchmarkInstanceData;
import io.serviceregistry.bench.load.ClientCredentials;
import io.serviceregistry.bench.load.InstanceNameGenerator;
import io.serviceregistry.bench.load.LoadTarget;
import io.serviceregistry.bench.load.RegistryLoadTarget;
import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.DiscoverRequest;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import io.serviceregistry.proto.v1.NodeRole;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import io.serviceregistry.proto.v1.StatusRequest;
import io.serviceregistry.testkit.MemberAddresses;
import io.serviceregistry.testkit.SystemCommand;
import io.serviceregistry.testkit.Unchecked;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Three registry nodes, started by the launcher with the configuration files of {@code cluster-config/three-nodes}. Only the ports are
 * replaced, so that several clusters can run at the same time.
 */
public final class LaunchedRegistryCluster extends BenchmarkedGrpcCluster {
    private static final Pattern ADDRESS = Pattern.compile("(\\w+): \"127\\.0\\.0\\.1:(\\d+)\"");
    private static final String CLUSTER_ID = "local";
    private static final List<String> IDS = List.of("n1", "n2", "n3");

    private final List<String> launcher;
    private final Map<String, Integer> freePortByShippedPort = new HashMap<>();
    private final Map<String, Set<Integer>> portsByProtocol = new HashMap<>();
    private final Map<String, MemberAddresses> replicas = new LinkedHashMap<>();
    private final String writer = UUID.randomUUID().toString();
    private ClientCredentials credentials = ClientCredentials.NONE;

    /**
     * Writes the configuration files without starting the nodes.
     *
     * @param launcher the command of a node, without {@code --config}
     * @param settings YAML sections to append to each file; may be empty
     */
    public LaunchedRegistryCluster(Path directory, Path checkout, List<String> launcher, String settings) {
        super(directory);
        this.launcher = launcher;
        for (String id : IDS) {
            String shipped = Unchecked.get(
                    () -> Files.readString(checkout.resolve("cluster-config/three-nodes/" + id + ".yaml")));
            String yaml = ADDRESS.matcher(shipped).replaceAll(this::withFreePort) + settings;
            Unchecked.run(() -> Files.writeString(config(id), yaml));
        }
    }

    /**
     * Creates the class data sharing (CDS) archive of a launcher unless it is up to date, as installing a package does. Otherwise the first
     * timed starts would run without it.
     *
     * @return false if the launcher has no archive
     */
    public static boolean prepareClassArchive(Path launcher) {
        Path script = launcher.resolveSibling("class-archive");
        Path java = Path.of(System.getProperty("java.home"), "bin", "java");
        return Files.isExecutable(script)
                && !"off".equals(System.getenv("REGISTRY_CLASS_ARCHIVE"))
                && SystemCommand.run(List.of(script.toString(), java.toString()))
                        .endsWith(".jsa");
    }

    /** Configures a read replica with default settings, without starting it, and returns its id. */
    public String addReplica() {
        String id = "r" + (replicas.size() + 1);
        MemberAddresses replica = MemberAddresses.ofReplica(id, "127.0.0.1", FreePorts.find(2));
        List<MemberAddresses> voters = IDS.stream().map(this::voter).toList();
        Path data = directory().resolve("data").resolve(id).toAbsolutePath();
        Unchecked.run(() -> Files.writeString(config(id), replica.yaml(CLUSTER_ID, voters, data)));
        replicas.put(id, replica);
        return id;
    }

    public MemberAddresses voter(String id) {
        return MemberAddresses.of(
                id,
                "127.0.0.1",
                Stream.of("grpc", "peer", "raft")
                        .map(protocol -> ports(protocol).get(IDS.indexOf(id)))
                        .toList());
    }

    @Override
    public List<String> replicaIds() {
        return List.copyOf(replicas.keySet());
    }

    @Override
    public String address(String id) {
        MemberAddresses replica = replicas.get(id);
        return replica == null ? super.address(id) : replica.grpc();
    }

    @Override
    public void enableTls() {
        ClusterCertificates certificates = new ClusterCertificates(directory().resolve("tls"));
        for (String id : IDS) {
            certificates.add(CLUSTER_ID, id, "127.0.0.1");
            appendSettings(id, certificates.settings(id));
        }
        credentials = new ClientCredentials(Optional.of(certificates.clientTrustFile()), "");
    }

    /** Starts all nodes with mutual TLS between them, TLS for clients, and access control. Clients then use a token with a grant. */
    public void startAllSecure() {
        enableTls();
        GeneratedToken operator = new GeneratedToken("bench");
        Path operators = directory().resolve("operators").toAbsolutePath();
        Unchecked.run(() -> Files.writeString(operators, "bench " + operator.hash()));
        IDS.forEach(id -> appendSettings(id, "auth: {mode: closed, operators: \"" + operators + "\"}\n"));
        credentials = credentials.withToken(operator.text());
        startAll();
        GeneratedToken load = new GeneratedToken("load");
        RegistryCluster.authorize(addresses().get(0), credentials, load);
        credentials = credentials.withToken(load.text());
        IDS.forEach(this::awaitReady);
    }

    @Override
    public ClientCredentials credentials() {
        return credentials;
    }

    private String withFreePort(MatchResult address) {
        int port = freePortByShippedPort.computeIfAbsent(
                address.group(2), shipped -> FreePorts.find(1).get(0));
        portsByProtocol
                .computeIfAbsent(address.group(1), protocol -> new LinkedHashSet<>())
                .add(port);
        return address.group(1) + ": \"127.0.0.1:" + port + '"';
    }

    /** Removes YAML sections that were passed to the constructor, with effect from the next start. */
    void removeSettings(String yaml) {
        for (String id : IDS) {
            Unchecked.run(() ->
                    Files.writeString(config(id), Files.readString(config(id)).replace(yaml, "")));
        }
    }

    /** Adds YAML sections to the configuration of one node. */
    public void appendSettings(String id, String yaml) {
        Unchecked.run(() -> Files.writeString(config(id), yaml, StandardOpenOption.APPEND));
    }

    private Path config(String id) {
        return directory().resolve(id + ".yaml");
    }

    /** Returns the nodes' ports for an address key of the member list, such as {@code http}, in the order of {@link #ids}. */
    public List<Integer> ports(String protocol) {
        return List.copyOf(portsByProtocol.getOrDefault(protocol, Set.of()));
    }

    @Override
    public String name() {
        return "registry";
    }

    @Override
    public List<String> ids() {
        return IDS;
    }

    @Override
    public List<String> addresses() {
        return ports("grpc").stream().map(port -> "127.0.0.1:" + port).toList();
    }

    @Override
    List<String> command(String id) {
        return Stream.concat(launcher.stream(), Stream.of("--config", config(id).toString()))
                .toList();
    }

    @Override
    public LoadTarget target(long seed) {
        return new RegistryLoadTarget(addresses(), credentials, CONNECTIONS_PER_NODE, TTL, Duration.ZERO, seed);
    }

    @Override
    void read(Channel channel, Duration deadline) {
        var unused = DiscoveryServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(deadline)
                .discover(DiscoverRequest.newBuilder().setService("none").build());
    }

    @Override
    boolean isLeader(Channel channel, Duration deadline) {
        var admin = AdminServiceGrpc.newBlockingStub(channel).withDeadlineAfter(deadline);
        return admin.status(StatusRequest.getDefaultInstance()).getHeader().getRole() == NodeRole.NODE_ROLE_LEADER;
    }

    @Override
    void write(Channel channel, long number, Duration deadline) {
        InstanceNameGenerator.Name name = new InstanceNameGenerator.Name("outage", "i-" + number % 1000, number);
        var request = RegisterRequest.newBuilder().setInstance(BenchmarkInstanceData.of(name));
        request.getInstanceBuilder().getLeaseBuilder().setTtlMillis(TTL.toMillis());
        request.getRequestIdBuilder().setClientId(writer).setSequence(number).setLowestUnanswered(number);
        var unused = RegistrationServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(deadline)
                .register(request.build());
    }
}
