package io.serviceregistry.node.outcome;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.serviceregistry.node.api.ApiOperations;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.protocol.common.ApiMethodInvoker;
import io.serviceregistry.node.protocol.consul.ConsulApiServer;
import io.serviceregistry.node.protocol.dns.DnsCatalogs;
import io.serviceregistry.node.protocol.dns.InMemoryDnsClient;
import io.serviceregistry.node.protocol.eureka.EurekaContext;
import io.serviceregistry.node.protocol.eureka.EurekaRoutes;
import io.serviceregistry.node.protocol.eureka.EurekaThreads;
import io.serviceregistry.node.protocol.prometheus.ScrapeTargetRoutes;
import io.serviceregistry.node.protocol.simple.SimpleApiRoutes;
import io.serviceregistry.node.protocol.xds.InMemoryXdsClient;
import io.serviceregistry.node.protocol.xds.XdsServer;
import io.serviceregistry.proto.v1.DiscoverRequest;
import io.serviceregistry.proto.v1.DiscoverResponse;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import io.serviceregistry.proto.v1.FederationServiceGrpc;
import io.serviceregistry.proto.v1.Instance;
import io.serviceregistry.proto.v1.InstanceFilter;
import io.serviceregistry.proto.v1.WatchEventKind;
import io.serviceregistry.proto.v1.WatchRequest;
import io.serviceregistry.proto.v1.WatchResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The callers of one service, in every protocol. They stay connected for a whole run, so that caches and streams are updated incrementally. */
final class SimCallers {
    /** The zone in which the callers run. */
    static final String ZONE = "a";

    private final InMemoryNode node;
    private final String service;
    private final SplittableRandom random;
    private final InMemoryHttp http;
    private final InMemoryDnsClient dns;
    private final XdsServer xds;
    private final Map<String, InMemoryXdsClient> envoys = new HashMap<>();
    private final Map<String, WatchedAddresses> watches = new HashMap<>();

    SimCallers(InMemoryNode node, String service, SplittableRandom random) {
        this.node = node;
        this.random = random;
        this.service = service;
        NodeConfig config = InMemoryNode.CONFIG;
        String cluster = InMemoryNode.CLUSTER_ID;
        ApiOperations api = node.context.operations();
        var consul = new ConsulApiServer(
                config.consul(), 1, node.context, name -> node.thread, (name, capacity) -> node.thread);
        consul.start();
        http = new InMemoryHttp(
                node,
                consul.routes(),
                new SimpleApiRoutes(api.registrations(), api.discovery(), null, new Random(1)),
                new EurekaRoutes(
                        new EurekaContext(cluster, "default", api, node.clock),
                        entry -> {},
                        Runnable::run,
                        new EurekaThreads(Runnable::run, Runnable::run, Runnable::run)),
                new ScrapeTargetRoutes(api.discovery(), Runnable::run));
        dns = new InMemoryDnsClient(
                config.dns(), new DnsCatalogs(api.discovery().catalog(), api.federation(), cluster), node.clock);
        xds = XdsServer.start(
                config.xds(), api, node.context.admission(), node.mirrors, cluster, 64 << 20, node.clock, node.thread);
    }

    /** Returns the addresses that the protocols offer in the local cluster. */
    Map<String, List<String>> lookUp() {
        return sample(Map.of(
                "gRPC", () -> addresses(offered(service)),
                "gRPC watch", () -> watch(DiscoveryServiceGrpc.getWatchMethod()),
                "simple", () -> List.copyOf(weights(service).keySet()),
                "Consul", () -> consul(http.get("/v1/health/*", "/v1/health/service/" + service + "?passing")),
                "Eureka", () -> eureka(),
                "DNS", () -> node.await(dns.resolve(service + ".service.consul")),
                "xDS", () -> envoy(service),
                "Prometheus",
                        () -> http.get("/prometheus/sd", "/prometheus/sd?service=" + service)
                                .findValuesAsText("__meta_registry_instance_id")));
    }

    Map<String, List<String>> lookUpNear() {
        return sample(Map.of(
                "gRPC",
                        () -> addresses(discover(
                                DiscoveryServiceGrpc.getDiscoverMethod(),
                                request(service).setPreferredZone(ZONE))),
                "xDS", () -> envoy(service + "~near")));
    }

    Map<String, List<String>> lookUpWithFailover() {
        return sample(Map.of(
                "gRPC", () -> lookUpWithFailover(1),
                "gRPC watch", () -> watch(FederationServiceGrpc.getWatchWithFailoverMethod()),
                "Consul",
                        () -> consul(http.get("/v1/query/*", "/v1/query/" + service + "/execute")
                                .path("Nodes")),
                "DNS", () -> node.await(dns.resolve(service + ".query.consul")),
                "xDS", () -> envoy(service + "~failover")));
    }

