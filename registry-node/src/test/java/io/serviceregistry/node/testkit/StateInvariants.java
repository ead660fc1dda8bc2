package io.serviceregistry.node.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.catalog.EffectiveStatus;
import io.serviceregistry.node.core.catalog.HealthCheck;
import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.ProbeSpec;
import io.serviceregistry.node.core.catalog.ProtocolSpecificData;
import io.serviceregistry.node.core.catalog.StatusOverride;
import io.serviceregistry.node.core.catalog.state.RecentLeaseExpiry;
import io.serviceregistry.node.core.catalog.state.SelfPreservationPeriod;
import io.serviceregistry.node.core.catalog.state.Service;
import io.serviceregistry.node.core.cluster.state.DigestComparison;
import io.serviceregistry.node.core.cluster.state.NodeDigestStatus;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.kernel.CompletedRequest;
import io.serviceregistry.node.core.kernel.DeduplicationSession;
import io.serviceregistry.node.core.kv.KeyValue;
import io.serviceregistry.node.core.kv.KeyValueImage;
import io.serviceregistry.node.core.lease.Lease;
import io.serviceregistry.node.core.lease.state.ReplacedLease;
import io.serviceregistry.node.core.lock.LockClaim;
import io.serviceregistry.node.core.lock.LockImage;
import io.serviceregistry.node.core.lock.LockSession;
import io.serviceregistry.node.core.lock.SessionName;
import io.serviceregistry.node.core.state.RegistryState;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The invariants that hold in every registry state, for any log: all tables are consistent with each other. */
public final class StateInvariants {
    private final StateImage image;

    private StateInvariants(StateImage image) {
        this.image = image;
    }

    /** Fails if the state violates an invariant. */
    public static void check(StateImage image) {
        StateInvariants invariants = new StateInvariants(image);
        invariants.checkServices();
        invariants.checkLeases();
        invariants.checkLocks();
        invariants.checkKeyValues();
        invariants.checkOverrides();
        invariants.checkSelfPreservation();
        invariants.checkRequests();
        invariants.checkHomes();
        invariants.checkConsistencyStatus();
        assertThat(image.scalars().startedTerm())
                .isLessThanOrEqualTo(image.scalars().term());
        assertThat(new RegistryState(image).image())
                .as("the same state after a restart")
                .isEqualTo(image);
    }

    private void checkHomes() {
        List<String> homes = image.federation().remotes().stream()
                .flatMap(remote -> remote.homeNamespaces().stream())
                .toList();
        assertThat(homes).doesNotHaveDuplicates();
        assertThat(image.services().keySet()).noneMatch(service -> homes.contains(service.namespace()));
        assertThat(image.overrides().keySet()).noneMatch(scope -> homes.contains(scope.namespace()));
        assertThat(image.keys().entries().keySet()).noneMatch(key -> homes.contains(key.namespace()));
        assertThat(image.locks().sessions().values())
                .noneMatch(session -> homes.contains(session.spec().name().namespace()));
    }

    private void checkServices() {
        int instances = 0;
        for (Map.Entry<?, Service> entry : image.services().entrySet()) {
            Service service = entry.getValue();
            assertThat(service.key()).isEqualTo(entry.getKey());
            assertThat(service.instances()).as("instances of %s", service.key()).isNotEmpty();
            assertThat(service.modifiedRevision()).isLessThanOrEqualTo(image.revision());
            assertThat(service.lapsed())
                    .as("lapsed instances of %s", service.key())
                    .isEqualTo((int) service.instances().values().stream()
                            .filter(Instance::expired)
                            .count());
            service.instances().forEach((id, instance) -> {
                assertThat(instance.key().service()).isEqualTo(service.key());
                assertThat(instance.key().instanceId()).isEqualTo(id);
                assertThat(instance.modifiedRevision()).isLessThanOrEqualTo(service.modifiedRevision());
                checkInstance(instance);
                checkChecks(instance);
            });
            checkExclusiveTags(new CatalogView(image).views(service));
            instances += service.instances().size();
        }
        assertThat(image.instances()).isEqualTo(instances);
    }

    /** A claimed tag is shown by exactly one claimant that is UP if there is any, and by no other instance. */
    private static void checkExclusiveTags(List<InstanceView> members) {
        Set<String> claimed = new TreeSet<>();
        members.forEach(
                view -> claimed.addAll(view.instance().spec().exclusive().claimed()));
        for (String tag : claimed) {
            List<InstanceView> eligible = members.stream()
                    .filter(view -> view.status() == EffectiveStatus.UP)
                    .filter(view -> view.instance().spec().exclusive().claimed().contains(tag))
                    .toList();
            assertThat(members)
                    .filteredOn(view -> String.join(",", view.instance().spec().tags())
                            .toLowerCase(Locale.ROOT)
                            .matches("(.*,)?" + tag + "(,.*)?"))
                    .as("the holders of %s", tag)
                    .hasSize(Math.min(1, eligible.size()))
                    .allMatch(eligible::contains);
        }
        if (claimed.isEmpty()) {
            assertThat(members)
                    .allMatch(view -> view.instance().spec().exclusive().isEmpty());
        }
    }

