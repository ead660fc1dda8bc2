package io.serviceregistry.node.codec;

import static io.serviceregistry.node.codec.DecodedFieldValidator.corrupt;
import static io.serviceregistry.node.codec.DecodedFieldValidator.rejectUnknown;

import io.serviceregistry.node.core.access.Grant;
import io.serviceregistry.node.core.catalog.ChangeHistoryRecord;
import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.StatusOverride;
import io.serviceregistry.node.core.catalog.WeightOverride;
import io.serviceregistry.node.core.catalog.WeightScope;
import io.serviceregistry.node.core.catalog.state.HostIndex;
import io.serviceregistry.node.core.catalog.state.RecentLeaseExpiry;
import io.serviceregistry.node.core.catalog.state.SelfPreservationPeriod;
import io.serviceregistry.node.core.catalog.state.Service;
import io.serviceregistry.node.core.cluster.state.DigestComparison;
import io.serviceregistry.node.core.common.PersistentSortedMap;
import io.serviceregistry.node.core.common.QualifiedName;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.federation.AdoptedNamespace;
import io.serviceregistry.node.core.federation.FederationImage;
import io.serviceregistry.node.core.federation.RemoteCluster;
import io.serviceregistry.node.core.kernel.PersistentIdMap;
import io.serviceregistry.node.core.kv.KeyLockDelay;
import io.serviceregistry.node.core.kv.KeyRevision;
import io.serviceregistry.node.core.kv.KeyValue;
import io.serviceregistry.node.core.kv.KeyValueImage;
import io.serviceregistry.node.core.lease.Lease;
import io.serviceregistry.node.core.lease.state.ReplacedLease;
import io.serviceregistry.node.core.lock.LockClaim;
import io.serviceregistry.node.core.lock.LockFence;
import io.serviceregistry.node.core.lock.LockImage;
import io.serviceregistry.node.core.lock.LockSession;
import io.serviceregistry.node.core.quota.Quota;
import io.serviceregistry.node.core.quota.QuotaImage;
import io.serviceregistry.node.core.state.RegistryState;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.proto.log.v1.AccessRecord;
import io.serviceregistry.proto.log.v1.InstanceRecord;
import io.serviceregistry.proto.log.v1.ServiceRecord;
import io.serviceregistry.proto.log.v1.SnapshotEnd;
import io.serviceregistry.proto.log.v1.SnapshotHeader;
import io.serviceregistry.proto.log.v1.SnapshotRecord;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * Rebuilds the replicated state from the records of a snapshot, one record at a time.
 *
 * <p>Rejects duplicates and records that are not in canonical order. Names that occur in many records are interned, as they are in a state
 * built by applying commands.
 */
final class StateImageReader {
    private final String expectedClusterId;
    private final Map<ServiceKey, Service> replacedServices;
    private final ValueInterner interner = new ValueInterner();
    private final PresortedMapBuilder<ServiceKey, Service> services = new PresortedMapBuilder<>(Service::key);
    private final Map<Long, InstanceKey> keysByLease = new HashMap<>();
    private final PresortedMapBuilder<Long, Lease> leases = new PresortedMapBuilder<>(Lease::id);
    private final PresortedMapBuilder<OverrideScope, StatusOverride> overrides;
    private final PresortedMapBuilder<WeightScope, WeightOverride> weightOverrides;
    private final PresortedMapBuilder<Long, RecentLeaseExpiry> expiries;
    private final PresortedMapBuilder<ServiceKey, SelfPreservationPeriod> preserved =
            new PresortedMapBuilder<>(SelfPreservationPeriod::service);
    private final DeduplicationReader requests;
    private final PresortedMapBuilder<Long, ReplacedLease> replacedLeases;
    private final PresortedMapBuilder<String, Grant> grants;
    private final PresortedMapBuilder<Long, ChangeHistoryRecord> history;
    private final PresortedMapBuilder<Long, LockSession> sessions;
    private final PresortedMapBuilder<LockClaim.Position, LockClaim> claims;
    private final PresortedMapBuilder<QualifiedName, KeyValue> keys;
    private final PresortedMapBuilder<QualifiedName, KeyRevision> tombstones =
            new PresortedMapBuilder<>(KeyRevision::key);
    private final PresortedMapBuilder<QualifiedName, KeyRevision> prefixTombstones =
            new PresortedMapBuilder<>(KeyRevision::key);
    private final PresortedMapBuilder<QualifiedName, KeyLockDelay> lockDelays;
    private final PresortedMapBuilder<String, RemoteCluster> remotes = new PresortedMapBuilder<>(RemoteCluster::name);
    private final PresortedMapBuilder<String, AdoptedNamespace> adopted =
            new PresortedMapBuilder<>(AdoptedNamespace::namespace);
    private final PresortedMapBuilder<String, Quota> quotas = new PresortedMapBuilder<>(Quota::namespace);
    private SnapshotHeader header = SnapshotHeader.getDefaultInstance();
    private @Nullable PendingService pending;
    private long records;
    private int section;
    private DigestComparison comparison = DigestComparison.NONE;
    private AccessRecord access = AccessRecord.getDefaultInstance();
    private long lockRevision;
    private LockFence fence = LockFence.NONE;
    private KeyValueImage.Scalars keyScalars = KeyValueImage.Scalars.INITIAL;
    private boolean ended;

