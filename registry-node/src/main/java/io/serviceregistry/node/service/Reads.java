package io.serviceregistry.node.service;

import io.serviceregistry.node.core.access.Need;
import java.util.concurrent.CompletableFuture;

/** The one way of a use case to a view: admitted, fresh enough, with the caller's rights in it. Thread-safe, never blocks. */
record Reads(ReadConsistency consistency, AdmissionControl admission) {
    /** Throws as the gate does, and completes as {@link ReadConsistency} says, or with a {@link DeniedException}. */
    CompletableFuture<ReadView> view(Caller caller, Need need, ReadOptions read) {
        read.check("read");
        return view(admission.admitRead(caller, Action.READ, read, need), read);
    }

    /** The same of a call that is admitted. */
    CompletableFuture<ReadView> view(Pass pass, ReadOptions read) {
        CompletableFuture<ReadView> found = consistency.view(read, pass.caller().budget());
        if (read.level() != ReadOptions.Level.LINEARIZABLE) {
            found = found.thenCompose(from -> pass.isAllowedBy(from.view())
                    ? CompletableFuture.completedFuture(from)
                    : admission
                            .judgeLocally(pass)
                            .thenCompose(allowed ->
                                    consistency.view(read, pass.caller().budget())));
        }
        return found.thenApply(from -> {
            admission.requireRightState();
            return new ReadView(from.view(), from.ageMillis(), pass.require(from.view()));
        });
    }
}
