package io.serviceregistry.client.internal.lease;

import io.serviceregistry.client.AccessRefusedException;
import io.serviceregistry.client.ErrorReason;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceNotFoundException;
import io.serviceregistry.client.RegisterCondition;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.internal.model.ClientRequestMapper;
import io.serviceregistry.proto.v1.EffectiveStatus;
import io.serviceregistry.proto.v1.GetInstanceRequest;
import io.serviceregistry.proto.v1.Instance;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Waits until the registration that has replaced this client's has ended. Confined to the scheduler's thread. */
record VacancyPoller(
        RegistrationDependencies env, RegistrationEpoch epoch, InstanceKey key, Consumer<RegisterCondition> onVacant) {

    private static final long MIN_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** Polls until the epoch ends, or until it reports a condition under which a registration replaces no live one. */
    void schedule() {
        epoch.after(
                MIN_INTERVAL_NANOS + env.backoff().withinNanos(MIN_INTERVAL_NANOS),
                () -> epoch.onCompletion(
                        env.calls()
                                .getInstance(GetInstanceRequest.newBuilder()
                                        .setKey(ClientRequestMapper.key(key))
                                        .build()),
                        response -> onFound(response.getInstance()),
                        this::onFailure));
    }

    private void onFound(Instance holder) {
        if (holder.getStatus() == EffectiveStatus.EFFECTIVE_STATUS_LAPSED && !holder.getHealthy()) {
            onVacant.accept(RegisterCondition.previousLease(holder.getLeaseId()));
        } else {
            schedule();
        }
    }

    private void onFailure(RegistryException error) {
        if (error instanceof InstanceNotFoundException
                || error instanceof AccessRefusedException
                || error.reason() == ErrorReason.WRONG_CLUSTER) {
            onVacant.accept(RegisterCondition.ifAbsent());
        } else {
            schedule();
        }
    }
}
