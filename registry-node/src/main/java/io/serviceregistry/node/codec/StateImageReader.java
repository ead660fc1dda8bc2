package io.serviceregistry.node.codec;

import io.serviceregistry.node.core.access.Grant;
import io.serviceregistry.node.core.catalog.HistoryRecord;
import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.StatusOverride;
import io.serviceregistry.node.core.catalog.state.PreservedService;
import io.serviceregistry.node.core.catalog.state.RecentExpiry;
import io.serviceregistry.node.core.catalog.state.Service;
import io.serviceregistry.node.core.cluster.state.DigestComparison;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.kernel.ClientSession;
import io.serviceregistry.node.core.kernel.CompletedRequest;
import io.serviceregistry.node.core.kernel.PersistentIdMap;
import io.serviceregistry.node.core.lease.Lease;
import io.serviceregistry.node.core.lease.state.ReplacedLease;
import io.serviceregistry.node.core.state.RegistryState;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.proto.log.v1.AccessRecord;
import io.serviceregistry.proto.log.v1.InstanceRecord;
import io.serviceregistry.proto.log.v1.LeaseRecord;
import io.serviceregistry.proto.log.v1.ReplacedLeaseRecord;
import io.serviceregistry.proto.log.v1.RequestRecord;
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
    private final ValueInterner interner = new ValueInterner();
    private final PresortedMapBuilder<ServiceKey, Service> services = new PresortedMapBuilder<>();
    private final Map<Long, InstanceKey> keysByLease = new HashMap<>();
    private final PresortedMapBuilder<Long, Lease> leases = new PresortedMapBuilder<>();
    private final PresortedMapBuilder<OverrideScope, StatusOverride> overrides = new PresortedMapBuilder<>();
    private final PresortedMapBuilder<Long, RecentExpiry> expiries = new PresortedMapBuilder<>();
    private final PresortedMapBuilder<ServiceKey, PreservedService> preserved = new PresortedMapBuilder<>();
    private final PresortedMapBuilder<String, ClientSession> clients = new PresortedMapBuilder<>();
    private final PresortedMapBuilder<CompletedRequest.Key, CompletedRequest> requests = new PresortedMapBuilder<>();
    private final PresortedMapBuilder<Long, ReplacedLease> replacedLeases = new PresortedMapBuilder<>();
    private final PresortedMapBuilder<String, Grant> grants = new PresortedMapBuilder<>();
    private final PresortedMapBuilder<Long, HistoryRecord> history = new PresortedMapBuilder<>();
    private final Map<String, String> clientIds = new HashMap<>();
    private SnapshotHeader header = SnapshotHeader.getDefaultInstance();
    private @Nullable PendingService pending;
    private long records;
    private int section;
    private DigestComparison comparison = DigestComparison.NONE;
    private AccessRecord access = AccessRecord.getDefaultInstance();
    private boolean ended;

    StateImageReader(String expectedClusterId) {
        this.expectedClusterId = expectedClusterId;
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
        boolean once = proto.hasHeader() || proto.hasAgreement() || proto.hasAccess() || proto.hasEnd();
        if ((records == 0) != proto.hasHeader() || next < section || (once && next == section)) {
            throw FieldChecks.corrupt(proto, proto.getRecordCase() + " is out of order");
        }
        FieldChecks.rejectUnknown(proto);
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
            case END -> 15;
            case RECORD_NOT_SET -> throw FieldChecks.corrupt(proto, "record is missing");
        };
    }

    private void add(SnapshotRecord proto) {
        switch (proto.getRecordCase()) {
            case HEADER -> readHeader(proto.getHeader());
            case SERVICE -> openService(proto.getService());
            case INSTANCE -> addInstance(proto.getInstance());
            case LEASE -> addLease(proto.getLease());
            case OVERRIDE -> {
                StatusOverride override = SnapshotRecordCodec.override(proto.getOverride());
                overrides.append(override.scope(), override, proto);
            }
            case WIDE_OVERRIDE -> {
                StatusOverride override = SnapshotRecordCodec.override(proto.getWideOverride());
                overrides.append(override.scope(), override, proto);
            }
            case LAPSE -> {
                RecentExpiry expiry = SnapshotRecordCodec.expiry(proto.getLapse());
                expiries.append(expiry.leaseId(), expiry, proto);
            }
            case HOLD -> {
                PreservedService hold = SnapshotRecordCodec.preserved(proto.getHold());
                preserved.append(hold.service(), hold, proto);
            }
            case CLIENT -> {
                ClientSession client = SnapshotRecordCodec.client(proto.getClient());
                clients.append(client.id(), client, proto);
                clientIds.put(client.id(), client.id());
            }
            case REQUEST -> addRequest(proto.getRequest());
            case REPLACED_LEASE -> addReplacedLease(proto.getReplacedLease());
            case AGREEMENT -> comparison = SnapshotRecordCodec.comparison(proto.getAgreement());
            case ACCESS -> access = proto.getAccess();
            case GRANT -> grants.append(proto.getGrant().getWho(), AccessCodec.grant(proto.getGrant()), proto);
            case DEED ->
                history.append(
                        proto.getDeed().getNumber(), AccessCodec.historyRecord(proto.getDeed(), interner), proto);
            case END -> end(proto.getEnd());
            case RECORD_NOT_SET -> throw FieldChecks.corrupt(proto, "record is missing");
        }
    }

    private void readHeader(SnapshotHeader proto) {
        if (proto.getFormat() != StateImageCodec.FORMAT) {
            throw FieldChecks.corrupt(
                    proto,
                    "format: " + Integer.toUnsignedString(proto.getFormat()) + " (expected: " + StateImageCodec.FORMAT
                            + "; a newer format requires a newer node version)");
        }
        if (!proto.getClusterId().equals(expectedClusterId)) {
            throw FieldChecks.corrupt(
                    proto, "cluster: " + proto.getClusterId() + " (expected: " + expectedClusterId + ')');
        }
        header = proto;
    }

    private void openService(ServiceRecord proto) {
        pending = new PendingService(SnapshotRecordCodec.service(proto), proto.getModifiedRevision());
    }

    private void addInstance(InstanceRecord proto) {
        if (pending == null) {
            throw FieldChecks.corrupt(proto, "its service is missing");
        }
        Instance instance = SnapshotRecordCodec.instance(proto, pending.key, interner);
        pending.instances.append(instance.key().instanceId(), instance, proto);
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
        TreePMap<String, Instance> instances = TreePMap.fromSortedMap(pending.instances);
        Service service = new Service(pending.key, instances, pending.expired, pending.modifiedRevision);
        services.append(service.key(), service, ServiceRecord.getDefaultInstance());
        pending = null;
    }

    private void addLease(LeaseRecord proto) {
        FieldChecks.require(proto.hasKey(), proto, "key");
        leases.append(proto.getLeaseId(), SnapshotRecordCodec.lease(proto, leaseKey(proto)), proto);
    }

    /** Returns the instance key of a lease record, reusing the instance's key object if they are equal. */
    private InstanceKey leaseKey(LeaseRecord proto) {
        InstanceKey known = keysByLease.get(proto.getLeaseId());
        if (known == null) {
            return ModelCodec.key(proto.getKey());
        }
        InstanceKey key = ModelCodec.key(proto.getKey(), known.service());
        return key.equals(known) ? known : key;
    }

    private void addReplacedLease(ReplacedLeaseRecord proto) {
        ReplacedLease lease = SnapshotRecordCodec.replacedLease(proto);
        replacedLeases.append(lease.id(), lease, proto);
    }

    private void addRequest(RequestRecord proto) {
        CompletedRequest request =
                SnapshotRecordCodec.request(proto, clientIds.getOrDefault(proto.getClientId(), proto.getClientId()));
        requests.append(request.key(), request, proto);
    }

    private void end(SnapshotEnd proto) {
        FieldChecks.rejectUnknown(proto);
        if (proto.getRecords() != records) {
            throw FieldChecks.corrupt(
                    proto, "records: " + Long.toUnsignedString(proto.getRecords()) + " (expected: " + records + ')');
        }
        ended = true;
    }

    /** Returns the state machine after the last record has been read. Verifies that its digest matches the one in the snapshot header. */
    RegistryState state() {
        StateImage read = new StateImage(
                SnapshotRecordCodec.scalars(header),
                TreePMap.fromSortedMap(services),
                0,
                PersistentIdMap.from(leases),
                TreePMap.fromSortedMap(replacedLeases),
                TreePMap.fromSortedMap(overrides),
                TreePMap.fromSortedMap(expiries),
                TreePMap.fromSortedMap(preserved),
                TreePMap.fromSortedMap(clients),
                TreePMap.fromSortedMap(requests),
                comparison,
                AccessCodec.access(access, TreePMap.fromSortedMap(grants)),
                TreePMap.fromSortedMap(history),
                0);
        RegistryState state = new RegistryState(read);
        long digest = state.image().digest();
        if (digest != header.getDigest()) {
            throw FieldChecks.corrupt(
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
        private final PresortedMapBuilder<String, Instance> instances = new PresortedMapBuilder<>();
        private int expired;

        PendingService(ServiceKey key, long modifiedRevision) {
            this.key = key;
            this.modifiedRevision = modifiedRevision;
        }
    }
}
