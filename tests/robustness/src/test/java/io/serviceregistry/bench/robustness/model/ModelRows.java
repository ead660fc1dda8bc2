package io.serviceregistry.bench.robustness.model;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Flattens the state of a model, so that two models can be compared. */
final class ModelRows {
    private ModelRows() {}

    /** Returns all rows of the state. Request fingerprints are omitted, because only the node computes them. */
    static Set<Object> of(RegistryModel model) {
        ModelState state = model.state;
        Set<Object> rows = new HashSet<>();
        state.services.values().forEach(members -> rows.addAll(members.values()));
        rows.addAll(state.modified.entrySet());
        rows.addAll(state.leases.values());
        rows.addAll(state.lapses.values());
        rows.addAll(state.holds.values());
        rows.addAll(state.clients.values());
        state.requests
                .values()
                .forEach(
                        record -> rows.add(record.toBuilder().clearFingerprint().build()));
        rows.addAll(state.replaced.entrySet());
        rows.addAll(state.overrides.values());
        rows.addAll(state.weights.values());
        rows.addAll(state.grants.values());
        rows.addAll(state.quotas.values());
        rows.add(state.access);
        rows.addAll(state.sessions.values());
        rows.addAll(state.queues.entrySet());
        rows.addAll(state.keys.values());
        rows.add(List.of(state.tombstones, state.prefixTombstones, state.lockDelays));
        rows.add(List.of(state.lockRevision, state.writtenRevision, state.compactedRevision, state.limits));
        rows.add(List.of(
                state.logIndex,
                state.term,
                state.revision,
                state.nowMillis,
                state.nextLeaseId,
                state.bootstrapId,
                state.graceUntilMillis,
                state.startedTerm,
                state.evictedUntilMillis,
                state.level,
                state.settings));
        return rows;
    }
}
