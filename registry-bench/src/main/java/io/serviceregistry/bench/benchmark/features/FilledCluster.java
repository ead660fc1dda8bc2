package io.serviceregistry.bench.benchmark.features;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import io.netty.channel.EventLoopGroup;
import io.serviceregistry.bench.benchmark.compare.BenchmarkedCluster;
import io.serviceregistry.bench.benchmark.compare.ConsulApiCluster;
import io.serviceregistry.bench.benchmark.compare.LaunchedRegistryCluster;
import io.serviceregistry.bench.cluster.GeneratedToken;
import io.serviceregistry.bench.load.GrpcChannels;
import io.serviceregistry.bench.load.HttpClientConnection;
import io.serviceregistry.bench.load.HttpClientConnection.Request;
import io.serviceregistry.bench.load.LoadDriver;
import io.serviceregistry.bench.load.SimulatedLoadClient;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.internal.admin.AdminCalls;
import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.proto.v1.AccessServiceGrpc;
import io.serviceregistry.testkit.NodeProcesses;
import io.serviceregistry.testkit.Polling;
import io.serviceregistry.testkit.Unchecked;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Three registry nodes or three Consul servers with the same fleet and keys, and connections to their leader. The registry also has data
 * that Consul cannot hold: namespaces, tokens, Eureka applications, and a service with an exclusive tag. Not thread-safe.
 */
final class FilledCluster implements AutoCloseable {
    static final int CONNECTIONS = 8;

    /** The number of instances in the fleet for each further namespace, token and Eureka application. */
    static final int PER_TEAM = 50;

    private static final int KEYS_PER_TRANSACTION = 50;
    private static final String SETTINGS = """

            consul: {enabled: true}
            eureka: {enabled: true}
            xds: {enabled: true}
            kv: {max-writes-per-second: 1000000, max-write-size-per-second: 1GB}
            auth: {operators: operators}
            """;

    private final Path directory;
    private final Path program;
    private final BenchmarkedCluster servers;
    private final int dnsPort;
    private final HostFleet fleet;
    private final List<HttpClientConnection> connections;
    private final Map<String, String> environment = new HashMap<>();
    private final Map<String, LibraryDriver> drivers = new HashMap<>();
    private final Deque<Runnable> cleanups = new ArrayDeque<>();
    private @Nullable RegistryClient client;
    private @Nullable GrpcChannels channels;

    private FilledCluster(
            Path directory, Path program, BenchmarkedCluster servers, int httpPort, int dnsPort, EventLoopGroup loops) {
        this.directory = directory;
        this.program = program;
        this.servers = servers;
        this.dnsPort = dnsPort;
        this.fleet = new HostFleet(loops, httpPort);
        this.connections = Stream.generate(() -> new HttpClientConnection(loops.next(), httpPort, false))
                .limit(CONNECTIONS)
                .toList();
    }

    static FilledCluster registry(Path directory, Path checkout, int size, EventLoopGroup loops) {
        GeneratedToken operator = new GeneratedToken("bench");
        Unchecked.run(() -> {
            Files.writeString(directory.resolve("operators"), "bench " + operator.hash());
            Files.writeString(directory.resolve("token"), operator.text());
        });
        List<String> launcher =
                List.of(checkout.resolve("registry-node/bin/registry-node").toString());
        LaunchedRegistryCluster nodes = new LaunchedRegistryCluster(directory, checkout, launcher, SETTINGS);
        List<Integer> dnsPorts = FreePorts.find(nodes.ids().size());
        for (int i = 0; i < dnsPorts.size(); i++) {
            nodes.appendSettings(nodes.ids().get(i), "dns: {enabled: true, port: " + dnsPorts.get(i) + "}\n");
        }
        nodes.startAll();
        int leader = nodes.ids().indexOf(nodes.leader());
        int httpPort = nodes.ports("http").get(leader);
        // A node serves gRPC before it opens its HTTP port.
        Polling.await("the HTTP port of the leader", () -> NodeProcesses.accepts("127.0.0.1", httpPort));
        String address = nodes.addresses().get(leader);
        Path registryctl = checkout.resolve("registry-cli/bin/registryctl");
        FilledCluster cluster = new FilledCluster(directory, registryctl, nodes, httpPort, dnsPorts.get(leader), loops);
        cluster.environment.putAll(Map.of(
                "REGISTRY_ADDRESSES",
                address,
                "REGISTRY_URLS",
                "http://127.0.0.1:" + httpPort,
                "REGISTRY_TOKEN_FILE",
                directory.resolve("token").toString(),
                "REGISTRYCTL_NO_BUILD",
                "1"));
        cluster.client = RegistryClient.builder()
                .addresses(address)
                .learnMembers(false)
                .token(operator::text)
                .callDeadline(Duration.ofSeconds(Caller.TIMEOUT_SECONDS))
                .build();
        cluster.channels = new GrpcChannels(List.of(address), 1);
        cluster.cleanups.add(cluster.client::close);
        cluster.cleanups.add(cluster.channels::close);
        cluster.fill(size);
        cluster.addTeams();
        return cluster;
    }

