package io.serviceregistry.bench.robustness.workload;

import io.serviceregistry.proto.v1.Consistency;
import io.serviceregistry.proto.v1.DeregisterRequest;
import io.serviceregistry.proto.v1.DiscoverRequest;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import io.serviceregistry.proto.v1.GetInstanceRequest;
import io.serviceregistry.proto.v1.GetInstanceResponse;
import io.serviceregistry.proto.v1.InstanceFilter;
import io.serviceregistry.proto.v1.InstanceKey;
import io.serviceregistry.proto.v1.InstanceSpec;
import io.serviceregistry.proto.v1.LeasePolicy;
import io.serviceregistry.proto.v1.ListServicesRequest;
import io.serviceregistry.proto.v1.Metadata;
import io.serviceregistry.proto.v1.ReadOptions;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.RegisterResponse;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import io.serviceregistry.proto.v1.RenewRequest;
import io.serviceregistry.proto.v1.ReportedStatus;
import io.serviceregistry.proto.v1.UpdateRequest;
import io.serviceregistry.proto.v1.UpdateResponse;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/**
 * A sequential client that performs random operations on a few contended instances, through healthy and faulty nodes, and records them in
 * the history. Many are rejected by design, because another client has replaced the lease or changed the revision.
 */
public final class RandomOperationClient {
    private static final int INSTANCES = 3;
    private static final int MIN_PADDING = 1_000;
    private static final int MAX_PADDING = 3_000;

    private final int number;
    private final RecordingClient client;
    private final ContendedServiceNames services;
    private final long maxThinkNanos;
    private final HistoryRecorder history;
    private final RandomGenerator random;
    private final Map<InstanceKey, Long> leases = new HashMap<>();
    private final Map<InstanceKey, Long> revisions = new HashMap<>();
    private int values;

    /**
     * @param maxThink the maximum think time between a response and the next request
     */
    public RandomOperationClient(
            int number,
            List<SingleNodeClient> nodes,
            ContendedServiceNames services,
            Duration maxThink,
            HistoryRecorder history,
            RandomGenerator random) {
        this.number = number;
        this.client = new RecordingClient(number, nodes, history, random);
        this.services = services;
        this.maxThinkNanos = maxThink.toNanos();
        this.history = history;
        this.random = random;
    }

    /** Stops the client after its current operation. */
    public void stop() {
        client.stop();
    }

    /** Performs operations of all kinds until stopped, but only while {@code enabled} is true. */
    public void run(BooleanSupplier enabled) {
        while (!client.isStopping()) {
            LockSupport.parkNanos(random.nextLong(maxThinkNanos));
            if (enabled.getAsBoolean() && client.hasNodeInUse()) {
                step(key());
            }
        }
    }

    /** Like {@link #run}, but only registers instances whose log entries span several sectors, without a pause. */
    public void runLargeWrites(BooleanSupplier enabled) {
        while (!client.isStopping()) {
            if (enabled.getAsBoolean()) {
                register(key(), "x".repeat(random.nextInt(MIN_PADDING, MAX_PADDING)));
            } else {
                LockSupport.parkNanos(maxThinkNanos);
            }
        }
    }

    private InstanceKey key() {
        return InstanceKey.newBuilder()
                .setService(services.any(history.nanos(), random))
                .setInstanceId("i" + random.nextInt(INSTANCES))
                .build();
    }

    private void step(InstanceKey key) {
        int choice = random.nextInt(100);
        if (choice < 22) {
            register(key, "");
        } else if (choice < 44) {
            renew(key);
        } else if (choice < 58) {
            update(key);
        } else if (choice < 64) {
            deregister(key);
        } else if (choice < 80) {
            get(key);
        } else if (choice < 99) {
            discover(key);
        } else {
            list();
        }
    }