    /** Creates a reader whose result shares the data that has not changed with {@code replaced}. */
    StateImageReader(String expectedClusterId, StateImage replaced) {
        this.expectedClusterId = expectedClusterId;
        this.replacedServices = replaced.services();
        this.overrides = new PresortedMapBuilder<>(StatusOverride::scope, replaced.overrides());
        this.weightOverrides = new PresortedMapBuilder<>(WeightOverride::scope, replaced.weightOverrides());
        this.expiries = new PresortedMapBuilder<>(RecentLeaseExpiry::leaseId, replaced.expiries());
        this.requests = new DeduplicationReader(replaced.clients());
        this.replacedLeases = new PresortedMapBuilder<>(ReplacedLease::id, replaced.replacedLeases());
        this.grants =
                new PresortedMapBuilder<>(Grant::principal, replaced.access().grants());
        this.history = new PresortedMapBuilder<>(ChangeHistoryRecord::number, replaced.history());
        this.sessions =
                new PresortedMapBuilder<>(LockSession::id, replaced.locks().sessions());
        this.claims =
                new PresortedMapBuilder<>(LockClaim::position, replaced.locks().claims());
        this.keys = new PresortedMapBuilder<>(KeyValue::key, replaced.keys().entries());
        this.lockDelays =
                new PresortedMapBuilder<>(KeyLockDelay::key, replaced.keys().lockDelays());
    }

    /** Returns the number of records read. */
    long records() {
        return records;
    }

    /** Returns true if the end record has been read. */
    boolean hasEnded() {
        return ended;
    }

    /** Validates the next snapshot record and adds it to the state. */
    void accept(SnapshotRecord proto) {
        int next = section(proto);
        boolean once = proto.hasHeader()
                || proto.hasAgreement()
                || proto.hasAccess()
                || proto.hasLockHeader()
                || proto.hasKeyValueHeader()
                || proto.hasLockFence()
                || proto.hasEnd();
        if ((records == 0) != proto.hasHeader() || next < section || (once && next == section)) {
            throw corrupt(proto, proto.getRecordCase() + " is out of order");
        }
        rejectUnknown(proto);
        if (proto.hasService() || next > section) {
            closeService();
        }
        section = next;
        add(proto);
        records++;
    }

