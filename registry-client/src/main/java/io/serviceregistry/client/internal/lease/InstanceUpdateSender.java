package io.serviceregistry.client.internal.lease;

import io.serviceregistry.client.ErrorReason;
import io.serviceregistry.client.InstanceNotFoundException;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.InstanceUpdate;
import io.serviceregistry.client.LeaseReplacedException;
import io.serviceregistry.client.LeaseUnknownException;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.internal.call.ErrorClassifier;
import io.serviceregistry.client.internal.call.RegistrationRpcs;
import io.serviceregistry.client.internal.model.ClientRequestMapper;
import io.serviceregistry.proto.v1.RequestId;
import io.serviceregistry.proto.v1.UpdateRequest;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Sends the spec changes of a registered instance to the registry, one update at a time, until none is pending.
 *
 * <p>Confined to the scheduler's thread.
 */
final class InstanceUpdateSender {

    private final DesiredInstanceSpec desired;
    private final Supplier<RegistrationRpcs> cluster;
    private final RegistrationEpoch epoch;
    private final Runnable onReplaced;
    private final Runnable onLeaseLost;
    private long leaseId; // 0 while the instance is not registered
    private boolean inFlight;

    InstanceUpdateSender(
            DesiredInstanceSpec desired,
            Supplier<RegistrationRpcs> cluster,
            RegistrationEpoch epoch,
            Runnable onReplaced,
            Runnable onLeaseLost) {
        this.desired = desired;
        this.cluster = cluster;
        this.epoch = epoch;
        this.onReplaced = onReplaced;
        this.onLeaseLost = onLeaseLost;
    }

    void onLeaseGranted(long grantedLeaseId) {
        leaseId = grantedLeaseId;
        inFlight = false;
        sendPending();
    }

    /** Stops sending updates. Called when the registration's epoch ends. */
    void stop() {
        leaseId = 0;
    }

    /** Sends the pending changes, unless there are none or an update is in flight. */
    void sendPending() {
        if (inFlight || leaseId == 0) {
            return;
        }
        Optional<InstanceUpdate> pendingChanges = desired.nextUpdate(leaseId);
        if (pendingChanges.isEmpty()) {
            desired.acknowledged(desired.current(), desired.version());
            return;
        }
        inFlight = true;
        InstanceSpec spec = desired.current();
        long version = desired.version();
        RegistrationRpcs calls = cluster.get();
        epoch.onCompletion(
                calls.nextId(),
                id -> send(
                        ClientRequestMapper.update(pendingChanges.get())
                                .setRequestId(id)
                                .build(),
                        spec,
                        version),
                this::scheduleRetry,
                calls::releaseId);
    }

    private void send(UpdateRequest request, InstanceSpec spec, long version) {
        RequestId id = request.getRequestId();
        RegistrationRpcs calls = cluster.get();
        epoch.onCompletion(
                calls.updateAs(request).whenComplete((response, error) -> calls.releaseId(id)),
                response -> {
                    inFlight = false;
                    epoch.onSuccess();
                    desired.acknowledged(spec, version);
                    sendPending();
                },
                this::failed);
    }

    private void failed(RegistryException error) {
        if (error instanceof LeaseReplacedException) {
            onReplaced.run();
        } else if (error instanceof LeaseUnknownException
                || error instanceof InstanceNotFoundException
                || error.reason() == ErrorReason.WRONG_CLUSTER) {
            onLeaseLost.run();
        } else if (ErrorClassifier.isInvalidRequest(error)) {
            desired.revert(error);
            scheduleRetry(error); // restores the acknowledged values, in case an earlier update was applied
        } else {
            scheduleRetry(error);
        }
    }

    /** Retries with a new request id. This is safe, because an update sets absolute values and is therefore idempotent. */
    private void scheduleRetry(RegistryException error) {
        inFlight = false;
        epoch.retry(error, this::sendPending);
    }
}
