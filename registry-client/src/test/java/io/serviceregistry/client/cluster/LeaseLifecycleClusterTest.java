package io.serviceregistry.client.cluster;

import static io.serviceregistry.client.cluster.ClusterObserver.WAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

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
import io.serviceregistry.client.LeaseReplacedException;
import io.serviceregistry.client.Registration;
import io.serviceregistry.client.RegistrationState;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.RenewalStatus;
import io.serviceregistry.client.ReportedStatus;
import io.serviceregistry.client.ServiceInstances;
import io.serviceregistry.client.ServiceQuery;
import io.serviceregistry.client.WatchListener;
import io.serviceregistry.client.WatchQuery;
import io.serviceregistry.client.WatchedInstances;
import io.serviceregistry.node.testkit.Shared;
import io.serviceregistry.proto.v1.StatusResponse;
import io.serviceregistry.testkit.NodeProcesses;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests lease expiry, recovery and fencing on three real nodes, as seen by the lease holder and by other clients. */
class LeaseLifecycleClusterTest {
    private static final Duration TTL = Duration.ofSeconds(2);

    private final NodeProcesses nodes;
    private final ClusterObserver observer;
    private final RegistryClient client;

    LeaseLifecycleClusterTest(@Shared SharedThreeNodeCluster cluster) {
        nodes = cluster.nodes();
        observer = cluster.observer();
        client = cluster.client();
    }

    @Test
    void unrenewedInstanceExpiresAndIsRemovedConsistentlyOnEveryNode() {
        // Two instances: one is removed, and the other stays expired so that it can be inspected at any time.
        LeasePolicy lease = LeasePolicy.ofTtl(Duration.ofSeconds(1));
        client.register(InstanceSpec.of(InstanceKey.of("removed", "s2"))
                .withLease(lease.withRemoveAfter(Duration.ofSeconds(1))));
        client.register(InstanceSpec.of(InstanceKey.of("silent", "s1")).withLease(lease.withoutRemoval()));

        await().atMost(WAIT_TIMEOUT)
                .untilAsserted(() -> assertThat(readOnAllNodes("silent")).allSatisfy(response -> {
                    assertThat(response.instances()).hasSize(1);
                    assertThat(response.instances().get(0).status()).isEqualTo(EffectiveStatus.LAPSED);
                }));
        List<Instance> lapsed = readOnAllNodes("silent").stream()
                .flatMap(response -> response.instances().stream())
                .toList();
        assertThat(lapsed)
                .extracting(Instance::modifiedRevision)
                .hasSize(3)
                .containsOnly(lapsed.get(0).modifiedRevision());
        assertThat(lapsed).extracting(Instance::reason).containsOnly(ChangeReason.LAPSED);

        await().atMost(WAIT_TIMEOUT)
                .untilAsserted(() -> assertThat(readOnAllNodes("removed"))
                        .allSatisfy(response -> assertThat(response.instances()).isEmpty()));
        await().atMost(WAIT_TIMEOUT)
                .untilAsserted(() -> assertThat(observer.statusesAtOneIndex().stream()
                                .map(StatusResponse::getStateDigest)
                                .distinct())
                        .as("SameDigestAtSameIndex")
                        .hasSize(1));
    }

    @Test
    void renewalRecoversAnExpiredLease(@Shared SharedThreeNodeCluster cluster) {
        List<InstanceEvent> events = new CopyOnWriteArrayList<>();
        WatchListener listener = new WatchListener() {
            @Override
            public void changed(InstanceChanges changes, WatchedInstances current) {
                events.addAll(changes.events());
            }
        };
        try (RegistryClient leaseClient = cluster.newLongTimeoutClient();
                InstanceWatch watch =
                        leaseClient.watch(WatchQuery.of("revived").withFilter(InstanceFilter.ALL), listener)) {
            watch.awaitSynced(WAIT_TIMEOUT);
            GrantedLease lease = leaseClient.register(InstanceSpec.of(InstanceKey.of("revived", "r1"))
                    .withLease(LeasePolicy.ofTtl(Duration.ofSeconds(1)).withoutRemoval()));
            await().atMost(WAIT_TIMEOUT).untilAsserted(() -> assertThat(events).hasSize(2));
            assertThat(events.get(1).after().map(Instance::status)).contains(EffectiveStatus.LAPSED);

            assertThat(leaseClient.renew(List.of(lease.leaseId())).outcomes())
                    .containsEntry(lease.leaseId(), RenewalStatus.RECOVERED);

            // Check the watch event, because the lease may expire again before a read.
            await().atMost(WAIT_TIMEOUT).untilAsserted(() -> assertThat(events).hasSizeGreaterThan(2));
            Instance revived = events.get(2).after().orElseThrow();
            assertThat(revived.status()).isEqualTo(EffectiveStatus.UP);
            assertThat(revived.leaseId()).isEqualTo(lease.leaseId());
            assertThat(revived.reason()).isEqualTo(ChangeReason.RECOVERED);
            assertThat(revived.lapses()).isEqualTo(1);
        }
    }

