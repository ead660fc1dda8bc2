package io.serviceregistry.node.service;

import io.serviceregistry.node.core.access.Need;
import java.util.concurrent.CompletableFuture;

/** Provides catalog views to API operations, enforcing admission, read consistency and permissions. Thread-safe and non-blocking. */
record Reads(ReadConsistency consistency, AdmissionControl admission) {
    /** Admits a read and returns its view. The future fails as described in {@link ReadConsistency}, or with {@link DeniedException}. */
    CompletableFuture<ReadView> view(Caller caller, Need need, ReadOptions read) {
        read.check("read");
        return view(admission.admitRead(caller, Action.READ, read, need), read);
    }

    /** Returns the view for a request that has already been admitted. */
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
