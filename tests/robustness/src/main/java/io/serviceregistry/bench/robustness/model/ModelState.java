package io.serviceregistry.bench.robustness.model;

import io.serviceregistry.proto.log.v1.AccessRecord;
import io.serviceregistry.proto.log.v1.ClientRecord;
import io.serviceregistry.proto.log.v1.ClusterSettings;
import io.serviceregistry.proto.log.v1.GrantRecord;
import io.serviceregistry.proto.log.v1.HoldRecord;
import io.serviceregistry.proto.log.v1.InstanceRecord;
import io.serviceregistry.proto.log.v1.KeyValueLimits;
import io.serviceregistry.proto.log.v1.KeyValueRecord;
import io.serviceregistry.proto.log.v1.LapseRecord;
import io.serviceregistry.proto.log.v1.LeaseRecord;
import io.serviceregistry.proto.log.v1.LockClaimRecord;
import io.serviceregistry.proto.log.v1.LoggedCommand;
import io.serviceregistry.proto.log.v1.QuotaRecord;
import io.serviceregistry.proto.log.v1.RemoteRecord;
import io.serviceregistry.proto.log.v1.RequestRecord;
import io.serviceregistry.proto.log.v1.SessionRecord;
import io.serviceregistry.proto.log.v1.SnapshotHeader;
import io.serviceregistry.proto.log.v1.SnapshotRecord;
import io.serviceregistry.proto.log.v1.TombstoneRecord;
import io.serviceregistry.proto.log.v1.WeightOverrideRecord;
import io.serviceregistry.proto.log.v1.WeightScopeRecord;
import io.serviceregistry.proto.v1.ChangeReason;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The mutable state of the model: the tables of docs/internals/model.md, with rows in the snapshot format. */
final class ModelState {
    static final int FIRST_LEVEL = 1;

    /** The node's default settings, which apply until a leader writes its own to the log. */
    private static final ClusterSettings DEFAULTS = ClusterSettings.newBuilder()
            .setGraceMillis(5_000)
            .setRequestWindowMillis(600_000)
            .setMaxRememberedRequests(1_000_000)
            .setMaxInstancesPerService(100_000)
            .setMaxInstances(1_000_000)
            .setStormPercent(50)
            .setStormMinLapses(5)
            .setMaxHoldMillis(600_000)
            .build();

    /** The deduplication key of a request. */
    record RequestKey(String client, long sequence) implements Comparable<RequestKey> {
        @Override
        public int compareTo(RequestKey other) {
            int order = client.compareTo(other.client);
            return order == 0 ? Long.compare(sequence, other.sequence) : order;
        }
    }

    long logIndex;
    long term;
    long revision;
    long wallMillis;
    long nowMillis;
    long nextLeaseId = 1;
    long bootstrapId;
    long graceUntilMillis;
    long startedTerm;
    long evictedUntilMillis;
    int level = FIRST_LEVEL;
    ClusterSettings settings = DEFAULTS;
    AccessRecord access = AccessRecord.getDefaultInstance();

    final NavigableMap<ModelServiceKey, NavigableMap<String, InstanceRecord>> services = new TreeMap<>();
    final SortedMap<ModelServiceKey, Long> modified = new TreeMap<>();
    final SortedMap<Long, LeaseRecord> leases = new TreeMap<>();
    final SortedMap<Long, ModelInstanceKey> replaced = new TreeMap<>();
    final SortedMap<ModelOverrideScope, ModelStatusOverride> overrides = new TreeMap<>();
    final Map<WeightScopeRecord, WeightOverrideRecord> weights = new HashMap<>();
    final SortedMap<Long, LapseRecord> lapses = new TreeMap<>();
    final SortedMap<ModelServiceKey, HoldRecord> holds = new TreeMap<>();
    /** The instances whose removal by the registry is in the change history. The model does not evict from it. */
    final Set<ModelInstanceKey> removedByRegistry = new HashSet<>();

    final Set<String> namespacesWithHistory = new HashSet<>();

