package io.serviceregistry.client.internal.lease;

import io.serviceregistry.client.RegisterCondition;
import io.serviceregistry.proto.v1.Instance;
import io.serviceregistry.proto.v1.InstanceSpec;
import io.serviceregistry.proto.v1.RegisterRequest;
import org.jspecify.annotations.Nullable;

/**
 * Decides how to proceed if an outage outlasted the deduplication window, so that the outcome of a Register request is lost. Registering
 * again unconditionally could fence a newer registration, and not registering would leave a healthy process out. The instance's current
 * registration distinguishes the cases.
 *
 * @param fenced true if a newer registration has replaced the instance
 * @param adopted the registered instance, if the lost request was applied
 * @param condition otherwise, the precondition under which registering again cannot fence a newer registration
 */
record UnknownOutcomeRecovery(
        boolean fenced,
        @Nullable Instance adopted,
        @Nullable RegisterCondition condition) {

    /**
     * Decides from the instance's current registration.
     *
     * @param lost the request whose outcome is lost
     * @param previousLeaseId this client's previous lease, or 0 if it had none
     * @param existing the currently registered instance, or null if there is none
     */
    static UnknownOutcomeRecovery of(RegisterRequest lost, long previousLeaseId, @Nullable Instance existing) {
        if (existing == null) {
            return new UnknownOutcomeRecovery(false, null, RegisterCondition.ifAbsent());
        }
        boolean registeredEarlier =
                existing.getRegisteredAtMillis() < lost.getRequestId().getIssuedAtMillis();
        if (registeredEarlier) {
            boolean replaced = previousLeaseId != 0 && existing.getLeaseId() > previousLeaseId;
            return replaced
                    ? new UnknownOutcomeRecovery(true, null, null)
                    : new UnknownOutcomeRecovery(false, null, RegisterCondition.previousLease(existing.getLeaseId()));
        }
        // Registered after the lost request was issued. Equal endpoints and metadata identify that request, because two
        // processes cannot serve the same address.
        return isSame(lost.getInstance(), existing.getSpec())
                ? new UnknownOutcomeRecovery(false, existing, null)
                : new UnknownOutcomeRecovery(true, null, null);
    }

    private static boolean isSame(InstanceSpec sent, InstanceSpec stored) {
        return sent.getEndpointsList().equals(stored.getEndpointsList())
                && sent.getMetadataMap().equals(stored.getMetadataMap());
    }
}