    @Test
    void aReplacedLeaseIsFencedPermanently() {
        // The second lease must not expire on a busy machine. The first may, and is short so that it is renewed soon.
        InstanceSpec spec = InstanceSpec.of(InstanceKey.of("fenced", "f1")).withLease(LeasePolicy.DEFAULT);
        LeasePolicy renewedOften = LeasePolicy.ofTtl(TTL).withoutRemoval();
        try (RegistryClient other =
                RegistryClient.builder().addresses(nodes.addresses()).build()) {
            Registration first = client.keepRegistered(spec.withLease(renewedOften));
            long oldLease = first.awaitRegistered(WAIT_TIMEOUT).leaseId();
            Registration second = other.keepRegistered(spec);
            long newLease = second.awaitRegistered(WAIT_TIMEOUT).leaseId();

            await().atMost(WAIT_TIMEOUT)
                    .untilAsserted(() -> assertThat(first.state()).isEqualTo(new RegistrationState.Fenced(oldLease)));
            long revision = client.getInstance(spec.key()).header().revision();

            assertThat(client.renew(List.of(oldLease)).outcomes()).containsEntry(oldLease, RenewalStatus.REPLACED);
            assertThatThrownBy(() -> client.update(
                            InstanceUpdate.of(spec.key(), oldLease).withStatus(ReportedStatus.DOWN)))
                    .isInstanceOf(LeaseReplacedException.class);
            assertThatThrownBy(() -> client.deregister(spec.key(), oldLease))
                    .isInstanceOf(LeaseReplacedException.class);
            first.close();

            Instance instance = client.getInstance(spec.key()).instance();
            assertThat(instance.leaseId()).isEqualTo(newLease);
            assertThat(instance.status()).isEqualTo(EffectiveStatus.UP);
            assertThat(client.getInstance(spec.key()).header().revision()).isEqualTo(revision);
            second.close();
            assertThat(client.renew(List.of(oldLease)).outcomes())
                    .as("still REPLACED after the newer registration is removed")
                    .containsEntry(oldLease, RenewalStatus.REPLACED);
        }
    }

    @Test
    void replacedRegistrationReclaimsItsIdOnceTheReplacementHasDeregisteredOrExpired() {
        InstanceSpec left = InstanceSpec.of("reclaimed", "left", "http://old:1");
        InstanceSpec crashed = InstanceSpec.of("reclaimed", "crashed", "http://old:1");
        InstanceSpec alive = InstanceSpec.of("reclaimed", "alive", "http://old:1");
        LeasePolicy brief = LeasePolicy.ofTtl(TTL).withoutRemoval();
        List<Registration> old = Stream.of(left, crashed, alive)
                .map(spec -> client.keepRegistered(spec.withLease(brief)))
                .toList();
        old.forEach(registration -> registration.awaitRegistered(WAIT_TIMEOUT));

        long aliveLease = client.register(alive.withLease(LeasePolicy.ofTtl(Duration.ofHours(1))))
                .leaseId();
        client.deregister(left.key(), client.register(left).leaseId());
        client.register(crashed.withLease(brief));

        await().atMost(WAIT_TIMEOUT)
                .untilAsserted(() -> assertThat(old)
                        .extracting(registration -> registration.counters().reRegistrations())
                        .containsExactly(1L, 1L, 0L));
        assertThat(old)
                .extracting(each -> each.state() instanceof RegistrationState.Fenced)
                .containsExactly(false, false, true);
        old.forEach(Registration::close);
        assertThat(client.discover(ServiceQuery.of("reclaimed")).instances())
                .extracting(Instance::leaseId)
                .containsExactly(aliveLease);
    }

    private List<ServiceInstances> readOnAllNodes(String service) {
        List<ServiceInstances> responses = new ArrayList<>();
        nodes.ids().forEach(id -> responses.add(observer.local(id, service)));
        return responses;
    }
}
