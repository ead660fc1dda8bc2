package io.serviceregistry.node.api.operation;

import io.serviceregistry.internal.ErrorCode;
import io.serviceregistry.node.api.operation.RegistrationOperations.Renewed;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.api.validation.InstanceValidator;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.error.ApiException;
import java.util.concurrent.CompletableFuture;

/**
 * Renews the lease of an instance identified by its key, for protocols that have no lease ids. Thread-safe and non-blocking.
 *
 * <p>The lease is first looked up in the local view, which is nearly always current. Applying the renewal detects a stale lease id, because
 * ids are never reused. If the id was stale or missing, a linearizable view decides, so an instance that was just registered through
 * another node is never reported as unknown.
 */
public final class RenewByKeyOperation {
    private enum Attempt {
        RENEWED,
        REPLACED,
        GONE
    }

    private final DiscoveryOperations discovery;
    private final RegistrationOperations registrations;

    public RenewByKeyOperation(DiscoveryOperations discovery, RegistrationOperations registrations) {
        this.discovery = discovery;
        this.registrations = registrations;
    }

    /**
     * Renews the lease of an instance, which revives the instance if it has expired.
     *
     * @param caller the caller, whose timeout applies to looking up the lease
     * @return a future that fails with {@code INSTANCE_NOT_FOUND} if the instance is not registered, or like any read or write
     */
    public CompletableFuture<Void> renew(ApiCaller caller, InstanceKey instance) {
        InstanceKey key = InstanceValidator.key("key", instance);
        return attempt(caller, key, ReadConsistencyParameters.LOCAL)
                .thenCompose(first -> first == Attempt.RENEWED
                        ? CompletableFuture.completedFuture(first)
                        : attempt(caller, key, ReadConsistencyParameters.LINEARIZABLE))
                .thenAccept(last -> requireFound(key, last));
    }

    /** Throws if the instance is gone. A replaced lease counts as renewed, because the new registration has its full TTL left. */
    private static void requireFound(InstanceKey key, Attempt attempt) {
        if (attempt == Attempt.GONE) {
            throw new ApiException(ErrorCode.INSTANCE_NOT_FOUND, "no instance " + key);
        }
    }

    private CompletableFuture<Attempt> attempt(ApiCaller caller, InstanceKey key, ReadConsistencyParameters read) {
        return discovery
                .findLease(caller, key, read)
                .thenCompose(lease -> lease.isEmpty()
                        ? CompletableFuture.completedFuture(Attempt.GONE)
                        : registrations
                                .renew(caller, new long[] {lease.get()})
                                .thenApply(RenewByKeyOperation::outcome));
    }

    private static Attempt outcome(Renewed renewed) {
        if (!renewed.exceptions().replaced().isEmpty()) {
            return Attempt.REPLACED;
        }
        return renewed.exceptions().unknown().isEmpty() ? Attempt.RENEWED : Attempt.GONE;
    }
}