    private void register(InstanceKey key, String padding) {
        LeasePolicy.Builder lease = LeasePolicy.newBuilder();
        switch (random.nextInt(4)) {
            case 0 -> lease.setNoTtl(true);
            case 1 -> lease.setTtlMillis(1_000).setRemoveAfterMillis(0);
            case 2 -> lease.setTtlMillis(1_000 + random.nextInt(1_000)).setRemoveAfterMillis(700);
            default -> lease.setTtlMillis(1_500).setNeverRemove(true);
        }
        RegisterRequest.Builder request = RegisterRequest.newBuilder()
                .setRequestId(client.nextId())
                .setInstance(InstanceSpec.newBuilder()
                        .setKey(key)
                        .putMetadata("value", number + "-" + ++values + padding)
                        .setLease(lease));
        int choice = random.nextInt(10);
        if (choice < 3) {
            request.setIfAbsent(true);
        } else if (choice < 6 && leases.containsKey(key)) {
            request.setPreviousLeaseId(leases.get(key));
        }
        RegisterResponse granted = client.perform(RegistrationServiceGrpc.getRegisterMethod(), request.build());
        if (granted != null) {
            leases.put(key, granted.getLeaseId());
            revisions.put(key, granted.getHeader().getRevision());
        }
    }

    private void renew(InstanceKey key) {
        RenewRequest.Builder request = RenewRequest.newBuilder();
        leases.forEach((held, lease) -> {
            if (held.equals(key) || (held.getService().equals(key.getService()) && random.nextInt(3) == 0)) {
                request.addLeaseIds(lease);
            }
        });
        if (request.getLeaseIdsCount() > 0) {
            client.perform(RegistrationServiceGrpc.getRenewMethod(), request.build());
        }
    }

    private void update(InstanceKey key) {
        var request = UpdateRequest.newBuilder().setRequestId(client.nextId()).setKey(key);
        if (leases.containsKey(key) && random.nextBoolean()) {
            request.setLeaseId(leases.get(key));
        }
        if (revisions.containsKey(key) && random.nextBoolean()) {
            request.setExpectedRevision(revisions.get(key));
        }
        if (random.nextInt(3) > 0) {
            request.setMetadata(Metadata.newBuilder().putEntries("value", number + "-" + ++values));
        } else {
            request.setStatus(
                    random.nextBoolean() ? ReportedStatus.REPORTED_STATUS_DRAINING : ReportedStatus.REPORTED_STATUS_UP);
        }
        UpdateResponse updated = client.perform(RegistrationServiceGrpc.getUpdateMethod(), request.build());
        if (updated != null) {
            revisions.put(key, updated.getModifiedRevision());
        }
    }

    private void deregister(InstanceKey key) {
        var request =
                DeregisterRequest.newBuilder().setRequestId(client.nextId()).setKey(key);
        if (leases.containsKey(key) && random.nextInt(4) > 0) {
            request.setLeaseId(leases.get(key));
        }
        client.perform(RegistrationServiceGrpc.getDeregisterMethod(), request.build());
    }

    private void get(InstanceKey key) {
        var request = GetInstanceRequest.newBuilder().setKey(key).setRead(randomReadOptions());
        GetInstanceResponse found = client.perform(DiscoveryServiceGrpc.getGetInstanceMethod(), request.build());
        if (found != null) {
            revisions.put(key, found.getInstance().getModifiedRevision());
        }
    }

    private void discover(InstanceKey key) {
        InstanceFilter filter = random.nextInt(3) > 0
                ? InstanceFilter.INSTANCE_FILTER_ALL
                : random.nextBoolean() ? InstanceFilter.INSTANCE_FILTER_ALIVE : InstanceFilter.INSTANCE_FILTER_HEALTHY;
        DiscoverRequest request = DiscoverRequest.newBuilder()
                .setService(key.getService())
                .setFilter(filter)
                .setWithoutLeaseState(random.nextBoolean())
                .setRead(randomReadOptions())
                .build();
        client.perform(DiscoveryServiceGrpc.getDiscoverMethod(), request);
    }

    private void list() {
        var request = ListServicesRequest.newBuilder().setPageSize(1_000).setRead(randomReadOptions());
        client.perform(DiscoveryServiceGrpc.getListServicesMethod(), request.build());
    }

    private ReadOptions randomReadOptions() {
        ReadOptions.Builder read = ReadOptions.newBuilder();
        switch (random.nextInt(8)) {
            case 0 -> read.setConsistency(Consistency.CONSISTENCY_AT_LEAST).setMinRevision(client.revision());
            case 1 -> read.setConsistency(Consistency.CONSISTENCY_LOCAL);
            case 2 -> read.setConsistency(Consistency.CONSISTENCY_LOCAL).setMaxAgeMillis(500 + random.nextInt(2_000));
            default -> {} // linearizable
        }
        return read.build();
    }
}
