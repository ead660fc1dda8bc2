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
record LostRegistration(
        boolean fenced,
        @Nullable Instance adopted,
        @Nullable RegisterCondition condition) {

    /**
     * Decides from the instance's current registration.
     *
     * @param lost the request whose outcome is lost
     * @param previousLeaseId this client's previous lease, or 0 if it had none
     * @param holder the currently registered instance, or null if there is none
     */
    static LostRegistration of(RegisterRequest lost, long previousLeaseId, @Nullable Instance holder) {
        if (holder == null) {
            return new LostRegistration(false, null, RegisterCondition.ifAbsent());
        }
        boolean heldBefore =
                holder.getRegisteredAtMillis() < lost.getRequestId().getIssuedAtMillis();
        if (heldBefore) {
            boolean replaced = previousLeaseId != 0 && holder.getLeaseId() > previousLeaseId;
            return replaced
                    ? new LostRegistration(true, null, null)
                    : new LostRegistration(false, null, RegisterCondition.previousLease(holder.getLeaseId()));
        }
        // Registered after the lost request was issued. Equal endpoints and metadata identify that request, because two
        // processes cannot serve the same address.
        return isSame(lost.getInstance(), holder.getSpec())
                ? new LostRegistration(false, holder, null)
                : new LostRegistration(true, null, null);
    }

    private static boolean isSame(InstanceSpec sent, InstanceSpec held) {
        return sent.getEndpointsList().equals(held.getEndpointsList())
                && sent.getMetadataMap().equals(held.getMetadataMap());
    }
}