    static FilledCluster consul(Path directory, Path program, int size, EventLoopGroup loops) {
        ConsulApiCluster servers = ConsulApiCluster.start(directory, program);
        servers.awaitReady();
        int leader = IntStream.range(0, servers.httpPorts().size())
                .filter(i -> new HttpClientConnection(
                                loops.next(), servers.httpPorts().get(i), false)
                        .send(new Request("GET", "/v1/agent/self", ""))
                        .join()
                        .text()
                        .contains("\"leader\":\"true\""))
                .findFirst()
                .orElseThrow();
        int httpPort = servers.httpPorts().get(leader);
        FilledCluster cluster = new FilledCluster(
                directory, program, servers, httpPort, servers.dnsPorts().get(leader), loops);
        cluster.environment.put("CONSUL_HTTP_ADDR", "127.0.0.1:" + httpPort);
        cluster.fill(size);
        return cluster;
    }

    private void fill(int size) {
        fleet.growTo(size);
        for (int folder = 0; folder < keys() / KEYS_PER_TRANSACTION; folder++) {
            String write = "{\"KV\": {\"Verb\": \"set\", \"Key\": \"app/" + folder + "/key-%d\", \"Value\": \""
                    + Base64.getEncoder().encodeToString("setting=on;".repeat(8).getBytes(UTF_8)) + "\"}}";
            String writes = IntStream.range(0, KEYS_PER_TRANSACTION)
                    .mapToObj(write::formatted)
                    .collect(joining(",", "[", "]"));
            connections.get(0).send(new Request("PUT", "/v1/txn", writes)).join();
        }
    }

    private void addTeams() {
        forEachTeam(team -> client().async().register(permanent("team-" + team + "/api", "a")));
        forEachTeam(team -> AdminCalls.of(client())
                .callAsync(AccessServiceGrpc.getSetGrantMethod(), new GeneratedToken("team-" + team).grant("api")));
        for (int team = 0; team < teams(); team++) {
            String json = EurekaFeatures.registration("APP-" + team, "a").replace('\'', '"');
            connections
                    .get(0)
                    .send(new Request("POST", "/eureka/apps/APP-" + team, json))
                    .join();
        }
        for (String id : List.of("a", "b")) {
            client().register(permanent("db", id).withExclusiveTags(Set.of("primary")));
        }
    }

    private void forEachTeam(LongFunction<CompletableFuture<?>> write) {
        LoadDriver.preload(SimulatedLoadClient.copies(CONNECTIONS, call -> write.apply(call.number())), teams());
    }

    /** Returns an instance without a TTL. Nothing connects to its address. */
    static InstanceSpec permanent(String service, String id) {
        return InstanceSpec.of(service, id, "http://192.0.2.1:80").withLease(LeasePolicy.withoutTtl());
    }

    /** Returns the number of keys below {@code app/}, whose subfolders have 50 each. */
    int keys() {
        return fleet.size() / 2;
    }

    int teams() {
        return fleet.size() / PER_TEAM;
    }

    /** Prepares a process that knows only this cluster, whatever the user's environment names. */
    ProcessBuilder process(List<String> command) {
        ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile());
        builder.environment().keySet().removeIf(name -> name.startsWith("REGISTRY_") || name.startsWith("CONSUL_"));
        builder.environment().putAll(environment);
        return builder;
    }

    /** Returns the running driver of a library, and starts it on first use. */
    LibraryDriver driver(List<String> command) {
        return drivers.computeIfAbsent(String.join(" ", command), unused -> {
            LibraryDriver driver = new LibraryDriver(process(command), directory.resolve("drivers.log"));
            cleanups.add(driver::close);
            return driver;
        });
    }

    Path directory() {
        return directory;
    }

    Path program() {
        return program;
    }

    BenchmarkedCluster servers() {
        return servers;
    }

    int dnsPort() {
        return dnsPort;
    }

    HostFleet fleet() {
        return fleet;
    }

    List<HttpClientConnection> connections() {
        return connections;
    }

    RegistryClient client() {
        return Objects.requireNonNull(client, "Consul has no such client");
    }

    GrpcChannels channels() {
        return Objects.requireNonNull(channels, "Consul has no gRPC API");
    }

    @Override
    public void close() {
        cleanups.forEach(Runnable::run);
        servers.close();
    }
}
