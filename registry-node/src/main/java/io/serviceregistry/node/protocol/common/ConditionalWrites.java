package io.serviceregistry.node.protocol.common;

import static java.util.concurrent.CompletableFuture.failedFuture;

import io.serviceregistry.node.api.error.CommandRejectedException;
import io.serviceregistry.node.api.operation.RegistrationOperations;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.core.command.RejectionReason;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Optimistic concurrency control for protocols without lease ids, whose writes read an instance and then change it conditionally. */
public final class ConditionalWrites {
    /** Each conflict means that another write succeeded. A Consul client may add all 16 checks of an instance concurrently. */
    private static final int MAX_RETRIES = 16;

    private static final Set<RejectionReason> CONFLICTS = EnumSet.of(
            RejectionReason.INSTANCE_EXISTS,
            RejectionReason.INSTANCE_NOT_FOUND,
            RejectionReason.LEASE_REPLACED,
            RejectionReason.LEASE_UNKNOWN,
            RejectionReason.REVISION_MISMATCH,
            RejectionReason.CHECK_NOT_FOUND,
            RejectionReason.OVERRIDE_NOT_FOUND);

    private ConditionalWrites() {}

    /** Returns true if a write was rejected because the instance changed after it was read. */
    public static boolean isConflict(Throwable failure) {
        return ApiErrors.cause(failure) instanceof CommandRejectedException rejected
                && CONFLICTS.contains(rejected.reason());
    }

    /** Runs a read followed by a conditional write, and repeats both after a conflict. */
    public static <T> CompletableFuture<T> retryOnConflict(Supplier<CompletableFuture<T>> readAndWrite) {
        return attempt(readAndWrite, MAX_RETRIES);
    }

    /** Renews one lease. Fails with a conflict if the lease was removed or replaced, so that the retry determines the cause. */
    public static CompletableFuture<Void> renew(RegistrationOperations registrations, ApiCaller caller, long leaseId) {
        return registrations.renew(caller, new long[] {leaseId}).thenAccept(renewed -> {
            if (!renewed.exceptions().unknown().isEmpty()
                    || !renewed.exceptions().replaced().isEmpty()) {
                throw new CommandRejectedException(renewed.position(), RejectionReason.LEASE_UNKNOWN, 0);
            }
        });
    }

    private static <T> CompletableFuture<T> attempt(Supplier<CompletableFuture<T>> write, int retries) {
        return write.get()
                .exceptionallyCompose(failure ->
                        retries > 0 && isConflict(failure) ? attempt(write, retries - 1) : failedFuture(failure));
    }
}
