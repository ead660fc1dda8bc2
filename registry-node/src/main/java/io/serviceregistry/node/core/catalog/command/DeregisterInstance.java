package io.serviceregistry.node.core.catalog.command;

import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;

/**
 * Deregisters an instance.
 *
 * @param leaseId the instance's expected lease id, or {@link UpdateInstance#ANY} to skip the check
 * @param reason why the instance ended, or empty
 * @param crashed false for a planned stop
 */
public record DeregisterInstance(InstanceKey key, long leaseId, String reason, boolean crashed) implements Command {
    /** Creates a planned stop without a reason. */
    public DeregisterInstance(InstanceKey key, long leaseId) {
        this(key, leaseId, "", false);
    }

    /** Returns true if this command has a reason, or reports a crash. */
    public boolean hasReason() {
        return crashed || !reason.isEmpty();
    }

    @Override
    public int requiredLevel() {
        return hasReason() ? FeatureLevel.DEREGISTRATION_REASONS : FeatureLevel.FIRST;
    }

    /** Omits the reason, which a node drops below its feature level. The level may rise between two attempts. */
    @Override
    public DeregisterInstance asRequested() {
        return hasReason() ? new DeregisterInstance(key, leaseId) : this;
    }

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
        if (hasReason()) {
            fingerprint.add(reason).add(crashed);
        }
    }
}
