package io.serviceregistry.bench.robustness.checker.linearizability;

import io.serviceregistry.bench.robustness.checker.linearizability.LinearizabilityOperation.Content;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The state of one service in the linearizability search, limited to information that clients can observe. Immutable.
 *
 * @param newestLease the highest lease id known to have been granted
 */
record LinearizabilityState(Map<String, InstanceState> instances, long newestLease) {
    static final LinearizabilityState EMPTY = new LinearizabilityState(Map.of(), 0);

    /**
     * The state of an existing instance in the linearizability search.
     *
     * @param leaseId the lease id, or 0 if no client has observed it
     * @param version the revision, or 0 if no client has observed it
     * @param renewedNanos the call time of the last renewal, a lower bound for the time at which it took effect
     */
    record InstanceState(
            long leaseId,
            long version,
            Content content,
            boolean expired,
            long ttlNanos,
            long removeAfterNanos,
            long renewedNanos) {
        InstanceState asExpired() {
            return new InstanceState(leaseId, 0, content, true, ttlNanos, removeAfterNanos, renewedNanos);
        }

        /**
         * Returns this instance after a renewal called at {@code nanos}. The latest call time of all its renewals remains a valid lower
         * bound.
         */
        InstanceState renewed(long nanos) {
            long latest = Math.max(renewedNanos, nanos);
            return new InstanceState(
                    leaseId, expired ? 0 : version, content, false, ttlNanos, removeAfterNanos, latest);
        }

        InstanceState with(Content newContent, long newVersion) {
            return new InstanceState(
                    leaseId, newVersion, newContent, expired, ttlNanos, removeAfterNanos, renewedNanos);
        }

        /** Returns this instance with the lease id and revision that a client observed, or empty if they contradict the known values. */
        Optional<InstanceState> observed(long seenLease, long seenVersion) {
            boolean possible = (leaseId == 0 || leaseId == seenLease) && (version == 0 || version == seenVersion);
            return possible
                    ? Optional.of(new InstanceState(
                            seenLease, seenVersion, content, expired, ttlNanos, removeAfterNanos, renewedNanos))
                    : Optional.empty();
        }

        /** Returns true if the lease may have expired by the given time. */
        boolean mayExpireBy(long nanos) {
            return ttlNanos != 0 && nanos - renewedNanos >= ttlNanos;
        }

        /** Returns true if the instance may have expired and been removed by the given time. */
        boolean mayBeRemovedBy(long nanos) {
            return ttlNanos != 0 && removeAfterNanos >= 0 && nanos - renewedNanos >= ttlNanos + removeAfterNanos;
        }
    }

    Optional<InstanceState> find(String instance) {
        return Optional.ofNullable(instances.get(instance));
    }

    LinearizabilityState with(String instance, Optional<InstanceState> cell) {
        Map<String, InstanceState> next = new TreeMap<>(instances);
        next.remove(instance);
        cell.ifPresent(there -> next.put(instance, there));
        return new LinearizabilityState(next, newestLease);
    }

    LinearizabilityState granted(long leaseId) {
        return new LinearizabilityState(instances, Math.max(newestLease, leaseId));
    }
}