    private void checkInstance(Instance instance) {
        assertThat(instance.registeredRevision()).isLessThanOrEqualTo(instance.modifiedRevision());
        assertThat(instance.registeredAtMillis()).isLessThanOrEqualTo(instance.modifiedAtMillis());
        assertThat(instance.modifiedAtMillis()).isLessThanOrEqualTo(image.timeMillis());
        assertThat(instance.endpointAgeMillis())
                .isBetween(
                        0L, image.featureLevel() < FeatureLevel.REUSED_ENDPOINTS ? 0 : instance.registeredAtMillis());
        Lease lease = require(image.leases().get(instance.leaseId()), instance);
        assertThat(InstanceKey.ownerOf(lease)).isEqualTo(instance.key());
        assertThat(lease.ttlMillis()).isEqualTo(instance.spec().ttlMillis());
        if (instance.expired()) {
            assertThat(lease.deadlineMillis())
                    .as("deadline of the lapsed %s", instance.key())
                    .isLessThanOrEqualTo(instance.expiredAtMillis());
            assertThat(instance.expiredAtMillis()).isLessThanOrEqualTo(image.timeMillis());
            assertThat(instance.expiryCount()).isPositive();
        }
    }

    private void checkChecks(Instance instance) {
        InstanceSpec spec = instance.spec();
        if (image.featureLevel() < FeatureLevel.PROBES) {
            assertThat(spec.origin().equals(ProtocolSpecificData.NONE)
                            && spec.checks().stream().allMatch(HealthCheck::isBasic))
                    .as("%s as nodes without that level write it", spec)
                    .isTrue();
        }
        for (HealthCheck check : spec.checks()) {
            assertThat(check.sinceMillis()).isLessThanOrEqualTo(instance.modifiedAtMillis());
            if (check.probe() != null) {
                assertThat(check.probe().findTarget(spec.endpoints())).isPresent();
                assertThat(check.probe().headers()).doesNotContainValue(ProbeSpec.REDACTED);
            }
        }
    }

    private void checkLeases() {
        checkKeys(image.leases(), Lease::id);
        checkKeys(image.replacedLeases(), ReplacedLease::id);
        assertThat(image.leases())
                .as("one lease for each instance and session")
                .hasSize(image.instances() + image.locks().sessions().size());
        for (Lease lease : image.leases().values()) {
            assertThat(lease.id()).isBetween(1L, image.scalars().nextLeaseId() - 1);
            if (lease.ttlMillis() == InstanceSpec.NO_TTL) {
                assertThat(lease.deadlineMillis()).isEqualTo(Lease.NO_DEADLINE);
            } else {
                assertThat(lease.deadlineMillis()).isLessThanOrEqualTo(image.timeMillis() + lease.ttlMillis());
            }
        }
        for (ReplacedLease replaced : image.replacedLeases().values()) {
            assertThat(replaced.id()).isBetween(1L, image.scalars().nextLeaseId() - 1);
            assertThat(image.leases()).as("replaced leases are not alive").doesNotContainKey(replaced.id());
        }
    }

    private void checkLocks() {
        LockImage locks = image.locks();
        checkKeys(locks.sessions(), LockSession::id);
        checkKeys(locks.claims(), LockClaim::position);
        locks.sessions()
                .forEach((id, session) -> assertThat(
                                require(image.leases().get(id), session).owner())
                        .isEqualTo(new SessionName(session.spec().name())));
        for (LockClaim claim : locks.claims().values()) {
            LockSession session = require(locks.sessions().get(claim.sessionId()), claim);
            boolean first = locks.findFirst(claim.lock()).orElseThrow().equals(claim);
            assertThat(session.spec().name().namespace()).isEqualTo(claim.lock().namespace());
            assertThat(first || !session.revoked())
                    .as("a revoked session does not wait: %s", claim)
                    .isTrue();
            assertThat(claim.isGranted())
                    .as("only the first claim of a lock holds it: %s", claim)
                    .isEqualTo(first && !session.revoked());
            assertThat(claim.token()).isLessThanOrEqualTo(locks.revision());
        }
    }

