package io.serviceregistry.bench.robustness.checker;

import io.serviceregistry.bench.robustness.checker.linearizability.LinearizabilityOperation;
import io.serviceregistry.bench.robustness.checker.linearizability.LinearizabilityOperation.Condition;
import io.serviceregistry.bench.robustness.checker.linearizability.LinearizabilityOperation.Content;
import io.serviceregistry.bench.robustness.checker.linearizability.LinearizabilityOperation.ObservedInstance;
import io.serviceregistry.bench.robustness.checker.linearizability.LinearizabilityOperation.Read;
import io.serviceregistry.bench.robustness.checker.linearizability.LinearizabilityOperation.Renew;
import io.serviceregistry.bench.robustness.checker.linearizability.TimedOperation;
import io.serviceregistry.bench.robustness.history.HistoryOp;
import io.serviceregistry.bench.robustness.model.ModelInstanceKey;
import io.serviceregistry.bench.robustness.model.ModelServiceKey;
import io.serviceregistry.proto.v1.DeregisterRequest;
import io.serviceregistry.proto.v1.DiscoverResponse;
import io.serviceregistry.proto.v1.EffectiveStatus;
import io.serviceregistry.proto.v1.GetInstanceResponse;
import io.serviceregistry.proto.v1.Instance;
import io.serviceregistry.proto.v1.InstanceFilter;
import io.serviceregistry.proto.v1.InstanceKey;
import io.serviceregistry.proto.v1.LeasePolicy;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.RegisterResponse;
import io.serviceregistry.proto.v1.RenewResponse;
import io.serviceregistry.proto.v1.Renewal;
import io.serviceregistry.proto.v1.ReportedStatus;
import io.serviceregistry.proto.v1.UpdateRequest;
import io.serviceregistry.proto.v1.UpdateResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Splits a history into partitions that can be checked for linearizability independently: one per service, or one per instance if no client
 * read the whole service. Possibly stale reads, failed reads and service listings are omitted. Services with status overrides,
 * self-preservation, health checks or weight updates are skipped, because client operations alone do not determine their state.
 */
final class HistoryPartitioner {
    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final long DEFAULT_TTL_MILLIS = 15_000;
    private static final long DEFAULT_REMOVAL_MILLIS = 60_000;
    private static final Set<String> MODELED_REASONS =
            Set.of("", "INSTANCE_EXISTS", "LEASE_REPLACED", "LEASE_UNKNOWN", "INSTANCE_NOT_FOUND", "REVISION_MISMATCH");

    private final Map<Long, ModelInstanceKey> instanceByLease = new HashMap<>();
    private final SortedMap<ModelServiceKey, List<TimedOperation<LinearizabilityOperation>>> services = new TreeMap<>();
    private final Set<ModelServiceKey> unsupported = new TreeSet<>();

    private HistoryPartitioner(List<HistoryOp> operations) {
        operations.forEach(this::indexLeases);
        operations.stream()
                .filter(op -> op.isLinearizable() && !op.isNotApplied())
                .forEach(this::add);
    }

    /** Returns the partitions of a history, keyed by service or instance name. */
    static SortedMap<String, List<TimedOperation<LinearizabilityOperation>>> of(List<HistoryOp> operations) {
        HistoryPartitioner partitions = new HistoryPartitioner(operations);
        SortedMap<String, List<TimedOperation<LinearizabilityOperation>>> parts = new TreeMap<>();
        partitions.services.forEach((service, calls) -> {
            if (!partitions.unsupported.contains(service)) {
                boolean whole = calls.stream()
                        .anyMatch(call -> call.operation().instanceId().isEmpty());
                for (var call : calls) {
                    String part = whole
                            ? service.toString()
                            : service + "/" + call.operation().instanceId().orElseThrow();
                    parts.computeIfAbsent(part, name -> new ArrayList<>()).add(call);
                }
            }
        });
        return parts;
    }

    /** Learns from a response which instance each lease id belongs to, and which services must be skipped. */
    private void indexLeases(HistoryOp op) {
        if (op.isSuccess() && op.response() instanceof RegisterResponse registered) {
            InstanceKey key = op.register().getInstance().getKey();
            instanceByLease.put(registered.getLeaseId(), ModelInstanceKey.of(key));
        } else if (op.isSuccess() && op.response() instanceof GetInstanceResponse got) {
            indexLeases(got.getInstance());
        } else if (op.isSuccess() && op.response() instanceof DiscoverResponse found) {
            found.getInstancesList().forEach(this::indexLeases);
        }
    }

    private void indexLeases(Instance instance) {
        ModelInstanceKey name = ModelInstanceKey.of(instance.getSpec().getKey());
        instanceByLease.put(instance.getLeaseId(), name);
        if (instance.getHeld() || instance.hasOverride() || instance.getSpec().getChecksCount() > 0) {
            unsupported.add(name.service());
        }
    }

    private void add(HistoryOp op) {
        boolean known = op.isOk() && MODELED_REASONS.contains(op.record().getReason());
        boolean indeterminate = op.kind().isWrite()
                && (op.isIndeterminate() || op.record().getReason().equals("REQUEST_TOO_OLD"));
        if (!known && !indeterminate) {
            return; // rejected for a reason unrelated to the instance, so it had no effect
        }
        switch (op.kind()) {
            case REGISTER -> register(op, op.register(), known);
            case RENEW -> renew(op, known);
            case UPDATE -> update(op, op.update(), known);
            case DEREGISTER -> deregister(op, op.deregister(), known);
            case GET -> {
                InstanceKey key = op.get().getKey();
                Map<String, ObservedInstance> seen = op.isSuccess()
                        ? Map.of(key.getInstanceId(), seen(((GetInstanceResponse) op.response()).getInstance()))
                        : Map.of();
                add(op, service(key), new Read(seen, true, Optional.of(key.getInstanceId())));
            }
            case DISCOVER -> discover(op);
            default -> {} // a listing spans several services, and locks and keys belong to none
        }
    }

