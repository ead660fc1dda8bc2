package io.serviceregistry.bench.robustness.checker.linearizability;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A client request on the instances of one service, together with its response. Absent or unknown numbers are 0. */
public sealed interface LinearizabilityOperation {
    /** Returns the id of the instance that the operation targets, or empty if it targets the whole service. */
    Optional<String> instanceId();

    /** An operation that may change one instance. */
    sealed interface Write extends LinearizabilityOperation {
        String instance();

        @Override
        default Optional<String> instanceId() {
            return Optional.of(instance());
        }
    }

    /**
     * The client-supplied fields of an instance that the linearizability check compares.
     *
     * @param value the metadata, as text
     * @param status the reported status
     */
    record Content(String value, String status) {}

    /** The state of an instance as returned by a read. */
    record ObservedInstance(long leaseId, long version, Content content, boolean lapsed, boolean held) {}

    enum Condition {
        NONE,
        IF_ABSENT,
        PREVIOUS_LEASE
    }

    /**
     * A registration and its result.
     *
     * @param ttlNanos the lease TTL, or 0 if the lease never expires
     * @param removeAfterNanos the removal delay after expiry, or a negative value if the instance is never removed
     * @param reason the rejection reason; empty if the registration succeeded or is indeterminate
     * @param leaseId the granted lease or, if rejected, the lease of the existing instance
     */
    record Register(
            String instance,
            Content content,
            Condition condition,
            long previousLeaseId,
            long ttlNanos,
            long removeAfterNanos,
            boolean completed,
            String reason,
            long leaseId)
            implements Write {}

    /**
     * An update of an instance and its result.
     *
     * @param version the instance's revision after a successful update, or its current revision if the update was rejected
     */
    record Update(
            String instance,
            long leaseId,
            long expectedVersion,
            Optional<String> value,
            Optional<String> status,
            boolean completed,
            String reason,
            long version)
            implements Write {}

    /** A deregistration and its result. */
    record Deregister(String instance, long leaseId, boolean completed, String reason) implements Write {}

    /** A lease renewal and its result; {@code status} is empty if the renewal is indeterminate. */
    record Renew(String instance, long leaseId, String status) implements Write {}

    /**
     * An atomic read of one or more instances.
     *
     * @param observed the returned instances, by id
     * @param complete whether an instance that was not returned is known to be absent
     * @param requested the requested instance id, or empty for the whole service
     */
    record Read(Map<String, ObservedInstance> observed, boolean complete, Optional<String> requested)
            implements LinearizabilityOperation {
        public Read {
            observed = Map.copyOf(observed);
        }

        @Override
        public Optional<String> instanceId() {
            return requested;
        }

        /** Splits this read into single-instance reads, one for each given instance whose presence or absence it shows. */
        List<LinearizabilityOperation> split(Collection<String> instances) {
            return instances.stream()
                    .filter(instance -> complete || observed.containsKey(instance))
                    .<LinearizabilityOperation>map(instance -> new Read(
                            observed.containsKey(instance) ? Map.of(instance, observed.get(instance)) : Map.of(),
                            complete,
                            Optional.of(instance)))
                    .toList();
        }
    }
}
