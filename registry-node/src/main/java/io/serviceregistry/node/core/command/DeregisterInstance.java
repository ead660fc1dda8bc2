package io.serviceregistry.node.core.command;

import io.serviceregistry.node.core.access.AccessVerb;
import io.serviceregistry.node.core.access.RequiredPermission;
import io.serviceregistry.node.core.model.Fingerprint;
import io.serviceregistry.node.core.model.InstanceKey;

/**
 * Deregisters an instance.
 *
 * @param leaseId the instance's expected lease id, or {@link UpdateInstance#ANY} to skip the check
 */
public record DeregisterInstance(InstanceKey key, long leaseId) implements Command {
    @Override
    public RequiredPermission requiredPermission() {
        return RequiredPermission.of(AccessVerb.REGISTER, key.service());
    }

    @Override
    public <R> R accept(Visitor<R> visitor) {
        return visitor.deregister(this);
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(4).add(key).add(leaseId);
    }
}
