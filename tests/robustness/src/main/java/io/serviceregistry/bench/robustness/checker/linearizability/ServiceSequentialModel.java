package io.serviceregistry.bench.robustness.checker.linearizability;

import io.serviceregistry.bench.robustness.checker.linearizability.LinearizabilityChecker.SearchResult;
import io.serviceregistry.bench.robustness.checker.linearizability.LinearizabilityOperation.Condition;
import io.serviceregistry.bench.robustness.checker.linearizability.LinearizabilityOperation.Content;
import io.serviceregistry.bench.robustness.checker.linearizability.LinearizabilityOperation.Deregister;
import io.serviceregistry.bench.robustness.checker.linearizability.LinearizabilityOperation.ObservedInstance;
import io.serviceregistry.bench.robustness.checker.linearizability.LinearizabilityOperation.Read;
import io.serviceregistry.bench.robustness.checker.linearizability.LinearizabilityOperation.Register;
import io.serviceregistry.bench.robustness.checker.linearizability.LinearizabilityOperation.Renew;
import io.serviceregistry.bench.robustness.checker.linearizability.LinearizabilityOperation.Update;
import io.serviceregistry.bench.robustness.checker.linearizability.LinearizabilityOperation.Write;
import io.serviceregistry.bench.robustness.checker.linearizability.LinearizabilityState.InstanceState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The sequential specification (docs/internals/model.md) of one service's instances, as far as clients can observe it. Expiry and removal are
 * nondeterministic: a lease may expire one TTL after its last renewal was sent, and the instance may be removed after the removal delay
 * too. {@link io.serviceregistry.bench.robustness.checker.LeaseExpiryChecker} checks that they happen on time. The lease id and revision that an indeterminate
 * operation produced stay unknown until a client observes them. The revision of an expired instance may advance at any time, because
 * self-preservation can start and end between two reads.
 *
 * <p>This is slightly weaker than the model: it does not distinguish a replaced lease from an unknown one. An indeterminate operation is
 * treated as either successful or never executed.
 */
