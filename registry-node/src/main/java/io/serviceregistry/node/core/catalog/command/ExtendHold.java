package io.serviceregistry.node.core.catalog.command;

import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;

/** Raises the time limit of a service's self-preservation, so that at least {@code minRemainingMillis} are left. */
public record ExtendHold(ServiceKey service, long minRemainingMillis) implements Command {
    @Override
    public int requiredLevel() {
        return FeatureLevel.EXTENDED_PRESERVATION;
    }

    @Override
    public RequiredPermission requiredPermission() {
        return RequiredPermission.of(AccessVerb.OPERATE, service);
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(41).add(service).add(minRemainingMillis);
    }
}
