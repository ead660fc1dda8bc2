package io.serviceregistry.bench.robustness.model;

import io.serviceregistry.bench.robustness.model.ModelCommandResult.LockChanges;
import io.serviceregistry.proto.log.v1.InstanceRecord;
import io.serviceregistry.proto.log.v1.LockClaimRecord;
import io.serviceregistry.proto.v1.ChangeReason;
import io.serviceregistry.proto.v1.Instance;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Modifies instances on behalf of one command of the model, and collects the resulting changes. */
final class ModelChangeCollector {
    private record Touched(Optional<Instance> before, ChangeReason reason) {}

    final List<Long> endedSessions = new ArrayList<>();
    final List<LockClaimRecord> grants = new ArrayList<>();

    private final ModelState state;
    private final ReadModel reads;
    private final SortedMap<ModelInstanceKey, Touched> touched = new TreeMap<>();

    ModelChangeCollector(ModelState state, ReadModel reads) {
        this.state = state;
        this.reads = reads;
    }

    /** Returns the changes that the command made to instances. The caller must advance the revision first. */
    List<ModelInstanceChange> toList() {
        List<ModelInstanceChange> changes = new ArrayList<>();
        touched.forEach((name, first) -> changes.add(new ModelInstanceChange(
                name, first.before(), state.find(name).map(reads::withoutLease), first.reason())));
        return changes;
    }

    List<ModelServiceKey> touchedServices() {
        return touched.keySet().stream()
                .map(ModelInstanceKey::service)
                .distinct()
                .toList();
    }

    /** Returns an instance as it was before the command. */
    Optional<Instance> before(ModelInstanceKey name) {
        Touched first = touched.get(name);
        return first == null ? state.find(name).map(reads::withoutLease) : first.before();
    }

    LockChanges lockChanges() {
        return new LockChanges(List.copyOf(endedSessions), List.copyOf(grants));
    }

    boolean changedAnything() {
        return !touched.isEmpty()
                || state.access.getRevision() == revisionAfter()
                || state.remotesRevision == revisionAfter();
    }

    long revisionAfter() {
        return state.revision + 1;
    }

    void touch(ModelInstanceKey name, ChangeReason reason) {
        touch(name, state.find(name).map(reads::withoutLease), reason);
    }

    /**
     * Marks an instance as modified. Keeps the earliest previous state and the latest reason, except that HELD never replaces another
     * reason.
     */
    void touch(ModelInstanceKey name, Optional<Instance> before, ChangeReason reason) {
        Touched first = touched.putIfAbsent(name, new Touched(before, reason));
        if (first != null && reason != ChangeReason.CHANGE_REASON_HELD) {
            touched.put(name, new Touched(first.before(), reason));
        }
    }

    /** Marks an instance as modified, and stores its new state. */
    void modify(InstanceRecord.Builder instance, ChangeReason reason) {
        touch(ModelInstanceKey.of(instance.build()), reason);
        state.put(instance.setModifiedRevision(revisionAfter())
                .setModifiedAtMillis(state.nowMillis)
                .setReason(reason.getNumber())
                .build());
    }

    void remove(ModelInstanceKey name, long leaseId) {
        state.leases.remove(leaseId);
        state.remove(name, revisionAfter());
    }
}