    /** Returns the position of a record's type in the canonical order. */
    private static int section(SnapshotRecord proto) {
        return switch (proto.getRecordCase()) {
            case HEADER -> 1;
            case SERVICE, INSTANCE -> 2;
            case LEASE -> 3;
            case OVERRIDE -> 4;
            case WIDE_OVERRIDE -> 5;
            case LAPSE -> 6;
            case HOLD -> 7;
            case CLIENT -> 8;
            case REQUEST -> 9;
            case REPLACED_LEASE -> 10;
            case AGREEMENT -> 11;
            case ACCESS -> 12;
            case GRANT -> 13;
            case DEED -> 14;
            case LOCK_HEADER -> 15;
            case SESSION -> 16;
            case LOCK_CLAIM -> 17;
            case KEY_VALUE_HEADER -> 18;
            case KEY_VALUE -> 19;
            case TOMBSTONE -> 20;
            case PREFIX_TOMBSTONE -> 21;
            case LOCK_DELAY -> 22;
            case REMOTE -> 23;
            case ADOPTED_NAMESPACE -> 24;
            case LOCK_FENCE -> 25;
            case WEIGHT_OVERRIDE -> 26;
            case QUOTA -> 27;
            case END -> 28;
            case RECORD_NOT_SET -> throw corrupt(proto, "record is missing");
        };
    }

    private void add(SnapshotRecord proto) {
        switch (proto.getRecordCase()) {
            case HEADER -> readHeader(proto.getHeader());
            case SERVICE -> openService(proto.getService());
            case INSTANCE -> addInstance(proto.getInstance());
            case LEASE ->
                leases.append(
                        LeaseCodec.lease(
                                proto.getLease(),
                                keysByLease.get(proto.getLease().getLeaseId())),
                        proto.getLease());
            case OVERRIDE -> overrides.append(CatalogRecordCodec.override(proto.getOverride()), proto);
            case WIDE_OVERRIDE -> overrides.append(CatalogRecordCodec.override(proto.getWideOverride()), proto);
            case LAPSE -> expiries.append(CatalogRecordCodec.expiry(proto.getLapse()), proto);
            case HOLD -> preserved.append(CatalogRecordCodec.preserved(proto.getHold()), proto);
            case CLIENT -> requests.add(proto.getClient());
            case REQUEST -> requests.add(proto.getRequest());
            case REPLACED_LEASE -> replacedLeases.append(LeaseCodec.replacedLease(proto.getReplacedLease()), proto);
            case AGREEMENT -> comparison = ClusterCodec.comparison(proto.getAgreement());
            case ACCESS -> access = proto.getAccess();
            case GRANT -> grants.append(AccessCodec.grant(proto.getGrant()), proto);
            case DEED -> history.append(CatalogRecordCodec.historyRecord(proto.getDeed(), interner), proto);
            case LOCK_HEADER -> {
                rejectUnknown(proto.getLockHeader());
                lockRevision = proto.getLockHeader().getRevision();
            }
            case SESSION -> sessions.append(LockCodec.session(proto.getSession()), proto);
            case LOCK_CLAIM -> claims.append(LockCodec.claim(proto.getLockClaim()), proto);
            case KEY_VALUE_HEADER -> keyScalars = KeyValueCodec.scalars(proto.getKeyValueHeader());
            case KEY_VALUE -> keys.append(KeyValueCodec.entry(proto.getKeyValue()), proto);
            case TOMBSTONE -> tombstones.append(KeyValueCodec.tombstone(proto.getTombstone()), proto);
            case PREFIX_TOMBSTONE ->
                prefixTombstones.append(KeyValueCodec.tombstone(proto.getPrefixTombstone()), proto);
            case LOCK_DELAY -> lockDelays.append(KeyValueCodec.lockDelay(proto.getLockDelay()), proto);
            case REMOTE -> remotes.append(FederationCodec.remote(proto.getRemote()), proto);
            case ADOPTED_NAMESPACE -> adopted.append(FederationCodec.adopted(proto.getAdoptedNamespace()), proto);
            case LOCK_FENCE -> fence = LockCodec.fence(proto.getLockFence());
            case WEIGHT_OVERRIDE ->
                weightOverrides.append(WeightOverrideCodec.override(proto.getWeightOverride()), proto);
            case QUOTA -> quotas.append(QuotaCodec.quota(proto.getQuota()), proto);
            case END -> end(proto.getEnd());
            case RECORD_NOT_SET -> throw corrupt(proto, "record is missing");
        }
    }

