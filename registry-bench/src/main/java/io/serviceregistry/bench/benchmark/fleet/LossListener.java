package io.serviceregistry.bench.benchmark.fleet;

import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceChanges;
import io.serviceregistry.client.InstanceEvent;
import io.serviceregistry.client.RegistrationListener;
import io.serviceregistry.client.RegistrationState;
import io.serviceregistry.client.WatchListener;
import io.serviceregistry.client.WatchedInstances;

/** Records the expiries that a Java client sees in its registration and in its watches. */
record LossListener(String instanceId, FleetLosses losses) implements RegistrationListener, WatchListener {
    @Override
    public void recovered(long leaseId) {
        losses.recordExpiry(instanceId);
    }

    @Override
    public void stateChanged(RegistrationState previous, RegistrationState current) {
        if (current instanceof RegistrationState.Registering registering && registering.previousLeaseId() != 0) {
            losses.recordExpiry(instanceId);
        }
    }

    /** Counts an instance that is missing from a new snapshot as a LEFT event, since the application loses it too. */
    @Override
    public void synced(WatchedInstances previous, WatchedInstances current) {
        previous.instances().keySet().stream()
                .filter(key -> current.find(key).isEmpty())
                .forEach(key -> losses.recordLeft(key.instanceId()));
    }

    @Override
    public void changed(InstanceChanges changes, WatchedInstances current) {
        for (InstanceEvent event : changes.events()) {
            if (event.kind() == InstanceEvent.Kind.LEFT) {
                losses.recordLeft(event.key().instanceId());
            } else if (event.after().filter(Instance::held).isPresent()) {
                losses.recordExpiry(event.key().instanceId());
            }
        }
    }
}