public final class ServiceSequentialModel
        implements SequentialSpecification<LinearizabilityState, LinearizabilityOperation> {
    private static final String NO_ERROR = "";

    private final Set<String> instances;

    private ServiceSequentialModel(Set<String> instances) {
        this.instances = Set.copyOf(instances);
    }

    /** Returns the specification for the instances that the given operations refer to. */
    static ServiceSequentialModel of(Collection<LinearizabilityOperation> operations) {
        Set<String> instances = new HashSet<>();
        for (LinearizabilityOperation operation : operations) {
            operation.instanceId().ifPresent(instances::add);
            if (operation instanceof Read read) {
                instances.addAll(read.observed().keySet());
            }
        }
        return new ServiceSequentialModel(instances);
    }

    public static SearchResult<LinearizabilityOperation> check(
            List<TimedOperation<LinearizabilityOperation>> calls, long maxTries) {
        return LinearizabilityChecker.check(
                of(calls.stream().map(TimedOperation::operation).toList()), calls, maxTries);
    }

    @Override
    public List<LinearizabilityOperation> parts(LinearizabilityOperation operation) {
        return operation instanceof Read read && read.requested().isEmpty()
                ? read.split(instances)
                : List.of(operation);
    }

    @Override
    public boolean sameKey(LinearizabilityOperation one, LinearizabilityOperation other) {
        return one.instanceId().equals(other.instanceId());
    }

    @Override
    public LinearizabilityState initial() {
        return LinearizabilityState.EMPTY;
    }

    @Override
    public List<LinearizabilityState> next(
            LinearizabilityState state, LinearizabilityOperation operation, long callNanos, long byNanos) {
        if (!(operation instanceof Write write)) {
            return read(state, (Read) operation, byNanos).map(List::of).orElse(List.of());
        }
        List<LinearizabilityState> next = new ArrayList<>();
        for (Optional<InstanceState> cell : possibleStates(state.find(write.instance()), byNanos)) {
            LinearizabilityState before = state.with(write.instance(), cell);
            if (write instanceof Register register) {
                register(before, register, callNanos, next);
            } else if (write instanceof Update update) {
                update(before, update, next);
            } else if (write instanceof Deregister deregister) {
                deregister(before, deregister, next);
            } else if (write instanceof Renew renew) {
                renew(before, renew, callNanos, next);
            }
        }
        return next;
    }

    /** Returns the states that an instance may be in at the given time without any operation: unchanged, expired or removed. */
    private static List<Optional<InstanceState>> possibleStates(Optional<InstanceState> cell, long byNanos) {
        List<Optional<InstanceState>> possibleStates = new ArrayList<>(List.of(cell));
        cell.filter(present -> present.expired() ? present.version() != 0 : present.mayExpireBy(byNanos))
                .ifPresent(present -> possibleStates.add(Optional.of(present.asExpired())));
        cell.filter(present -> present.mayBeRemovedBy(byNanos))
                .ifPresent(present -> possibleStates.add(Optional.empty()));
        return possibleStates;
    }

    private static void register(
            LinearizabilityState state, Register operation, long callNanos, List<LinearizabilityState> next) {
        Optional<InstanceState> cell = state.find(operation.instance());
        long currentLease = cell.map(InstanceState::leaseId).orElse(0L);
        boolean present = cell.isPresent();
        boolean mayReject = switch (operation.condition()) {
            case NONE -> false;
            case IF_ABSENT -> present;
            case PREVIOUS_LEASE -> !present || currentLease == 0 || operation.previousLeaseId() < currentLease;
        };
        boolean maySucceed = operation.condition() == Condition.NONE
                || !present
                || (operation.condition() == Condition.PREVIOUS_LEASE
                        && (currentLease == 0 || operation.previousLeaseId() >= currentLease));
        String rejection = operation.condition() == Condition.IF_ABSENT ? "INSTANCE_EXISTS" : "LEASE_REPLACED";
        if (mayReject && operation.reason().equals(rejection)) {
            if (!present) {
                next.add(state);
            } else if (currentLease == 0 || currentLease == operation.leaseId()) {
                next.add(state.with(
                        operation.instance(),
                        cell.flatMap(known -> known.observed(operation.leaseId(), known.version()))));
            }
        }
        boolean granted = operation.reason().equals(NO_ERROR);
        boolean newer = !operation.completed() || operation.leaseId() > state.newestLease();
        if (maySucceed && granted && newer) {
            InstanceState fresh = new InstanceState(
                    operation.completed() ? operation.leaseId() : 0,
                    0,
                    operation.content(),
                    false,
                    operation.ttlNanos(),
                    operation.removeAfterNanos(),
                    callNanos);
            next.add(state.with(operation.instance(), Optional.of(fresh)).granted(fresh.leaseId()));
        }
    }

    private static void update(LinearizabilityState state, Update operation, List<LinearizabilityState> next) {
        Optional<InstanceState> cell = state.find(operation.instance());
        if (isLeaseRejection(cell, operation.leaseId(), operation.reason())) {
            next.add(state);
        }
        if (cell.isEmpty() || !leaseMayMatch(cell.get(), operation.leaseId())) {
            return;
        }
        InstanceState withLease = withLease(cell.get(), operation.leaseId());
        long expected = operation.expectedVersion();
        if (operation.completed() && operation.reason().equals("REVISION_MISMATCH")) {
            if (expected != operation.version()
                    && (withLease.version() == 0 || withLease.version() == operation.version())) {
                next.add(
                        state.with(operation.instance(), withLease.observed(withLease.leaseId(), operation.version())));
            }
        } else if (operation.reason().equals(NO_ERROR)
                && (expected == 0 || withLease.version() == 0 || withLease.version() == expected)) {
            Content content = new Content(
                    operation.value().orElse(withLease.content().value()),
                    operation.status().orElse(withLease.content().status()));
            boolean changed = !content.equals(withLease.content());
            long version = operation.completed() ? operation.version() : 0;
            if (changed && version != 0 && version == withLease.version()) {
                return; // a change must advance the revision
            }
            if (!changed && operation.completed() && withLease.version() != 0 && withLease.version() != version) {
                return; // an update without a change must keep the revision
            }
            next.add(state.with(
                    operation.instance(),
                    Optional.of(withLease.with(content, !changed && version == 0 ? withLease.version() : version))));
        }
    }

    private static void deregister(LinearizabilityState state, Deregister operation, List<LinearizabilityState> next) {
        Optional<InstanceState> cell = state.find(operation.instance());
        if (isLeaseRejection(cell, operation.leaseId(), operation.reason())) {
            next.add(state);
        }
        if (cell.isPresent()
                && leaseMayMatch(cell.get(), operation.leaseId())
                && operation.reason().equals(NO_ERROR)) {
            next.add(state.with(operation.instance(), Optional.empty()));
        }
    }

    private static void renew(
            LinearizabilityState state, Renew operation, long callNanos, List<LinearizabilityState> next) {
        Optional<InstanceState> cell = state.find(operation.instance());
        String status = operation.status();
        boolean unknown = status.isEmpty();
        // An indeterminate renewal only matters for an expired instance. Otherwise it would merely narrow the time at
        // which the lease may expire.
        if (cell.isPresent() && leaseMayMatch(cell.get(), operation.leaseId())) {
            InstanceState withLease = withLease(cell.get(), operation.leaseId());
            // A node retries a renewal if it misses the response, so RENEWED may be the result of the retry after a
            // recovery.
            if ((unknown && withLease.expired())
                    || status.equals("RENEWED")
                    || (status.equals("RECOVERED") && withLease.expired())) {
                next.add(state.with(operation.instance(), Optional.of(withLease.renewed(callNanos))));
            }
        }
        boolean dead = cell.isEmpty() || cell.get().leaseId() != operation.leaseId();
        if (dead && (status.equals("REPLACED") || status.equals("UNKNOWN"))) {
            next.add(state);
        }
    }

    private static boolean leaseMayMatch(InstanceState cell, long leaseId) {
        return leaseId == 0 || cell.leaseId() == 0 || cell.leaseId() == leaseId;
    }

    /** Returns the instance with its lease id filled in, given that a request with this lease id was accepted. */
    private static InstanceState withLease(InstanceState cell, long leaseId) {
        return leaseId == 0 ? cell : cell.observed(leaseId, cell.version()).orElse(cell);
    }

    private static boolean isLeaseRejection(Optional<InstanceState> cell, long leaseId, String reason) {
        if (leaseId == 0) {
            return cell.isEmpty() && reason.equals("INSTANCE_NOT_FOUND");
        }
        boolean other = cell.isEmpty() || cell.get().leaseId() != leaseId;
        boolean newer = cell.isPresent() && cell.get().leaseId() > leaseId;
        return other && (reason.equals("LEASE_REPLACED") || (reason.equals("LEASE_UNKNOWN") && !newer));
    }

    private static Optional<LinearizabilityState> read(LinearizabilityState state, Read read, long byNanos) {
        LinearizabilityState next = state;
        for (Map.Entry<String, InstanceState> entry : state.instances().entrySet()) {
            String instance = entry.getKey();
            if (read.requested().isPresent() && !read.requested().get().equals(instance)) {
                continue;
            }
            ObservedInstance seen = read.observed().get(instance);
            InstanceState cell = entry.getValue();
            if (seen != null) {
                Optional<InstanceState> observe = observe(cell, seen, byNanos);
                if (observe.isEmpty()) {
                    return Optional.empty();
                }
                next = next.with(instance, observe).granted(seen.leaseId());
            } else if (read.complete()) {
                if (!cell.mayBeRemovedBy(byNanos)) {
                    return Optional.empty();
                }
                next = next.with(instance, Optional.empty());
            }
        }
        return state.instances().keySet().containsAll(read.observed().keySet()) ? Optional.of(next) : Optional.empty();
    }

    private static Optional<InstanceState> observe(InstanceState cell, ObservedInstance seen, long byNanos) {
        if (!cell.content().equals(seen.content()) || (cell.expired() && !seen.lapsed())) {
            return Optional.empty();
        }
        if (seen.lapsed()) {
            return (cell.expired() ? seen.version() >= cell.version() : cell.mayExpireBy(byNanos))
                    ? cell.asExpired().observed(seen.leaseId(), seen.version())
                    : Optional.empty();
        }
        return cell.observed(seen.leaseId(), seen.version());
    }
}
