package io.serviceregistry.bench.check.wgl;

import io.serviceregistry.bench.check.wgl.ServiceOperation.Content;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The state of one service in the linearizability search, limited to information that clients can observe. Immutable.
 *
 * @param newestLease the highest lease id known to have been granted
 */
record ServiceState(Map<String, Cell> cells, long newestLease) {
    static final ServiceState EMPTY = new ServiceState(Map.of(), 0);

    /**
     * The state of an existing instance in the linearizability search.
     *
     * @param leaseId the lease id, or 0 if no client has observed it
     * @param version the revision, which is only compared for equality, or 0 if no client has observed it
     * @param renewedNanos the call time of the last renewal, a lower bound for the time at which it took effect
     */
    record Cell(
            long leaseId,
            long version,
            Content content,
            boolean lapsed,
            long ttlNanos,
            long removeAfterNanos,
            long renewedNanos) {
        Cell asLapsed() {
            return new Cell(leaseId, 0, content, true, ttlNanos, removeAfterNanos, renewedNanos);
        }

        /**
         * Returns this instance after a renewal called at {@code nanos}. The latest call time of all its renewals remains a valid lower
         * bound.
         */
        Cell renewed(long nanos) {
            long latest = Math.max(renewedNanos, nanos);
            return new Cell(leaseId, lapsed ? 0 : version, content, false, ttlNanos, removeAfterNanos, latest);
        }

        Cell with(Content newContent, long newVersion) {
            return new Cell(leaseId, newVersion, newContent, lapsed, ttlNanos, removeAfterNanos, renewedNanos);
        }

        /** Returns this instance with the lease id and revision that a client observed, or empty if they contradict the known values. */
        Optional<Cell> known(long seenLease, long seenVersion) {
            boolean possible = (leaseId == 0 || leaseId == seenLease) && (version == 0 || version == seenVersion);
            return possible
                    ? Optional.of(
                            new Cell(seenLease, seenVersion, content, lapsed, ttlNanos, removeAfterNanos, renewedNanos))
                    : Optional.empty();
        }

        /** Returns true if the lease may have expired by the given time. */
        boolean mayLapseBy(long nanos) {
            return ttlNanos != 0 && nanos - renewedNanos >= ttlNanos;
        }

        /** Returns true if the instance may have expired and been removed by the given time. */
        boolean mayBeGoneBy(long nanos) {
            return ttlNanos != 0 && removeAfterNanos >= 0 && nanos - renewedNanos >= ttlNanos + removeAfterNanos;
        }
    }

    Optional<Cell> find(String instance) {
        return Optional.ofNullable(cells.get(instance));
    }

    ServiceState with(String instance, Optional<Cell> cell) {
        Map<String, Cell> next = new TreeMap<>(cells);
        next.remove(instance);
        cell.ifPresent(there -> next.put(instance, there));
        return new ServiceState(next, newestLease);
    }

    ServiceState granted(long leaseId) {
        return new ServiceState(cells, Math.max(newestLease, leaseId));
    }
}