    final SortedMap<String, GrantRecord> grants = new TreeMap<>();
    final SortedMap<String, ClientRecord> clients = new TreeMap<>();
    final NavigableMap<RequestKey, RequestRecord> requests = new TreeMap<>();

    long lockRevision;
    boolean restoring;
    long lockWaitUntilMillis;
    final Set<String> unconfirmedRemotes = new TreeSet<>();
    final Set<String> movedNamespaces = new TreeSet<>();
    final SortedMap<Long, SessionRecord> sessions = new TreeMap<>();
    final SortedMap<ModelName, List<LockClaimRecord>> queues = new TreeMap<>();

    long writtenRevision;
    long compactedRevision;
    KeyValueLimits limits = KeyValueLimits.newBuilder()
            .setMaxBytes(32 << 20)
            .setMaxKeys(50_000)
            .setMaxValueBytes(128 << 10)
            .build();
    final SortedMap<ModelName, KeyValueRecord> keys = new TreeMap<>();
    final SortedMap<ModelName, Long> tombstones = new TreeMap<>();
    final SortedMap<ModelName, Long> prefixTombstones = new TreeMap<>();
    final SortedMap<ModelName, Long> lockDelays = new TreeMap<>();

    final SortedMap<String, RemoteRecord> remotes = new TreeMap<>();

    /** The revision at which a command last changed the remotes. Not part of a snapshot. */
    long remotesRevision;

    final Map<String, QuotaRecord> quotas = new HashMap<>();

    /** The size of the instances of each namespace, and that of the names in {@link #replaced}. Summing them for each write is too slow. */
    final Map<String, Long> instanceBytes = new HashMap<>();

    long replacedBytes;

    /**
     * The command of each deduplicated request. Absent for requests loaded from a snapshot, which stores only a node-specific fingerprint.
     */
    final Map<RequestKey, LoggedCommand> commands = new HashMap<>();

    /** Returns the registry time after a duration, or 0 (never) if the duration is 0. */
    long expiryAfter(long afterMillis) {
        return afterMillis == 0 ? 0 : nowMillis + afterMillis;
    }

    /** Returns true if a time from {@link #expiryAfter} has been reached. */
    boolean isDue(long expiresAtMillis) {
        return expiresAtMillis != 0 && expiresAtMillis <= nowMillis;
    }

    /** Grants the next lease to the owner that is set in {@code lease}, and returns its id. */
    long grantLease(LeaseRecord.Builder lease, long ttlMillis) {
        lease.setLeaseId(nextLeaseId++).setTtlMillis(ttlMillis);
        if (ttlMillis != 0) {
            lease.setDeadlineMillis(nowMillis + ttlMillis);
        }
        leases.put(lease.getLeaseId(), lease.build());
        return lease.getLeaseId();
    }

    boolean hasSession(String namespace, long id) {
        SessionRecord session = sessions.get(id);
        return session != null
                && !session.getRevoked()
                && session.getSpec().getName().getNamespace().equals(namespace);
    }

    /** Returns the holder of a lock, followed by its waiters. */
    List<LockClaimRecord> queue(ModelName lock) {
        return queues.getOrDefault(lock, List.of());
    }

    void enqueue(LockClaimRecord claim) {
        queues.computeIfAbsent(ModelName.of(claim.getLock()), none -> new ArrayList<>())
                .add(claim);
    }

    Stream<LockClaimRecord> claims() {
        return queues.values().stream().flatMap(List::stream);
    }

    Stream<InstanceRecord> allInstances() {
        return services.values().stream().flatMap(service -> service.values().stream());
    }

    NavigableMap<String, InstanceRecord> members(ModelServiceKey service) {
        return services.getOrDefault(service, new TreeMap<>());
    }

    int instances() {
        return services.values().stream().mapToInt(Map::size).sum();
    }

    int sizeOf(ModelServiceKey service) {
        return members(service).size();
    }

    Optional<InstanceRecord> find(ModelInstanceKey name) {
        return Optional.ofNullable(members(name.service()).get(name.id()));
    }

