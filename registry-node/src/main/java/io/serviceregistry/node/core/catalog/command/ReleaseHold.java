package io.serviceregistry.node.core.catalog.command;

import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;

/**
 * Ends self-preservation for a service.
 *
 * @param ifAvailable true to reject the command if it takes the last healthy instance of the service
 */
public record ReleaseHold(ServiceKey service, boolean ifAvailable) implements Command {
    public ReleaseHold(ServiceKey service) {
        this(service, false);
    }

    @Override
    public int requiredLevel() {
        return ifAvailable ? FeatureLevel.CONDITIONAL_OVERRIDES : FeatureLevel.FIRST;
    }

    @Override
    public RequiredPermission requiredPermission() {
        return RequiredPermission.of(AccessVerb.OPERATE, service);
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(10).add(service);
        if (ifAvailable) {
            fingerprint.add(-1);
        }
    }
}
