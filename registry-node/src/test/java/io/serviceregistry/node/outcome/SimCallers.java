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
import io.serviceregistry.node.protocol.rest.RestRoutes;
import io.serviceregistry.node.protocol.simple.SimpleApiRoutes;
import io.serviceregistry.node.protocol.xds.InMemoryXdsClient;
import io.serviceregistry.node.protocol.xds.XdsServer;
import io.serviceregistry.proto.v1.DiscoverRequest;
import io.serviceregistry.proto.v1.DiscoverResponse;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import io.serviceregistry.proto.v1.FederationServiceGrpc;
import io.serviceregistry.proto.v1.GetInstanceRequest;
import io.serviceregistry.proto.v1.GetInstanceResponse;
import io.serviceregistry.proto.v1.Instance;
import io.serviceregistry.proto.v1.InstanceFilter;
import io.serviceregistry.proto.v1.ListServicesRequest;
import io.serviceregistry.proto.v1.ListServicesResponse;
import io.serviceregistry.proto.v1.ServiceSummary;
import io.serviceregistry.proto.v1.WatchEventKind;
import io.serviceregistry.proto.v1.WatchRequest;
import io.serviceregistry.proto.v1.WatchResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The callers of one service, in every protocol. They stay connected for a whole run, so that caches and streams are updated incrementally. */
final class SimCallers {
    /** The zone in which the callers run. */
    static final String ZONE = "a";

    /** The version that the callers with a filter ask for, by its metadata entry, its tag, its VIP or the name of its second endpoint. */
    static final String VERSION = "2";

    /** The exclusive tag. */
    static final String PRIMARY = "primary";