    private void checkKeyValues() {
        KeyValueImage keys = image.keys();
        checkKeys(keys.entries(), KeyValue::key);
        for (KeyValue entry : keys.entries().values()) {
            assertThat(keys.tombstones().get(entry.key())).isNull();
            assertThat(entry.modifiedRevision()).isBetween(entry.createdRevision(), keys.revision());
            assertThat(entry.sessionId() == 0
                            || image.locks()
                                    .findSession(entry.key().namespace(), entry.sessionId())
                                    .isPresent())
                    .as("the session of %s exists", entry)
                    .isTrue();
        }
    }

    private void checkOverrides() {
        checkKeys(image.overrides(), StatusOverride::scope);
        if (image.featureLevel() < FeatureLevel.WIDE_OVERRIDES) {
            assertThat(image.overrides().keySet())
                    .as("overrides that nodes without that level understand")
                    .noneMatch(OverrideScope::isWide);
        }
    }

    private void checkSelfPreservation() {
        checkKeys(image.expiries(), RecentLeaseExpiry::leaseId);
        checkKeys(image.preserved(), SelfPreservationPeriod::service);
        for (RecentLeaseExpiry lapse : image.expiries().values()) {
            Lease lease = image.leases().get(lapse.leaseId());
            assertThat(lease == null)
                    .as("a lapse without its lease is marked as removed: %s", lapse)
                    .isEqualTo(lapse.removed());
            if (lease != null) {
                assertThat(InstanceKey.ownerOf(lease).service()).isEqualTo(lapse.service());
                assertThat(instance(lease).expired()).as("%s counts", lapse).isTrue();
            }
        }
        if (image.featureLevel() < FeatureLevel.PARTITION_DETECTION) {
            assertThat(image.expiries().values())
                    .as("lapses as nodes without that level write them")
                    .allMatch(lapse -> lapse.zone().isEmpty());
            assertThat(image.preserved().values())
                    .as("holds as nodes without that level write them")
                    .allMatch(hold -> hold.minLive() == SelfPreservationPeriod.ALL);
        }
        for (SelfPreservationPeriod hold : image.preserved().values()) {
            assertThat(hold.partition().atMillis())
                    .as("detection of the partition of %s", hold)
                    .isBetween(0L, image.featureLevel() < FeatureLevel.RECENT_EVIDENCE ? 0 : image.timeMillis());
            Service held = require(image.services().get(hold.service()), hold);
            assertThat(hold.minLive() == SelfPreservationPeriod.ALL
                            || held.instances().size() - held.lapsed() < hold.minLive())
                    .as("fewer are alive than %s waits for", hold)
                    .isTrue();
            assertThat(image.expiries().values())
                    .as("lapsed instances that keep %s", hold)
                    .anyMatch(lapse -> lapse.service().equals(hold.service()) && !lapse.removed());
        }
    }

    private Instance instance(Lease lease) {
        Service service =
                require(image.services().get(InstanceKey.ownerOf(lease).service()), lease);
        return require(service.instances().get(InstanceKey.ownerOf(lease).instanceId()), lease);
    }

    private void checkRequests() {
        checkKeys(image.clients(), DeduplicationSession::id);
        for (CompletedRequest request : image.requests()) {
            assertThat(request.result().position().revision()).isLessThanOrEqualTo(image.revision());
            assertThat(request.result().position().logIndex()).isLessThanOrEqualTo(image.logIndex());
            assertThat(request.result().position().timeMillis()).isLessThanOrEqualTo(image.timeMillis());
        }
        for (DeduplicationSession client : image.clients().values()) {
            client.outcomes()
                    .forEach((sequence, stored) ->
                            assertThat(stored.key()).isEqualTo(new CompletedRequest.Key(client.id(), sequence)));
            assertThat(client.cleanupAtMillis())
                    .as("time to look at %s", client)
                    .isGreaterThan(image.timeMillis());
        }
    }

    private void checkConsistencyStatus() {
        DigestComparison agreement = image.comparison();
        assertThat(agreement.comparedIndex()).isLessThanOrEqualTo(image.logIndex());
        for (NodeDigestStatus status : agreement.nodes()) {
            assertThat(status.matchedIndex()).isLessThanOrEqualTo(agreement.comparedIndex());
            assertThat(status.divergedIndex()).isLessThanOrEqualTo(agreement.comparedIndex());
            assertThat(status.matchedIndex() == status.divergedIndex())
                    .as("%s was right and wrong at once, unless never compared", status)
                    .isEqualTo(status.matchedIndex() == 0 && status.divergedIndex() == 0);
        }
    }

    private static <T> T require(@Nullable T value, Object of) {
        return Optional.ofNullable(value).orElseThrow(() -> new AssertionError("nothing there for " + of));
    }

    private static <K, V> void checkKeys(Map<K, V> table, Function<V, K> key) {
        table.forEach((at, value) -> assertThat(key.apply(value)).isEqualTo(at));
    }
}
