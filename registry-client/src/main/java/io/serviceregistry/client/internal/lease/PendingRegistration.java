package io.serviceregistry.client.internal.lease;

import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.RegisterCondition;
import io.serviceregistry.client.internal.model.ClientRequestMapper;
import io.serviceregistry.proto.v1.GetInstanceRequest;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.RequestId;

/** A Register request in flight, and whether it may have been applied. Confined to the scheduler's thread. */
final class PendingRegistration {

    final RegisterRequest request;
    final InstanceSpec spec;
    final long version; // version of the desired spec
    final RegisterCondition condition;
    /** True if this request follows one with a lost outcome. A conflicting registration is then a newer one, and fences this client. */
    final boolean reclaiming;

    final long firstSentNanos;
    boolean maybeApplied;

    PendingRegistration(
            RequestId id,
            DesiredInstanceSpec desired,
            RegisterCondition condition,
            boolean reclaiming,
            long firstSentNanos) {
        this.spec = desired.current();
        this.request =
                ClientRequestMapper.register(spec, condition).setRequestId(id).build();
        this.version = desired.version();
        this.condition = condition;
        this.reclaiming = reclaiming;
        this.firstSentNanos = firstSentNanos;
    }

    /** Returns the request that reads the instance, to find out whether this request was applied. */
    GetInstanceRequest lookup() {
        return GetInstanceRequest.newBuilder()
                .setKey(request.getInstance().getKey())
                .build();
    }

    RequestId id() {
        return request.getRequestId();
    }
}
