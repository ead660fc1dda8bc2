package io.serviceregistry.node.core.catalog.command;

import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;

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
    public boolean isRemoval() {
        return true;
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(4).add(key).add(leaseId);
    }
}
