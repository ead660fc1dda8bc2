package io.serviceregistry.bench.soak;

import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.serviceregistry.bench.benchmark.watch.ChangeArrivals;
import io.serviceregistry.bench.benchmark.watch.SimulatedXdsClient;
import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.bench.load.GrpcChannels;
import io.serviceregistry.client.ClusterChoice;
import io.serviceregistry.client.InstanceWatch;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.ServiceQuery;
import io.serviceregistry.client.WatchQuery;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/** The clients of every API of one node. They do not fail over, so an API that hangs on this node shows as a stalled workload. */
final class ProtocolWorkloads {
    /** Lets the slowest reader visit all of its services during the warm-up, because each first visit adds to a cache. */
    private static final int MAX_READ_SERVICES = 100;

    private static final String CHANGING = BackgroundWorkloads.CHANGING_SERVICE;
    private static final String INSTANCE = RollingDeployments.INSTANCE_PREFIX;

    private static final String CONSUL_REGISTRATION = """
            {"ID": "%s", "Name": "consul-job", "Address": "127.0.0.1", "Port": 8080,
             "Check": {"TTL": "15s", "DeregisterCriticalServiceAfter": "1m"}}""";
    private static final String EUREKA_REGISTRATION = """
            {"instance": {"instanceId": "%s", "app": "EUREKA-JOB", "hostName": "127.0.0.1", "ipAddr": "127.0.0.1",
             "status": "UP", "port": {"$": 8080, "@enabled": "true"}, "dataCenterInfo": {"name": "MyOwn"}}}""";

    private final String node;
    private final int services;
    private final RegistryCluster cluster;
    private final InetSocketAddress dns;
    private final SecureNodeHttpClient http;
    private final Consumer<String> report;

    ProtocolWorkloads(SoakClusters clusters, String node, int services, Consumer<String> report) {
        this.report = report;
        this.node = node;
        this.services = Math.min(services, MAX_READ_SERVICES);
        this.cluster = clusters.local().cluster();
        this.dns = clusters.dnsAddress(node);
        this.http = new SecureNodeHttpClient(cluster.member(node).http(), cluster.credentials());
    }

    void start(PacedWorkloads workloads) {
        RegistryClient client = workloads.connect(cluster.credentials()
                .clientBuilder()
                .addresses(cluster.address(node))
                .learnMembers(false));
        workloads.start(
                node + " gRPC",
                2,
                number -> PacedWorkloads.expect(
                        !client.discover(ServiceQuery.of(service(number)))
                                .instances()
                                .isEmpty(),
                        "no instances"));
        InstanceWatch mirror =
                client.discovery(ClusterChoice.named(SoakClusters.REMOTE)).watch(WatchQuery.of(CHANGING));
        workloads.track(node + " mirror watch", () -> mirror.current().revision());
        workloads.start(node + " HTTP lookups", 10, this::lookUp);
        workloads.start(node + " HTTP watch", 15, number -> http.awaitChangeEvent("/v1/watch?services=" + CHANGING));
        workloads.start(node + " Consul", 10, this::useConsul);
        workloads.start(node + " Eureka", 10, this::useEureka);
        workloads.start(node + " DNS", 1, this::resolve);
        startXds(workloads);
        SecureNodeHttpClient scraper =
                new SecureNodeHttpClient(cluster.member(node).http(), cluster.operator());
        if (cluster.member(node).isReplica()) {
            workloads.start(
                    node + " metrics",
                    15,
                    number -> PacedWorkloads.expect(scraper.metric("registry_node_is_replica") == 1, "not a replica"));
            return;
        }
        workloads.start(
                node + " metrics and backups",
                15,
                number -> PacedWorkloads.expect(
                        // The age is infinite until the first backup.
                        scraper.metric("registry_backup_age_seconds") < 180 || number < 8, "no recent backup"));
    }

    private String service(int number) {
        return RollingDeployments.SERVICE_PREFIX + number % services;
    }

    private void lookUp(int number) throws IOException, InterruptedException {
        http.get("/v1/namespaces/default/services/" + service(number) + "/instances", INSTANCE);
        http.get(
                "/v1/clusters/" + SoakClusters.REMOTE + "/namespaces/default/services/" + service(0) + "/instances",
                INSTANCE);
        http.get("/discover/" + service(number), "127.0.0.1");
        http.get("/prometheus/sd?service=" + service(number), "127.0.0.1");
    }

    private void useConsul(int number) throws IOException, InterruptedException {
        String id = node + '-' + number;
        http.send("PUT", "/v1/agent/service/register", CONSUL_REGISTRATION.formatted(id));
        http.send("PUT", "/v1/agent/check/pass/service:" + id, "");
        http.send("PUT", "/v1/agent/service/deregister/" + id, "");
        http.send("PUT", "/v1/kv/consul/" + node, id);
        http.get("/v1/kv/consul/" + node + "?raw&consistent", id);
        http.get("/v1/health/service/" + service(number) + "?passing", INSTANCE);
        String path = "/v1/health/service/" + CHANGING;
        String index =
                http.get(path, CHANGING).headers().firstValue("X-Consul-Index").orElseThrow();
        http.get(path + "?index=" + index, CHANGING);
    }

    private void useEureka(int number) throws IOException, InterruptedException {
        String id = node + '-' + number;
        http.send("POST", "/eureka/apps/EUREKA-JOB", EUREKA_REGISTRATION.formatted(id));
        http.send("PUT", "/eureka/apps/EUREKA-JOB/" + id, "");
        http.send("DELETE", "/eureka/apps/EUREKA-JOB/" + id, "");
        http.get("/eureka/apps/" + service(number), INSTANCE);
        // As Eureka's client does: a delta every 30 s, and the whole registry only rarely.
        if (number % 60 == 0) {
            long startNanos = System.nanoTime();
            http.get("/eureka/apps", "apps__hashcode");
            report.accept(node + " sent the full Eureka list in "
                    + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos) + " ms");
        } else if (number % 3 == 0) {
            http.get("/eureka/apps/delta", "apps__hashcode");
        }
    }

    private void resolve(int number) throws IOException {
        try (DatagramSocket socket = new DatagramSocket(0, dns.getAddress())) {
            socket.setSoTimeout(2_000);
            socket.connect(dns);
            DnsLookup.resolve(socket, service(number));
        }
    }

    /** Keeps an xDS stream open until it fails, and opens a short-lived stream beside it in each step. */
    private void startXds(PacedWorkloads workloads) {
        ManagedChannel channel = GrpcChannels.builderFor(cluster.address(node), cluster.credentials())
                .build();
        workloads.onClose(channel::shutdownNow);
        AtomicReference<ChangeArrivals> stream = new AtomicReference<>();
        workloads.start(node + " xDS", 5, number -> {
            channel.resetConnectBackoff();
            ChangeArrivals previous = stream.getAndSet(null);
            ChangeArrivals arrivals = previous != null ? previous : subscribe(channel, CHANGING);
            // The action runs after the wait has been set up, and throws if the stream is already closed.
            arrivals.change(arrivals::awaitSynced);
            stream.set(arrivals);
            try (Context.CancellableContext shortLived = Context.current().withCancellation()) {
                shortLived.run(() -> subscribe(channel, service(number)));
            }
        });
    }

    private static ChangeArrivals subscribe(ManagedChannel channel, String service) {
        ChangeArrivals arrivals = new ChangeArrivals(1);
        SimulatedXdsClient.start(0, channel, service, arrivals);
        arrivals.awaitSynced();
        return arrivals;
    }
}