    private void register(HistoryOp op, RegisterRequest request, boolean completed) {
        InstanceKey key = request.getInstance().getKey();
        LeasePolicy lease = request.getInstance().getLease();
        long ttlMillis = lease.getNoTtl() ? 0 : lease.hasTtlMillis() ? lease.getTtlMillis() : DEFAULT_TTL_MILLIS;
        long removalMillis = lease.getNeverRemove()
                ? -1
                : lease.hasRemoveAfterMillis() ? lease.getRemoveAfterMillis() : DEFAULT_REMOVAL_MILLIS;
        long detail = op.record().getDetail();
        ReportedStatus status = request.getInstance().getStatus();
        ReportedStatus stored =
                status == ReportedStatus.REPORTED_STATUS_UNSPECIFIED ? ReportedStatus.REPORTED_STATUS_UP : status;
        Condition ifPresent = request.hasPreviousLeaseId() ? Condition.PREVIOUS_LEASE : Condition.NONE;
        var register = new LinearizabilityOperation.Register(
                key.getInstanceId(),
                new Content(text(request.getInstance().getMetadataMap()), stored.name()),
                request.getIfAbsent() ? Condition.IF_ABSENT : ifPresent,
                request.getPreviousLeaseId(),
                ttlMillis * NANOS_PER_MILLI,
                removalMillis < 0 ? -1 : removalMillis * NANOS_PER_MILLI,
                completed,
                reason(op, completed),
                op.isSuccess() ? ((RegisterResponse) op.response()).getLeaseId() : detail);
        add(op, service(key), register);
    }

    private void renew(HistoryOp op, boolean completed) {
        Map<Long, String> statuses = new HashMap<>();
        if (completed) {
            for (Renewal one : ((RenewResponse) op.response()).getRenewalsList()) {
                statuses.put(one.getLeaseId(), one.getStatus().name().substring("RENEWAL_STATUS_".length()));
            }
        }
        for (long leaseId : op.renew().getLeaseIdsList()) {
            ModelInstanceKey name = instanceByLease.get(leaseId);
            if (name != null) {
                add(op, name.service(), new Renew(name.id(), leaseId, statuses.getOrDefault(leaseId, "")));
            }
        }
    }

    private void update(HistoryOp op, UpdateRequest request, boolean completed) {
        if (request.hasChecks() || request.hasWeight()) {
            unsupported.add(service(request.getKey()));
        }
        String metadata = text(request.getMetadata().getEntriesMap());
        long detail = op.record().getDetail();
        var update = new LinearizabilityOperation.Update(
                request.getKey().getInstanceId(),
                request.getLeaseId(),
                request.getExpectedRevision(),
                request.hasMetadata() ? Optional.of(metadata) : Optional.empty(),
                request.getStatusValue() == 0
                        ? Optional.empty()
                        : Optional.of(request.getStatus().name()),
                completed,
                reason(op, completed),
                op.isSuccess() ? ((UpdateResponse) op.response()).getModifiedRevision() : detail);
        add(op, service(request.getKey()), update);
    }

    private void deregister(HistoryOp op, DeregisterRequest request, boolean completed) {
        String id = request.getKey().getInstanceId();
        var deregister =
                new LinearizabilityOperation.Deregister(id, request.getLeaseId(), completed, reason(op, completed));
        add(op, service(request.getKey()), deregister);
    }

    private static String reason(HistoryOp op, boolean completed) {
        return completed ? op.record().getReason() : "";
    }

    private void discover(HistoryOp op) {
        Map<String, ObservedInstance> seen = new HashMap<>();
        DiscoverResponse response = (DiscoverResponse) op.response();
        response.getInstancesList()
                .forEach(instance -> seen.put(instance.getSpec().getKey().getInstanceId(), seen(instance)));
        var request = op.discover();
        boolean complete = request.getFilter() == InstanceFilter.INSTANCE_FILTER_ALL
                && request.getSelector().isEmpty()
                && request.getPreferredZone().isEmpty()
                && request.getPageToken().isEmpty()
                && response.getNextPageToken().isEmpty();
        ModelServiceKey service = ModelInstanceKey.ofService(request.getNamespace(), request.getService());
        add(op, service, new Read(seen, complete, Optional.empty()));
    }

    private void add(HistoryOp op, ModelServiceKey service, LinearizabilityOperation operation) {
        boolean indeterminate = op.isIndeterminate() || op.record().getReason().equals("REQUEST_TOO_OLD");
        var call = new TimedOperation<>(
                operation, op.callNanos(), indeterminate ? TimedOperation.NEVER : op.returnNanos());
        services.computeIfAbsent(service, none -> new ArrayList<>()).add(call);
    }

    private static ObservedInstance seen(Instance instance) {
        var spec = instance.getSpec();
        var content = new Content(text(spec.getMetadataMap()), spec.getStatus().name());
        boolean expired = instance.getStatus() == EffectiveStatus.EFFECTIVE_STATUS_LAPSED;
        return new ObservedInstance(
                instance.getLeaseId(), instance.getModifiedRevision(), content, expired, instance.getHeld());
    }

    private static ModelServiceKey service(InstanceKey key) {
        return ModelInstanceKey.of(key).service();
    }

    private static String text(Map<String, String> metadata) {
        return new TreeMap<>(metadata).toString();
    }
}
