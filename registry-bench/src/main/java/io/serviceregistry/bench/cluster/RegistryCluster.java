package io.serviceregistry.bench.cluster;

import io.serviceregistry.bench.load.ClientCredentials;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.proto.v1.AccessServiceGrpc;
import io.serviceregistry.proto.v1.AddMemberRequest;
import io.serviceregistry.proto.v1.Rule;
import io.serviceregistry.proto.v1.StatusResponse;
import io.serviceregistry.proto.v1.Verb;
import io.serviceregistry.testkit.MemberAddresses;
import io.serviceregistry.testkit.NodeEnvironment;
import io.serviceregistry.testkit.NodeJvmCommand;
import io.serviceregistry.testkit.NodeProcesses;
import io.serviceregistry.testkit.Unchecked;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A cluster of node processes for benchmarks and robustness tests, with optional TLS and access control. Not thread-safe. */
public final class RegistryCluster extends NodeProcesses {
    public static final String ID = "bench";

    private final String clusterId;
    private final Path javaHome;
    private final GeneratedToken load = new GeneratedToken("load");
    private ClientCredentials operator = ClientCredentials.NONE;
    private @Nullable ClusterCertificates certificates;

    /** Configures a cluster on 127.0.0.1 without starting it. */
    public RegistryCluster(int nodes, Path directory, NodeJvmCommand java, String settings) {
        this(ID, nodes, directory, java, settings, NodeEnvironment.LOOPBACK);
    }

    /** Configures a cluster without starting it. {@code settings} are additional YAML sections for each node. */
    public RegistryCluster(
            String clusterId, int nodes, Path directory, NodeJvmCommand java, String settings, NodeEnvironment site) {
        super(clusterId, nodes, directory, java, site);
        this.clusterId = clusterId;
        this.javaHome = java.javaHome();
        withSettings(id -> settings);
    }

    public String id() {
        return clusterId;
    }

    /** Adds read replicas, of which half must be ready for leases to expire. Call it before {@link #withTls}. */
    public RegistryCluster withReplicas(int count) {
        for (int i = 0; i < count; i++) {
            addReplica();
        }
        if (count > 0) {
            withSettings(id -> "replicas:\n  min-ready: " + Math.max(1, count / 2) + '\n');
        }
        return this;
    }

    /** Returns the nodes that applications use: the read replicas, or the voters if there are none. */
    public List<String> clientFacingIds() {
        return replicaIds().isEmpty() ? ids() : replicaIds();
    }

    public RegistryCluster withTls(Duration connectionAge) {
        ClusterCertificates files = new ClusterCertificates(directory().resolve("tls"));
        ids().forEach(id -> files.add(clusterId, id, member(id).host()));
        replicaIds().forEach(id -> files.addReplica(clusterId, id, member(id).host()));
        withSettings(id -> files.settings(id, connectionAge));
        operator = new ClientCredentials(Optional.of(files.clientTrustFile()), operator.token());
        certificates = files;
        return this;
    }

    /** Enables access control. Call {@link #authorizeLoad} after starting the nodes. */
    public RegistryCluster withAccessControl() {
        GeneratedToken token = new GeneratedToken("bench");
        Path file = Unchecked.get(() -> Files.writeString(
                Files.createDirectories(directory()).resolve("operators"), "bench " + token.hash() + '\n'));
        withSettings(id -> "auth:\n  mode: closed\n  operators: \"%s\"\n".formatted(file.toAbsolutePath()));
        operator = operator.withToken(token.text());
        return this;
    }

    /** Enables HTTP on all configured nodes. */
    public RegistryCluster withHttp() {
        withHttp(ids().size());
        return this;
    }

    /** @param keys further settings of the section {@code kv}, each as "key: value" */
    public RegistryCluster withKeyValueStore(String... keys) {
        withSettings(id -> "kv:\n  enabled: true\n  " + String.join("\n  ", keys) + '\n');
        return this;
    }

    public RegistryCluster withDns(String node, int port) {
        withSettings(id -> id.equals(node) ? "dns:\n  enabled: true\n  port: " + port + '\n' : "");
        return this;
    }

    public int httpPort(String id) {
        int port = member(id).httpPort();
        if (port == 0) {
            throw new IllegalStateException(id + " does not serve HTTP");
        }
        return port;
    }

    /** Starts all nodes, waits until they are ready, and authorizes the load generator. */
    public void startAndAwaitReady() {
        start();
        ids().forEach(this::status);
        authorizeLoad();
    }

    public Jcmd jcmd(String id) {
        return new Jcmd(javaHome, process(id).pid());
    }

    /** Returns the CPU time that the current process of a node has used so far. */
    public long cpuMicros(String id) {
        return ProcessCpu.micros(process(id).pid());
    }

    /** Waits until a node is ready and returns its status. */
    public StatusResponse status(String id) {
        return ServerReadinessPoller.untilReady(address(id), operator);
    }

    public Optional<ClusterCertificates> certificates() {
        return Optional.ofNullable(certificates);
    }

    /** Returns credentials with all permissions. */
    public ClientCredentials operator() {
        return operator;
    }

    /** Returns the credentials of the load generator, which may register, discover, and use locks and keys. */
    public ClientCredentials credentials() {
        return operator.token().isEmpty() ? operator : operator.withToken(load.text());
    }

    /** Returns a client builder with the credentials of the load generator. */
    public RegistryClient.Builder client() {
        return client(ids());
    }

    /** Like {@link #client()}, with the addresses of the given nodes instead of the voters. */
    public RegistryClient.Builder client(List<String> nodes) {
        return credentials()
                .clientBuilder()
                .addresses(nodes.stream().map(this::address).toList());
    }

    public void authorizeLoad() {
        if (!operator.token().isEmpty()) {
            authorize(load);
        }
    }

    /** Permits a token to register, discover, and use locks and keys. Waits until the cluster's feature level supports that. */
    public void authorize(GeneratedToken token) {
        authorize(addresses().get(0), operator, token);
    }

    /** Like {@link #authorize(GeneratedToken)}, for any cluster. */
    public static void authorize(String address, ClientCredentials operator, GeneratedToken token) {
        ServerReadinessPoller.untilSuccess(address, operator, ServerReadinessPoller.INTERVAL, channel -> {
            var unused = AccessServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(ServerReadinessPoller.DEADLINE)
                    .setGrant(token.grant("*").toBuilder()
                            .addRules(Rule.newBuilder()
                                    .addAllVerbs(List.of(Verb.VERB_LOCK, Verb.VERB_KV_READ, Verb.VERB_KV_WRITE))
                                    .setService("*"))
                            .build());
        });
    }

    /** Returns the request that adds a configured node as a cluster member. */
    public AddMemberRequest asMember(String id) {
        MemberAddresses member = member(id);
        return AddMemberRequest.newBuilder()
                .setNodeId(id)
                .setGrpcAddress(member.grpc())
                .setPeerAddress(member.peer())
                .setRaftAddress(member.raft())
                .build();
    }

    /** Returns the gRPC, peer and Raft addresses of a node. */
    public List<InetSocketAddress> listenAddresses(String id) {
        MemberAddresses member = member(id);
        return Stream.of(member.grpcPort(), member.peerPort(), member.raftPort())
                .map(port -> new InetSocketAddress(member.host(), port))
                .toList();
    }

    /** Deletes the data directory of a stopped node. */
    public void wipe(String id) {
        DirectoryDeleter.delete(dataDirectory(id));
    }
}
