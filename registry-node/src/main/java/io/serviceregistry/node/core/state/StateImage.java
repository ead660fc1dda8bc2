package io.serviceregistry.node.core.state;

import io.serviceregistry.node.core.access.AccessPolicy;
import io.serviceregistry.node.core.catalog.ChangeHistoryRecord;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.StatusOverride;
import io.serviceregistry.node.core.catalog.WeightOverride;
import io.serviceregistry.node.core.catalog.WeightScope;
import io.serviceregistry.node.core.catalog.state.HostIndex;
import io.serviceregistry.node.core.catalog.state.RecentLeaseExpiry;
import io.serviceregistry.node.core.catalog.state.SelfPreservationPeriod;
import io.serviceregistry.node.core.catalog.state.Service;
import io.serviceregistry.node.core.cluster.state.DigestComparison;
import io.serviceregistry.node.core.common.ClusterSettings;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.QualifiedName;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.federation.FederationImage;
import io.serviceregistry.node.core.kernel.CompletedRequest;
import io.serviceregistry.node.core.kernel.DeduplicationSession;
import io.serviceregistry.node.core.kernel.PersistentIdMap;
import io.serviceregistry.node.core.kv.KeyValueImage;
import io.serviceregistry.node.core.lease.Lease;
import io.serviceregistry.node.core.lease.state.ReplacedLease;
import io.serviceregistry.node.core.lock.LockImage;
import io.serviceregistry.node.core.quota.QuotaImage;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.pcollections.TreePMap;

/**
 * An immutable copy of the whole replicated state at one log index. Created in constant time, and thread-safe. It is used to write
 * snapshots, to restore the state machine, and to serve reads.
 *
 * @param instances the number of instances; derived
 * @param hosts the instances by host; derived, and empty in a mirror, whose instances cannot be drained
 * @param digest the state digest; derived, and equal on all nodes at the same log index
 */
public record StateImage(
        Scalars scalars,
        TreePMap<ServiceKey, Service> services,
        int instances,
        HostIndex hosts,
        PersistentIdMap<Lease> leases,
        TreePMap<Long, ReplacedLease> replacedLeases,
        TreePMap<OverrideScope, StatusOverride> overrides,
        TreePMap<WeightScope, WeightOverride> weightOverrides,
        TreePMap<Long, RecentLeaseExpiry> expiries,
        TreePMap<ServiceKey, SelfPreservationPeriod> preserved,
        TreePMap<String, DeduplicationSession> clients,
        DigestComparison comparison,
        AccessPolicy access,
        TreePMap<Long, ChangeHistoryRecord> history,
        LockImage locks,
        KeyValueImage keys,
        FederationImage federation,
        QuotaImage quotas,
        long digest) {
    /**
     * The single-valued fields of the replicated state.
     *
     * @param term the term of the last applied entry
     * @param logIndex the index of the last applied entry
     * @param timeMillis the registry time
     * @param graceUntilMillis the end of the new leader's grace period, which delays lease expiry by up to one TTL
     * @param startedTerm the term of the last {@code BeginTerm} command that took effect
     * @param requestCutoffMillis outcomes of requests issued at or before this time may have been discarded
     * @param bootstrapId the first lease id that the cluster derived from its clock; 0 until {@code FoundCluster} is applied
     * @param replicaWaitMillis for how much longer a leader waits for a read replica if none reports; 0 if replicas are not in use
     */
    public record Scalars(
            long term,
            long logIndex,
            long revision,
            long timeMillis,
            long nextLeaseId,
            long graceUntilMillis,
            long startedTerm,
            long requestCutoffMillis,
            ClusterSettings settings,
            int featureLevel,
            long bootstrapId,
            long replicaWaitMillis) {}

    /** Returns the state before the first log entry. */
    public static StateImage empty() {
        return new StateImage(
                new Scalars(0, 0, 0, 0, 1, 0, 0, 0, ClusterSettings.DEFAULT, FeatureLevel.FIRST, 0, 0),
                TreePMap.empty(),
                0,
                HostIndex.EMPTY,
                PersistentIdMap.empty(),
                TreePMap.empty(),
                TreePMap.empty(),
                TreePMap.empty(),
                TreePMap.empty(),
                TreePMap.empty(),
                TreePMap.empty(),
                DigestComparison.NONE,
                AccessPolicy.INITIAL,
                TreePMap.empty(),
                LockImage.EMPTY,
                KeyValueImage.EMPTY,
                FederationImage.EMPTY,
                QuotaImage.EMPTY,
                0);
    }

    /** Returns a test for the namespaces that have instances, overrides, sessions or keys. Scans the overrides and sessions. */
    Predicate<String> usedNamespaces() {
        Set<String> scanned = new TreeSet<>();
        overrides.keySet().forEach(scope -> scanned.add(scope.namespace()));
        weightOverrides.keySet().forEach(scope -> scanned.add(scope.service().namespace()));
        locks.sessions()
                .values()
                .forEach(session -> scanned.add(session.spec().name().namespace()));
        return namespace -> {
            ServiceKey service = services.ceilingKey(new ServiceKey(namespace, ""));
            return scanned.contains(namespace)
                    || (service != null && service.namespace().equals(namespace))
                    || !keys.withPrefix(new QualifiedName(namespace, "")).isEmpty();
        };
    }

    /** Returns a copy with other remote clusters. Its digest is not updated. */
    public StateImage withFederation(FederationImage other) {
        return new StateImage(
                scalars,
                services,
                instances,
                hosts,
                leases,
                replacedLeases,
                overrides,
                weightOverrides,
                expiries,
                preserved,
                clients,
                comparison,
                access,
                history,
                locks,
                keys,
                other,
                quotas,
                digest);
    }

    /** Returns the stored outcomes of requests, sorted by client and sequence number. Takes linear time. */
    public List<CompletedRequest> requests() {
        return clients.values().stream()
                .flatMap(client -> client.outcomes().values().stream())
                .toList();
    }

    public long revision() {
        return scalars.revision();
    }

    public int featureLevel() {
        return scalars.featureLevel();
    }

    /** Returns the cluster's bootstrap id, or 0 if it has none yet. */
    public long bootstrapId() {
        return scalars.bootstrapId();
    }

    /** Returns the registry time of this state. */
    public long timeMillis() {
        return scalars.timeMillis();
    }

    /** Returns the index of the last applied log entry. */
    public long logIndex() {
        return scalars.logIndex();
    }
}
