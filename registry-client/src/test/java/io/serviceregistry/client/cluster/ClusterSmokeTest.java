package io.serviceregistry.client.cluster;

import static io.serviceregistry.client.cluster.ClusterObserver.WAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.serviceregistry.client.ChangeReason;
import io.serviceregistry.client.EffectiveStatus;
import io.serviceregistry.client.GrantedLease;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceChanges;
import io.serviceregistry.client.InstanceEvent;
import io.serviceregistry.client.InstanceFilter;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.InstanceUpdate;
import io.serviceregistry.client.InstanceWatch;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.Registration;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.RenewalStatus;
import io.serviceregistry.client.ReportedStatus;
import io.serviceregistry.client.WatchListener;
import io.serviceregistry.client.WatchQuery;
import io.serviceregistry.client.WatchState;
import io.serviceregistry.client.WatchedInstances;
import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.proto.v1.StatusResponse;
import io.serviceregistry.testkit.NodeProcesses;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import javax.naming.NamingException;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * End-to-end test of the registry's main features on three node processes. Each test uses its own service names. The protocol tests are
 * inherited, because a second test class could run in another fork and start a second cluster.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ClusterSmokeTest implements ProtocolScenarios {
    private static final String PROTOCOLS =
            "consul: {enabled: true}\neureka: {enabled: true}\ndns: {enabled: true, port: %d}\n";
    private static final LeasePolicy SHORT_LEASE =
            LeasePolicy.ofTtl(Duration.ofSeconds(6)).withoutRemoval();
    private static final LeasePolicy LONG_LEASE = LeasePolicy.ofTtl(Duration.ofHours(1));
    private static final Map<String, Integer> DNS_PORTS = new HashMap<>();

    private static NodeProcesses nodes;
    private static ClusterObserver observer;
    private static RegistryClient client;

    @BeforeAll
    static void startCluster(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) {
        nodes = NodeProcesses.plannedWithoutClassArchive(3, directory).withHttp(3);
        nodes.ids().forEach(id -> DNS_PORTS.put(id, FreePorts.find(1).get(0)));
        nodes.withSettings(id -> PROTOCOLS.formatted(DNS_PORTS.get(id)));
        observer = new ClusterObserver(nodes);
        client = RegistryClient.builder()
                .addresses(nodes.addresses())
                .callDeadline(WAIT_TIMEOUT)
                .build();
        nodes.startAndAwait();
        observer.awaitReady();
    }

    @AfterAll
    static void stopCluster() {
        client.close();
        observer.close();
        nodes.close();
    }

    @Override
    public RegistryClient client() {
        return client;
    }

    @Override
    public ProtocolClient node(String id) {
        return new ProtocolClient(nodes.member(id).http(), DNS_PORTS.get(id));
    }

    @Test
    void everyNodeReflectsAnAcknowledgedGrpcWriteInTheNextRead() {
        for (String id : nodes.ids()) {
            InstanceSpec spec =
                    instance("grpc", "http://10.0.0.1:8001").withZone("zone-a").withMetadata("node", id);
            long leaseId = client.register(spec).leaseId();
            assertThat(observer.instances(id, "grpc"))
                    .extracting(
                            Instance::leaseId,
                            Instance::status,
                            each -> each.spec().endpoints(),
                            each -> each.spec().zone(),
                            each -> each.spec().metadata())
                    .containsExactly(
                            tuple(leaseId, EffectiveStatus.UP, spec.endpoints(), "zone-a", Map.of("node", id)));

            client.deregister(spec.key(), leaseId);
            assertThat(observer.instances(id, "grpc")).isEmpty();
        }
    }

    @Test
    void aRenewedInstanceOutlivesItsTtl() {
        try (Registration renewed = client.keepRegistered(instance("renewed").withLease(SHORT_LEASE))) {
            long leaseId = renewed.awaitRegistered(WAIT_TIMEOUT).leaseId();
            // When a younger lease with the same TTL has expired, the TTL has passed on the registry's clock.
            client.register(instance("unrenewed").withLease(SHORT_LEASE));
            eventually(() -> assertThat(read("unrenewed").status()).isEqualTo(EffectiveStatus.LAPSED));

            assertThat(read("renewed"))
                    .extracting(Instance::leaseId, Instance::status, Instance::lapses)
                    .containsExactly(leaseId, EffectiveStatus.UP, 0);
        }
    }

    @Test
    void anUnrenewedInstanceExpiresAndIsRemoved() {
        List<InstanceEvent> events = new CopyOnWriteArrayList<>();
        try (InstanceWatch watch = watch("expiring", events)) {
            Duration second = Duration.ofSeconds(1);
            client.register(
                    instance("expiring").withLease(LeasePolicy.ofTtl(second).withRemoveAfter(second)));

            eventually(() -> assertThat(events)
                    .extracting(InstanceEvent::reason)
                    .containsExactly(ChangeReason.REGISTERED, ChangeReason.LAPSED, ChangeReason.EXPIRED));
            assertThat(watch.current().all()).isEmpty();
            assertThat(nodes.ids())
                    .allSatisfy(
                            id -> assertThat(observer.instances(id, "expiring")).isEmpty());
        }
    }

    @Test
    void aWatchReportsEachChangeWithItsRevision() {
        List<InstanceEvent> events = new CopyOnWriteArrayList<>();
        try (InstanceWatch watch = watch("watched", events)) {
            InstanceSpec spec = instance("watched");
            GrantedLease lease = client.register(spec);
            eventually(() -> assertThat(events).hasSize(1));
            long updated = client.update(
                            InstanceUpdate.of(spec.key(), lease.leaseId()).withStatus(ReportedStatus.DOWN))
                    .header()
                    .revision();
            eventually(() -> assertThat(watch.current().all())
                    .extracting(Instance::status)
                    .containsExactly(EffectiveStatus.DOWN));
            long removed = client.deregister(spec.key()).revision();

            eventually(() -> assertThat(events)
                    .extracting(InstanceEvent::kind, InstanceEvent::key, InstanceEvent::revision)
                    .containsExactly(
                            tuple(InstanceEvent.Kind.JOINED, spec.key(), lease.revision()),
                            tuple(InstanceEvent.Kind.CHANGED, spec.key(), updated),
                            tuple(InstanceEvent.Kind.LEFT, spec.key(), removed)));
        }
    }

    @Test
    @Order(Integer.MAX_VALUE) // last, because a failure can leave a node down
    void killingTheLeaderLosesNoAcknowledgedWriteLeaseOrWatch() {
        long longLeaseId = client.register(instance("long-lease")).leaseId();
        try (Registration survivor = client.keepRegistered(instance("survivor").withLease(SHORT_LEASE));
                InstanceWatch watch = watch("failover", new CopyOnWriteArrayList<>())) {
            long leaseId = survivor.awaitRegistered(WAIT_TIMEOUT).leaseId();
            // The node that serves the watch becomes the leader, so that the kill breaks the watch's stream too.
            String leader = nodeOf(watch);
            observer.awaitLeader(client, leader);

            ConcurrentWriters writers = new ConcurrentWriters(client, "failover");
            try (writers) {
                writers.awaitProgress();
                nodes.kill(leader);
                writers.awaitProgress();
            }

            Map<InstanceKey, Long> acknowledged = writers.acknowledged();
            for (String id : nodes.ids().stream().filter(nodes::isRunning).toList()) {
                assertThat(leaseIds(observer.instances(id, "failover"))).containsAllEntriesOf(acknowledged);
            }
            eventually(() -> assertThat(leaseIds(watch.current().all())).containsAllEntriesOf(acknowledged));
            assertThat(client.renew(List.of(longLeaseId)).outcomes()).containsEntry(longLeaseId, RenewalStatus.RENEWED);
            long renewals = read("survivor").renewals();
            eventually(() -> assertThat(read("survivor"))
                    .returns(leaseId, Instance::leaseId)
                    .returns(EffectiveStatus.UP, Instance::status)
                    .matches(each -> each.renewals() > renewals, "renewed through the new leader"));

            nodes.start(leader);
            observer.awaitReady();
            eventually(
                    () -> assertThat(leaseIds(observer.local(leader, "failover").instances()))
                            .containsAllEntriesOf(acknowledged));
        }
        eventually(() -> assertThat(observer.statusesAtOneIndex().stream()
                        .map(StatusResponse::getStateDigest)
                        .distinct())
                .hasSize(1));
    }

    private static InstanceSpec instance(String service) {
        return instance(service, "http://10.0.0.9:8009");
    }

    static InstanceSpec instance(String service, String uri) {
        return InstanceSpec.of("default/" + service, "i1", uri).withLease(LONG_LEASE);
    }

    private static Instance read(String service) {
        return client.getInstance(InstanceKey.of(service, "i1")).instance();
    }

    private static InstanceWatch watch(String service, List<InstanceEvent> events) {
        InstanceWatch watch = client.watch(WatchQuery.of(service).withFilter(InstanceFilter.ALL), new WatchListener() {
            @Override
            public void changed(InstanceChanges changes, WatchedInstances current) {
                events.addAll(changes.events());
            }
        });
        watch.awaitSynced(WAIT_TIMEOUT);
        return watch;
    }

    private static String nodeOf(InstanceWatch watch) {
        WatchState state =
                Awaitility.await().atMost(WAIT_TIMEOUT).until(watch::state, WatchState.Following.class::isInstance);
        return nodes.ids().get(nodes.addresses().indexOf(((WatchState.Following) state).node()));
    }

    private static Map<InstanceKey, Long> leaseIds(List<Instance> instances) {
        return instances.stream().collect(Collectors.toMap(Instance::key, Instance::leaseId));
    }

    static void eventually(ThrowingRunnable assertion) {
        Awaitility.await()
                .atMost(WAIT_TIMEOUT)
                .pollDelay(Duration.ZERO)
                .ignoreExceptionsMatching(e -> e instanceof RegistryException || e instanceof NamingException)
                .untilAsserted(assertion);
    }
}
