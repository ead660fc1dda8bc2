package io.serviceregistry.bench.robustness.model;

import io.serviceregistry.proto.log.v1.ConfirmHomes;
import io.serviceregistry.proto.log.v1.Outcome;
import io.serviceregistry.proto.log.v1.ResumeLocks;

/** Models the suspension of locks in a restored cluster, and the jump of its revision. */
record RecoveryModel(ModelState state, LockModel locks) {
    private static final long REVISION_BUMP = 1_000_000_000;

    void onBootstrap() {
        if (state.restoring) {
            long millis = state.bootstrapId / 1_000;
            state.revision = millis > state.revision ? millis : state.revision + REVISION_BUMP;
            state.restoring = false;
        }
    }

    void endWaitIfDue() {
        if (state.lockWaitUntilMillis <= state.nowMillis) {
            state.lockWaitUntilMillis = 0;
            locks.grantUnblocked();
        }
    }

    Outcome resume(ResumeLocks command) {
        if (command.getSkipWait()) {
            state.lockWaitUntilMillis = 0;
            locks.grantUnblocked();
        }
        if (command.getSkipRemotes()) {
            state.unconfirmedRemotes.clear();
        }
        state.movedNamespaces.remove(command.getReclaimNamespace());
        locks.grantUnblocked();
        return ModelOutcomes.DONE;
    }

    Outcome removeRemote(String name) {
        Outcome outcome = new FederationModel(state).remove(name);
        if (state.unconfirmedRemotes.remove(name)) {
            locks.grantUnblocked();
        }
        return outcome;
    }

    Outcome confirm(ConfirmHomes command) {
        if (state.unconfirmedRemotes.remove(command.getRemote())) {
            FederationModel federation = new FederationModel(state);
            command.getAdoptedNamespacesList().stream()
                    .sorted()
                    .forEach(namespace -> federation.handOver(command.getRemote(), namespace));
            command.getUncertainNamespacesList().stream()
                    .filter(namespace -> federation.homeOf(namespace).isEmpty())
                    .forEach(state.movedNamespaces::add);
            locks.grantUnblocked();
        }
        return ModelOutcomes.DONE;
    }
}