    void put(InstanceRecord instance) {
        ModelInstanceKey name = ModelInstanceKey.of(instance);
        store(instance);
        modified.put(name.service(), instance.getModifiedRevision());
    }

    private void store(InstanceRecord instance) {
        ModelInstanceKey name = ModelInstanceKey.of(instance);
        find(name).ifPresent(previous -> count(previous, -1));
        count(instance, 1);
        services.computeIfAbsent(name.service(), none -> new TreeMap<>()).put(name.id(), instance);
    }

    private void count(InstanceRecord instance, int sign) {
        instanceBytes.merge(
                instance.getSpec().getKey().getNamespace(), sign * ModelSizes.instance(instance.getSpec()), Long::sum);
    }

    void addReplaced(long leaseId, ModelInstanceKey name) {
        replaced.put(leaseId, name);
        replacedBytes += ModelSizes.names(name);
    }

    void discardReplaced(Predicate<ModelInstanceKey> selected) {
        replacedBytes -= replaced.values().stream()
                .filter(selected)
                .mapToLong(ModelSizes::names)
                .sum();
        replaced.values().removeIf(selected);
    }

    void evictReplaced() {
        replacedBytes -= ModelSizes.names(Objects.requireNonNull(replaced.remove(replaced.firstKey())));
    }

    void remove(ModelInstanceKey name, long atRevision) {
        NavigableMap<String, InstanceRecord> members = members(name.service());
        find(name).ifPresent(previous -> count(previous, -1));
        if (members.remove(name.id()) != null) {
            modified.put(name.service(), atRevision);
            if (members.isEmpty()) {
                services.remove(name.service());
                modified.remove(name.service());
            }
        }
    }

    static ModelServiceKey serviceOf(LapseRecord lapse) {
        return new ModelServiceKey(lapse.getNamespace(), lapse.getService());
    }

    static ModelServiceKey serviceOf(HoldRecord hold) {
        return new ModelServiceKey(hold.getNamespace(), hold.getService());
    }

    static RequestKey keyOf(RequestRecord request) {
        return new RequestKey(request.getClientId(), request.getSequence());
    }