    List<String> lookUpWithFailover(int minHealthy) {
        return addresses(discover(
                FederationServiceGrpc.getDiscoverWithFailoverMethod(),
                request(service).setMinHealthy(minHealthy)));
    }

    /** Returns the result of a default gRPC lookup of any service. */
    List<Instance> offered(String name) {
        return discover(DiscoveryServiceGrpc.getDiscoverMethod(), request(name));
    }

    List<String> registered(String name, String selector) {
        return addresses(discover(
                DiscoveryServiceGrpc.getDiscoverMethod(),
                request(name).setSelector(selector).setFilter(InstanceFilter.INSTANCE_FILTER_ALL)));
    }

    /** Returns the weights by address with which a caller of the simple HTTP API balances its calls. */
    Map<String, Integer> weights(String name) {
        Map<String, Integer> weights = new TreeMap<>();
        http.get("/services/:service/instances", "/services/" + name + "/instances")
                .forEach(each -> weights.put(
                        each.get("host").asText(), each.get("weight").asInt()));
        return weights;
    }

    /** Returns the percentage of the calls that go to the matching addresses. */
    static double percent(Map<String, Integer> weights, Predicate<String> addresses) {
        long all = weights.values().stream().mapToLong(weight -> weight).sum();
        return all == 0
                ? 0
                : 100.0
                        * weights.keySet().stream()
                                .filter(addresses)
                                .mapToLong(weights::get)
                                .sum()
                        / all;
    }

    static List<String> addresses(List<Instance> instances) {
        return instances.stream()
                .map(each -> each.getSpec().getKey().getInstanceId())
                .toList();
    }

    /** Runs the gRPC lookup and a random quarter of the others. This is cheaper, and makes each cache catch up with several steps at once. */
    private Map<String, List<String>> sample(Map<String, Supplier<List<String>>> lookups) {
        Map<String, List<String>> results = new TreeMap<>();
        new TreeMap<>(lookups).forEach((protocol, lookup) -> {
            if (protocol.equals("gRPC") || random.nextInt(4) == 0) {
                results.put(protocol, lookup.get());
            }
        });
        return results;
    }

    private static DiscoverRequest.Builder request(String name) {
        return DiscoverRequest.newBuilder().setService(name).setWithoutLeaseState(true);
    }

    private List<Instance> discover(MethodDescriptor<?, ?> method, DiscoverRequest.Builder request) {
        return ((DiscoverResponse) node.call(method, request)).getInstancesList();
    }

    private static List<String> consul(JsonNode rows) {
        return rows.findValues("Service").stream()
                .map(each -> each.get("Address").asText())
                .toList();
    }

    private List<String> eureka() {
        return http.get("/eureka/apps/:app", "/eureka/apps/" + service).findParents("ipAddr").stream()
                .filter(each -> each.get("status").asText().equals("UP"))
                .map(each -> each.get("ipAddr").asText())
                .toList();
    }

    private List<String> envoy(String name) {
        InMemoryXdsClient client = envoys.computeIfAbsent(
                name,
                first -> new InMemoryXdsClient(xds, InMemoryNode.CALLER, node.reserve(), node.thread, name, ZONE));
        node.clock.advance(InMemoryNode.CONFIG.xds().pushInterval().multipliedBy(2));
        return client.calledHosts();
    }

    private List<String> watch(MethodDescriptor<?, ?> method) {
        WatchedAddresses watched = watches.computeIfAbsent(method.getFullMethodName(), first -> {
            WatchedAddresses reader = new WatchedAddresses();
            node.open(
                    method,
                    WatchRequest.newBuilder().addServices(service).setFilter(InstanceFilter.INSTANCE_FILTER_HEALTHY),
                    reader);
            return reader;
        });
        return List.copyOf(node.await(watched.state));
    }

    private static final class WatchedAddresses implements ApiMethodInvoker.ResponseReader {
        private final Set<String> known = new TreeSet<>();
        private CompletableFuture<Set<String>> state = CompletableFuture.completedFuture(known);

        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public void onNext(Message message) {
            WatchResponse response = (WatchResponse) message;
            if (response.hasResync()) {
                known.clear();
            }
            known.addAll(addresses(response.getSnapshot().getInstancesList()));
            for (var event : response.getChanges().getEventsList()) {
                if (event.getKind() == WatchEventKind.WATCH_EVENT_KIND_LEFT) {
                    known.remove(event.getKey().getInstanceId());
                } else {
                    known.add(event.getKey().getInstanceId());
                }
            }
        }

        @Override
        public void onFinish(Throwable cause) {
            state = CompletableFuture.failedFuture(new AssertionError("the watch was closed", cause));
        }
    }
}
