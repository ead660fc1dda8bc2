package io.serviceregistry.node.api.cluster;

import io.serviceregistry.node.core.command.CommandResult;
import java.util.concurrent.CompletableFuture;

/** Submits lease renewals to the renewal batcher. Thread-safe and non-blocking. */
public interface LeaseRenewalSubmitter {
    /**
     * Renews leases.
     *
     * @param leaseIds distinct ids in ascending order; the caller must not use the array afterwards
     * @param rightsBefore the permissions revision, as defined by {@code RenewLeases}
     * @return a future of an {@code Outcome.Renewed} that lists only these leases, or that fails like any write
     */
    CompletableFuture<CommandResult> renew(long[] leaseIds, long rightsBefore);
}