    void load(SnapshotRecord record) {
        switch (record.getRecordCase()) {
            case HEADER -> load(record.getHeader());
            case SERVICE -> {
                var row = record.getService();
                modified.put(new ModelServiceKey(row.getNamespace(), row.getService()), row.getModifiedRevision());
            }
            case INSTANCE -> store(record.getInstance());
            case LEASE -> leases.put(record.getLease().getLeaseId(), record.getLease());
            case OVERRIDE -> {
                var override = record.getOverride();
                load(new ModelStatusOverride(
                        ModelOverrideScope.of(override.getKey()),
                        override.getStatus(),
                        override.getReason(),
                        override.getOwner(),
                        override.getSetBy(),
                        override.getExpiresAtMillis(),
                        Set.of(),
                        0));
            }
            case WIDE_OVERRIDE -> {
                var override = record.getWideOverride();
                load(new ModelStatusOverride(
                        ModelOverrideScope.of(override.getScope()),
                        override.getStatus(),
                        override.getReason(),
                        override.getOwner(),
                        override.getSetBy(),
                        override.getExpiresAtMillis(),
                        Set.copyOf(override.getExceptServicesList()),
                        override.getVacantMillis()));
            }
            case WEIGHT_OVERRIDE -> weights.put(record.getWeightOverride().getScope(), record.getWeightOverride());
            case QUOTA -> quotas.put(record.getQuota().getNamespace(), record.getQuota());
            case LAPSE -> lapses.put(record.getLapse().getLeaseId(), record.getLapse());
            case HOLD -> holds.put(serviceOf(record.getHold()), record.getHold());
            case CLIENT -> clients.put(record.getClient().getClientId(), record.getClient());
            case REQUEST -> requests.put(keyOf(record.getRequest()), record.getRequest());
            case REPLACED_LEASE ->
                addReplaced(
                        record.getReplacedLease().getLeaseId(),
                        ModelInstanceKey.of(record.getReplacedLease().getKey()));
            case ACCESS -> access = record.getAccess();
            case GRANT -> grants.put(record.getGrant().getWho(), record.getGrant());
            case LOCK_HEADER -> lockRevision = record.getLockHeader().getRevision();
            case SESSION -> sessions.put(record.getSession().getSessionId(), record.getSession());
            case LOCK_CLAIM -> enqueue(record.getLockClaim());
            case KEY_VALUE_HEADER -> {
                writtenRevision = record.getKeyValueHeader().getWrittenRevision();
                compactedRevision = record.getKeyValueHeader().getCompactedRevision();
                limits = record.getKeyValueHeader().getLimits();
            }
            case KEY_VALUE -> keys.put(ModelName.of(record.getKeyValue().getKey()), record.getKeyValue());
            case TOMBSTONE -> load(record.getTombstone(), tombstones);
            case PREFIX_TOMBSTONE -> load(record.getPrefixTombstone(), prefixTombstones);
            case LOCK_DELAY ->
                lockDelays.put(
                        ModelName.of(record.getLockDelay().getKey()),
                        record.getLockDelay().getUntilMillis());
            case REMOTE -> remotes.put(record.getRemote().getName(), record.getRemote());
            case LOCK_FENCE -> {
                restoring = record.getLockFence().getRestoring();
                lockWaitUntilMillis = record.getLockFence().getUntilMillis();
                unconfirmedRemotes.addAll(record.getLockFence().getUnconfirmedRemotesList());
                movedNamespaces.addAll(record.getLockFence().getMovedNamespacesList());
            }
            case DEED -> {
                namespacesWithHistory.add(record.getDeed().getKey().getNamespace());
                if (record.getDeed().getReason() == ChangeReason.CHANGE_REASON_EXPIRED_VALUE) {
                    removedByRegistry.add(ModelInstanceKey.of(record.getDeed().getKey()));
                }
            }
            case AGREEMENT, ADOPTED_NAMESPACE, END -> {}
            case RECORD_NOT_SET -> throw new IllegalArgumentException("snapshot record without content");
        }
    }

    private void load(ModelStatusOverride intent) {
        overrides.put(intent.scope(), intent);
    }

    private static void load(TombstoneRecord tombstone, Map<ModelName, Long> table) {
        table.put(ModelName.of(tombstone.getKey()), tombstone.getRevision());
    }

    private void load(SnapshotHeader header) {
        logIndex = header.getLogIndex();
        term = header.getTerm();
        revision = header.getRevision();
        nowMillis = header.getTimeMillis();
        nextLeaseId = header.getNextLeaseId();
        bootstrapId = header.getFoundingId();
        graceUntilMillis = header.getGraceUntilMillis();
        startedTerm = header.getBegunTerm();
        evictedUntilMillis = header.getForgottenUntilMillis();
        level = header.hasFeatureLevel() ? header.getFeatureLevel() : FIRST_LEVEL;
        settings = header.getSettings();
    }

    InstanceRecord instance(LeaseRecord lease) {
        return instance(ModelInstanceKey.of(lease.getKey()));
    }

    /** Returns an instance that must exist. */
    InstanceRecord instance(ModelInstanceKey name) {
        return find(name).orElseThrow(() -> new IllegalStateException("a lease without its instance " + name));
    }

    /** Returns the earliest registry time at which a lease may expire, or {@code Long.MAX_VALUE} if it has no TTL. */
    long expiresAt(LeaseRecord lease) {
        if (!lease.hasDeadlineMillis()) {
            return Long.MAX_VALUE;
        }
        long deadline = lease.getDeadlineMillis();
        return Math.max(deadline, Math.min(graceUntilMillis, deadline + lease.getTtlMillis()));
    }

    boolean isSuspended(ModelName lock) {
        return lockWaitUntilMillis != 0 || !unconfirmedRemotes.isEmpty() || movedNamespaces.contains(lock.namespace());
    }
}