    private void readHeader(SnapshotHeader proto) {
        if (proto.getFormat() != StateImageCodec.FORMAT) {
            throw corrupt(
                    proto,
                    "format: " + Integer.toUnsignedString(proto.getFormat()) + " (expected: " + StateImageCodec.FORMAT
                            + "; a newer format requires a newer node version)");
        }
        if (!proto.getClusterId().equals(expectedClusterId)) {
            throw corrupt(proto, "cluster: " + proto.getClusterId() + " (expected: " + expectedClusterId + ')');
        }
        header = proto;
    }

    private void openService(ServiceRecord proto) {
        ServiceKey key = CatalogRecordCodec.service(proto);
        Service replaced = replacedServices.get(key);
        pending = replaced == null
                ? new PendingService(key, proto.getModifiedRevision(), Map.of())
                : new PendingService(replaced.key(), proto.getModifiedRevision(), replaced.instances());
    }

    private void addInstance(InstanceRecord proto) {
        if (pending == null) {
            throw corrupt(proto, "its service is missing");
        }
        Instance instance = CatalogRecordCodec.instance(proto, pending.key, interner, pending.replaced);
        pending.instances.append(instance, proto);
        pending.expired += instance.expired() ? 1 : 0;
        keysByLease.put(instance.leaseId(), instance.key());
    }

    private void closeService() {
        if (pending == null) {
            return;
        }
        if (pending.instances.isEmpty()) {
            throw new CorruptLogException("service " + pending.key + " has no instance");
        }
        PersistentSortedMap<String, Instance> instances = PersistentSortedMap.from(pending.instances);
        Service service = new Service(pending.key, instances, pending.expired, pending.modifiedRevision);
        services.append(service, ServiceRecord.getDefaultInstance());
        pending = null;
    }

    private void end(SnapshotEnd proto) {
        rejectUnknown(proto);
        if (proto.getRecords() != records) {
            throw corrupt(
                    proto, "records: " + Long.toUnsignedString(proto.getRecords()) + " (expected: " + records + ')');
        }
        ended = true;
    }

    /** Returns the state machine after the last record has been read. Verifies that its digest matches the one in the snapshot header. */
    RegistryState state() {
        StateImage read = new StateImage(
                KernelCodec.scalars(header),
                TreePMap.fromSortedMap(services),
                0,
                HostIndex.EMPTY,
                PersistentIdMap.from(leases),
                TreePMap.fromSortedMap(replacedLeases),
                TreePMap.fromSortedMap(overrides),
                TreePMap.fromSortedMap(weightOverrides),
                TreePMap.fromSortedMap(expiries),
                TreePMap.fromSortedMap(preserved),
                requests.clients(),
                comparison,
                AccessCodec.access(access, TreePMap.fromSortedMap(grants)),
                TreePMap.fromSortedMap(history),
                new LockImage(lockRevision, TreePMap.fromSortedMap(sessions), TreePMap.fromSortedMap(claims), fence),
                KeyValueImage.of(
                        keyScalars,
                        TreePMap.fromSortedMap(keys),
                        TreePMap.fromSortedMap(tombstones),
                        TreePMap.fromSortedMap(prefixTombstones),
                        TreePMap.fromSortedMap(lockDelays)),
                FederationImage.of(TreePMap.fromSortedMap(remotes)).withAdopted(TreePMap.fromSortedMap(adopted)),
                QuotaImage.of(TreePMap.fromSortedMap(quotas)),
                0);
        RegistryState state = new RegistryState(read);
        long digest = state.image().digest();
        if (digest != header.getDigest()) {
            throw corrupt(
                    header,
                    "digest: " + Long.toHexString(header.getDigest()) + " (expected: " + Long.toHexString(digest)
                            + ", the digest of the records)");
        }
        return state;
    }

    /** The service whose instances are currently being read. */
    private static final class PendingService {
        private final ServiceKey key;
        private final long modifiedRevision;
        private final Map<String, Instance> replaced;
        private final PresortedMapBuilder<String, Instance> instances =
                new PresortedMapBuilder<>(instance -> instance.key().instanceId());
        private int expired;

        PendingService(ServiceKey key, long modifiedRevision, Map<String, Instance> replaced) {
            this.replaced = replaced;
            this.key = key;
            this.modifiedRevision = modifiedRevision;
        }
    }
}
