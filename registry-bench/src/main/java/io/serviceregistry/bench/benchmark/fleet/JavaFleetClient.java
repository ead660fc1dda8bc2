package io.serviceregistry.bench.benchmark.fleet;

import io.serviceregistry.bench.benchmark.compare.BenchmarkedGrpcCluster;
import io.serviceregistry.bench.load.BenchmarkInstanceData;
import io.serviceregistry.bench.load.InstanceNameGenerator;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.InstanceWatch;
import io.serviceregistry.client.Registration;
import io.serviceregistry.client.RegistrationOptions;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.WatchQuery;
import io.serviceregistry.client.WatchState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** A real {@link RegistryClient} with its default timeouts, on the threads of a fleet. */
final class JavaFleetClient implements FleetClient {
    private record ExpectedWatch(InstanceWatch watch, int instances) {
        boolean isSynced() {
            return watch.state() instanceof WatchState.Following
                    && watch.current().instances().size() == instances;
        }
    }

    private final FleetHost host;
    private final RegistryClient client;
    private final List<String> addresses;
    private final InstanceSpec instance;
    private final Map<WatchQuery, Integer> instancesByQuery;
    private final LossListener listener;
    private final List<ExpectedWatch> watches = new CopyOnWriteArrayList<>();
    private volatile @Nullable Registration registration;

    JavaFleetClient(
            FleetHost host,
            BenchmarkedGrpcCluster cluster,
            InstanceNameGenerator.Name name,
            Map<WatchQuery, Integer> instancesByQuery,
            FleetLosses losses) {
        this.host = host;
        this.instancesByQuery = instancesByQuery;
        addresses = cluster.servingAddresses();
        // A client of replicas knows a single address, that of their load balancer.
        List<String> known =
                cluster.replicaIds().isEmpty() ? addresses : List.of(addresses.get(host.index() % addresses.size()));
        listener = new LossListener(name.id(), losses);
        var data = BenchmarkInstanceData.of(name);
        instance = InstanceSpec.of(
                        name.service(), name.id(), data.getEndpoints(0).getUri())
                .withMetadata(data.getMetadataMap())
                .withZone(data.getZone());
        RegistryClient.Builder builder =
                cluster.credentials().clientBuilder().addresses(known).closeTimeout(Duration.ofMillis(1));
        client = host.clientEnvironment().provideTo(builder::build);
    }

    @Override
    public CompletableFuture<Void> start() {
        return CompletableFuture.runAsync(
                () -> {
                    instancesByQuery.forEach(
                            (query, size) -> watches.add(new ExpectedWatch(client.watch(query, listener), size)));
                    registration = client.keepRegistered(
                            instance, RegistrationOptions.DEFAULT.keptOnClose().withListener(listener));
                },
                host.loop());
    }

    @Override
    public long renewals() {
        Registration current = registration;
        return current == null ? 0 : current.counters().renewals();
    }

    @Override
    public boolean isSynced() {
        return registration != null && watches.stream().allMatch(ExpectedWatch::isSynced);
    }

    @Override
    public int node() {
        return !watches.isEmpty() && watches.get(0).watch().state() instanceof WatchState.Following following
                ? addresses.indexOf(following.node())
                : -1;
    }

    @Override
    public void close() {
        client.close();
    }
}
