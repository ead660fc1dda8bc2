package io.serviceregistry.client.federation;

import static io.serviceregistry.client.testkit.LongAwait.await;
import static io.serviceregistry.node.boot.SharedFederation.EAST;
import static io.serviceregistry.node.boot.SharedFederation.NORTH;
import static io.serviceregistry.node.boot.SharedFederation.WEST;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.client.ClusterChoice;
import io.serviceregistry.client.Drain;
import io.serviceregistry.client.InstanceFilter;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSelection;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.InstanceUpdate;
import io.serviceregistry.client.InstanceWatch;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.OverrideScope;
import io.serviceregistry.client.Registration;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.RenewalStatus;
import io.serviceregistry.client.ServiceQuery;
import io.serviceregistry.client.ServiceView;
import io.serviceregistry.client.ServicesQuery;
import io.serviceregistry.client.ViewQuery;
import io.serviceregistry.client.WatchQuery;
import io.serviceregistry.client.internal.admin.AdminCalls;
import io.serviceregistry.client.lock.DistributedLock;
import io.serviceregistry.client.lock.LockSpec;
import io.serviceregistry.node.boot.SharedFederation;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.node.testkit.Shared;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.IncidentServiceGrpc;
import io.serviceregistry.proto.v1.ListOverridesRequest;
import io.serviceregistry.proto.v1.SearchHistoryRequest;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that a client with the address of one real cluster uses the home of each namespace. */
@Timeout(180)
class NamespaceHomeClusterTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final SharedFederation federation;
    private final RegistryClient client;
    private final RegistryClient west;

    NamespaceHomeClusterTest(@Shared SharedFederation federation) {
        this.federation = federation;
        this.client = clientOf(EAST);
        this.west = clientOf(WEST);
    }

    @AfterEach
    void closeClients() {
        client.close();
        west.close();
    }

    @Test
    void concurrentCallersRegisterRenewLookUpAndWatchInTheHome() {
        setHome("abroad", WEST);
        LeasePolicy lease = LeasePolicy.ofTtl(Duration.ofSeconds(1));
        ServiceQuery query = ServiceQuery.of("orders").inNamespace("abroad");
        ServiceView view = client.view(ViewQuery.of("orders").inNamespace("abroad"));
        List<Registration> registrations = IntStream.range(0, 8)
                .mapToObj(i -> client.keepRegistered(spec("abroad", "o-" + i).withLease(lease)))
                .toList();
        var lookups = IntStream.range(0, 8)
                .mapToObj(i -> client.async().discover(query))
                .toList();
        Registration local = client.keepRegistered(spec("domestic", "o-0").withLease(lease));

        assertThat(lookups)
                .allSatisfy(
                        lookup -> assertThat(lookup.join().header().clusterId()).isEqualTo(WEST));
        // Four renewals take longer than the TTL.
        await().untilAsserted(() -> assertThat(Stream.concat(registrations.stream(), Stream.of(local)))
                .allMatch(each -> each.counters().renewals() >= 4));
        assertThat(registrations).allMatch(each -> each.counters().reRegistrations() == 0);
        await().untilAsserted(() -> assertThat(view.current().healthy()).hasSize(8));
        assertThat(view.current().cluster()).isEqualTo(WEST);
        assertThat(client.discover(query.inNamespace("domestic")).header().clusterId())
                .isEqualTo(EAST);

        registrations.get(0).updateWeight(7).join();
        assertThat(west.getInstance(new InstanceKey("abroad", "orders", "o-0"))
                        .instance()
                        .spec()
                        .weight())
                .isEqualTo(7);
        client.close();
        assertThat(west.discover(query.withFilter(InstanceFilter.ALL)).instances())
                .isEmpty();
    }

    @Test
    void everyKindOfCallFollowsTheHome() {
        String namespace = "kinds";
        setHome(namespace, WEST);
        InstanceKey key = spec(namespace, "o-1").key();
        long leaseId = client.register(spec(namespace, "o-1")).leaseId();
        long localId = client.register(spec("domestic", "o-1")).leaseId();
        assertThat(client.renew(List.of(localId, leaseId)).outcomes())
                .containsExactly(Map.entry(localId, RenewalStatus.RENEWED), Map.entry(leaseId, RenewalStatus.RENEWED));

        InstanceSelection selection = InstanceSelection.of(OverrideScope.instance(key));
        List<Consumer<RegistryClient>> calls = List.of(
                fresh -> assertThat(fresh.renew(namespace, List.of(leaseId)).outcomes())
                        .containsEntry(leaseId, RenewalStatus.RENEWED),
                fresh -> fresh.update(InstanceUpdate.of(key).withWeight(3)),
                fresh -> assertThat(fresh.getInstance(key).instance().spec().weight())
                        .isEqualTo(3),
                fresh -> assertThat(fresh.allServices(ServicesQuery.of(namespace)))
                        .hasSize(1),
                fresh -> assertThat(fresh.discovery(ClusterChoice.failover(1))
                                .discover(ServiceQuery.of("orders").inNamespace(namespace))
                                .value()
                                .instances())
                        .hasSize(1),
                fresh -> fresh.drain(Drain.of(selection).withIfAvailable(false)),
                fresh -> assertThat(AdminCalls.of(fresh)
                                .inHomeOf(namespace)
                                .call(
                                        AdminServiceGrpc.getListOverridesMethod(),
                                        ListOverridesRequest.newBuilder()
                                                .setNamespace(namespace)
                                                .build())
                                .getOverridesList())
                        .hasSize(1),
                fresh -> fresh.undrain(selection),
                fresh -> assertThat(AdminCalls.of(fresh)
                                .inHomeOf(namespace)
                                .call(
                                        IncidentServiceGrpc.getSearchHistoryMethod(),
                                        SearchHistoryRequest.newBuilder()
                                                .setNamespace(namespace)
                                                .setService("orders")
                                                .build())
                                .getEntriesList())
                        .isNotEmpty(),
                fresh -> fresh.deregister(key),
                fresh -> fresh.kv(namespace).put("greeting", "hello".getBytes(StandardCharsets.UTF_8)),
                fresh -> assertThat(fresh.kv(namespace).list("")).hasSize(1),
                fresh -> {
                    try (DistributedLock lock = fresh.locks(namespace).acquire(LockSpec.of("job"))) {
                        assertThat(west.locks(namespace)
                                        .findHolder("job")
                                        .orElseThrow()
                                        .token())
                                .isEqualTo(lock.token());
                    }
                },
                fresh -> assertThat(fresh.locks(namespace).findHolder("job")).isEmpty());
        for (Consumer<RegistryClient> call : calls) {
            try (RegistryClient fresh = clientOf(EAST)) {
                call.accept(fresh);
            }
        }
    }

    @Test
    @LongForm
    void followsHomesThatAreMovedOrRemoved() {
        setHome("moved", WEST);
        client.setRemote(homeLink("old-home", WEST, "removed"), false);
        client.setRemote(homeLink("alias", WEST, "repointed"), false);
        List<String> namespaces = List.of("moved", "removed", "repointed");
        federation.register(NORTH, "moved", "orders", "o-1", "http://o-1:80");
        List<Registration> registrations = Stream.of("removed", "repointed")
                .map(namespace -> client.keepRegistered(
                        spec(namespace, "o-1").withLease(LeasePolicy.ofTtl(Duration.ofSeconds(3)))))
                .toList();
        List<InstanceWatch> watches = namespaces.stream()
                .map(namespace -> client.watch(WatchQuery.of("orders").inNamespace(namespace)))
                .toList();
        DistributedLock lock = client.locks("removed").acquire(LockSpec.of("job"));
        registrations.forEach(registration -> registration.awaitRegistered(TIMEOUT));
        watches.forEach(watch -> watch.awaitSynced(TIMEOUT));
        assertThat(watches)
                .extracting(watch -> watch.currentInCluster().cluster())
                .containsOnly(WEST);

        client.removeRemote("home-" + WEST, false);
        setHome("moved", NORTH);
        client.removeRemote("old-home", false);
        client.setRemote(homeLink("alias", NORTH, "repointed"), false);
        await().untilAsserted(() -> {
            assertThat(watches)
                    .extracting(watch -> watch.currentInCluster().cluster())
                    .containsExactly(NORTH, EAST, NORTH);
            assertThat(watches)
                    .allSatisfy(watch -> assertThat(watch.current().all()).hasSize(1));
            assertThat(lock.isHeld()).isFalse();
        });
    }

    private void setHome(String namespace, String cluster) {
        client.setRemote(homeLink("home-" + cluster, cluster, namespace), false);
    }

    private RemoteLink homeLink(String name, String cluster, String namespace) {
        return RemoteLink.of(name, List.of(federation.address(cluster))).withHomeNamespaces(List.of(namespace));
    }

    private RegistryClient clientOf(String cluster) {
        return RegistryClient.builder().addresses(federation.address(cluster)).build();
    }

    private static InstanceSpec spec(String namespace, String id) {
        return InstanceSpec.of(new InstanceKey(namespace, "orders", id)).withEndpoint("", "http://" + id + ":80");
    }
}