    private static final InstanceFilter HEALTHY = InstanceFilter.INSTANCE_FILTER_HEALTHY;
    private static final InstanceFilter ALL = InstanceFilter.INSTANCE_FILTER_ALL;
    private static final String SELECTOR = "version=" + VERSION;
    private static final String TAG = "v" + VERSION;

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
                config.consul(), 1, node.context, name -> node.thread, (name, capacity) -> node.thread, node.thread);
        consul.start();
        http = new InMemoryHttp(
                node,
                consul.routes(),
                new RestRoutes(node.grpc, cluster, Runnable::run, new Random(1)),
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
                "gRPC",
                () -> addresses(offered(service)),
                "gRPC watch",
                () -> watch(DiscoveryServiceGrpc.getWatchMethod(), HEALTHY, ""),
                "REST",
                () -> rest("", ""),
                "simple",
                () -> List.copyOf(weights(service).keySet()),
                "Consul",
                () -> consul(http.get("/v1/health/*", "/v1/health/service/" + service + "?passing")),
                "Eureka",
                () -> eureka("apps", service),
                "DNS",
                () -> node.await(dns.resolve(service + ".service.consul")),
                "xDS",
                () -> envoy(service),
                "Prometheus",
                () -> prometheus("")));
    }

    /** Returns the addresses that the protocols offer for {@link #VERSION}. */
    Map<String, List<String>> lookUpVersion() {
        String health = "/v1/health/service/" + service + "?passing";
        Map<String, Supplier<List<String>>> lookups = new HashMap<>(Map.of(
                "gRPC",
                () -> addresses(discover(
                        DiscoveryServiceGrpc.getDiscoverMethod(),
                        request(service).setSelector(SELECTOR))),
                "gRPC watch",
                () -> watch(DiscoveryServiceGrpc.getWatchMethod(), HEALTHY, SELECTOR),
                "gRPC view",
                () -> watch(DiscoveryServiceGrpc.getWatchMethod(), ALL, SELECTOR),
                "simple",
                () -> http.get("/services/:service/instances", "/services/" + service + "/instances?tag=" + TAG)
                        .findValuesAsText("host"),
                "Consul by tag",
                () -> consul(http.get("/v1/health/*", health + "&tag=" + TAG)),
                "Consul by filter",
                () -> consul(
                        http.get("/v1/health/*", health + "&filter=Service.Meta.version%3D%3D%22" + VERSION + "%22")),
                "DNS",
                () -> node.await(dns.resolve(TAG + '.' + service + ".service.consul")),
                "xDS",
                () -> envoy(service + "~endpoint=" + TAG),
                "Prometheus by endpoint",
                () -> prometheus("&endpoint=" + TAG),
                "Prometheus",
                () -> prometheus("&selector=version%3D" + VERSION)));
        lookups.put("REST", () -> rest("", "?selector=version%3D" + VERSION));
        lookups.put("Eureka", () -> eureka("vips", service + '-' + TAG));
        return sample(lookups);
    }

    /** Returns the addresses that the protocols show with {@link #PRIMARY}, whatever their status where possible. xDS has no tags. */
    Map<String, List<String>> lookUpPrimary() {
        return sample(Map.of(
                "gRPC", () -> registered(service, PRIMARY),
                "gRPC watch", () -> watch(DiscoveryServiceGrpc.getWatchMethod(), HEALTHY, PRIMARY),
                "REST", () -> rest("", "?filter=all&selector=" + PRIMARY),
                "simple",
                        () -> http.get(
                                        "/services/:service/instances",
                                        "/services/" + service + "/instances?tag=" + PRIMARY)
                                .findValuesAsText("host"),
                "Consul", () -> consul(http.get("/v1/health/*", "/v1/health/service/" + service + "?tag=" + PRIMARY)),
                "Eureka",
                        () -> http.get("/eureka/apps/:name", "/eureka/apps/" + service).findParents("ipAddr").stream()
                                .filter(each ->
                                        each.at("/metadata/tags").asText().contains(PRIMARY))
                                .map(each -> each.get("ipAddr").asText())
                                .toList(),
                "DNS", () -> node.await(dns.resolve(PRIMARY + '.' + service + ".service.consul")),
                "Prometheus",
                        () -> prometheus("&selector=" + PRIMARY).stream()
                                .distinct()
                                .toList()));
    }

    /** Returns the states, after any single event of any watch, in which another instance had {@link #PRIMARY} beside its holder. */
    List<List<String>> statesWithTwoHolders() {
        return watches.values().stream()
                .flatMap(watch -> watch.twoHolders.stream())
                .toList();
    }

    /** Returns the addresses that have the flag {@code healthy} in the responses that include unhealthy instances. */
    Map<String, List<String>> flaggedHealthy() {
        return sample(Map.of(
                "gRPC",
                        () -> addresses(all(service).stream()
                                .filter(Instance::getHealthy)
                                .toList()),
                "gRPC view", () -> watch(DiscoveryServiceGrpc.getWatchMethod(), ALL, ""),
                "GetInstance",
                        () -> addresses(all(service).stream()
                                .filter(each -> ((GetInstanceResponse) node.call(
                                                DiscoveryServiceGrpc.getGetInstanceMethod(),
                                                GetInstanceRequest.newBuilder()
                                                        .setKey(each.getSpec().getKey())))
                                        .getInstance()
                                        .getHealthy())
                                .toList())));
    }

    int countedHealthy() {
        var listed = (ListServicesResponse)
                node.call(DiscoveryServiceGrpc.getListServicesMethod(), ListServicesRequest.newBuilder());
        return listed.getServicesList().stream()
                .filter(each -> each.getService().equals(service))
                .mapToInt(ServiceSummary::getHealthy)
                .sum();
    }

    /** Returns the addresses of the expired instances that self-preservation retains, unless an override or a share excludes them. */
    List<String> held(String name) {
        return addresses(all(name).stream()
                .filter(each -> each.getHeld() && !each.hasOverride())
                .toList());
    }

    private List<Instance> all(String name) {
        return discover(DiscoveryServiceGrpc.getDiscoverMethod(), request(name).setFilter(ALL));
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
                "gRPC",
                () -> lookUpWithFailover(1),
                "gRPC watch",
                () -> watch(FederationServiceGrpc.getWatchWithFailoverMethod(), HEALTHY, ""),
                "gRPC view",
                () -> watch(FederationServiceGrpc.getWatchWithFailoverMethod(), ALL, ""),
                "REST",
                () -> rest("/failover", ""),
                "Consul",
                () -> consul(http.get("/v1/query/*", "/v1/query/" + service + "/execute")
                        .path("Nodes")),
                "DNS",
                () -> node.await(dns.resolve(service + ".query.consul")),
                "xDS",
                () -> envoy(service + "~failover")));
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

    private List<String> rest(String prefix, String query) {
        String base = "/v1" + prefix + "/namespaces/";
        return http.get(
                        base + ":namespace/services/:service/instances",
                        base + "default/services/" + service + "/instances" + query)
                .findValuesAsText("instance_id");
    }

    private List<String> eureka(String resource, String name) {
        String base = "/eureka/" + resource + '/';
        return http.get(base + ":name", base + name).findParents("ipAddr").stream()
                .filter(each -> each.get("status").asText().equals("UP"))
                .map(each -> each.get("ipAddr").asText())
                .toList();
    }

    private List<String> prometheus(String parameters) {
        return http.get("/prometheus/sd", "/prometheus/sd?service=" + service + parameters)
                .findValuesAsText("__meta_registry_instance_id");
    }

    private List<String> envoy(String name) {
        InMemoryXdsClient client = envoys.computeIfAbsent(
                name,
                first -> new InMemoryXdsClient(xds, InMemoryNode.CALLER, node.reserve(), node.thread, name, ZONE));
        node.clock.advance(InMemoryNode.CONFIG.xds().pushInterval().multipliedBy(2));
        return client.calledHosts();
    }

    /** Returns the addresses that a watch offers: all of them with the filter {@code HEALTHY}, and otherwise those with that flag. */
    private List<String> watch(MethodDescriptor<?, ?> method, InstanceFilter filter, String selector) {
        WatchedAddresses watched = watches.computeIfAbsent(method.getFullMethodName() + filter + selector, first -> {
            WatchedAddresses reader = new WatchedAddresses();
            node.open(
                    method,
                    WatchRequest.newBuilder()
                            .addServices(service)
                            .setFilter(filter)
                            .setSelector(selector),
                    reader);
            return reader;
        });
        return addresses(node.await(watched.state).values().stream()
                .filter(each -> filter == HEALTHY || each.getHealthy())
                .toList());
    }

    private static final class WatchedAddresses implements ApiMethodInvoker.ResponseReader {
        private final Map<String, Instance> known = new TreeMap<>();
        private final List<List<String>> twoHolders = new ArrayList<>();
        private CompletableFuture<Map<String, Instance>> state = CompletableFuture.completedFuture(known);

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
            response.getSnapshot()
                    .getInstancesList()
                    .forEach(each -> known.put(each.getSpec().getKey().getInstanceId(), each));
            for (var event : response.getChanges().getEventsList()) {
                if (event.getKind() == WatchEventKind.WATCH_EVENT_KIND_LEFT) {
                    known.remove(event.getKey().getInstanceId());
                } else {
                    known.put(event.getKey().getInstanceId(), event.getInstance());
                }
                List<Instance> tagged = known.values().stream()
                        .filter(each -> each.getSpec().getTagsList().contains(PRIMARY))
                        .toList();
                if (tagged.size() > 1
                        && tagged.stream().anyMatch(each -> each.getSpec().getExclusiveTagsCount() > 0)) {
                    twoHolders.add(addresses(tagged));
                }
            }
        }

        @Override
        public void onFinish(Throwable cause) {
            state = CompletableFuture.failedFuture(new AssertionError("the watch was closed", cause));
        }
    }
}
