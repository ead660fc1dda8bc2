package io.serviceregistry.bench.benchmark.fleet;

import io.serviceregistry.bench.benchmark.compare.BenchmarkedGrpcCluster;
import io.serviceregistry.bench.benchmark.compare.LaunchedRegistryCluster;
import io.serviceregistry.bench.load.InstanceNameGenerator;
import io.serviceregistry.client.WatchQuery;
import java.util.LinkedHashMap;
import java.util.Map;

/** Creates the clients of one fleet, without starting them. */
record FleetClientFactory(
        FleetKind kind,
        BenchmarkedGrpcCluster cluster,
        FleetLayout layout,
        FleetLosses losses,
        boolean oneEtcdConnection) {
    FleetClient create(FleetHost host) {
        InstanceNameGenerator.Name name = layout.instanceOf(host.index());
        return switch (kind) {
            case GRPC -> new JavaFleetClient(host, cluster, name, watchesOf(host), losses);
            case ETCD -> new EtcdFleetClient(host, cluster, layout, losses, oneEtcdConnection);
            case REST -> overHttp(host, name, HeartbeatRequests.rest(name));
            case EUREKA -> overHttp(host, name, HeartbeatRequests.eureka(name));
            case CONSUL -> overHttp(host, name, HeartbeatRequests.consul(name));
        };
    }

    private Map<WatchQuery, Integer> watchesOf(FleetHost host) {
        Map<WatchQuery, Integer> watches = new LinkedHashMap<>();
        layout.watchedBy(host.index()).forEach((service, size) -> watches.put(WatchQuery.of(service), size));
        return watches;
    }

    /** HTTP clients watch nothing, so the first client of their fleet is a Java client that watches all instances. */
    private FleetClient overHttp(FleetHost host, InstanceNameGenerator.Name name, HeartbeatRequests requests) {
        return host.index() == 0
                ? new JavaFleetClient(host, cluster, name, Map.of(WatchQuery.of(), layout.clients()), losses)
                : new HttpFleetClient(
                        host, (LaunchedRegistryCluster) cluster, requests, () -> losses.recordExpiry(name.id()));
    }
}
