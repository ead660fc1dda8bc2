package io.serviceregistry.node.core.catalog.command;

import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;

/** Ends self-preservation for a service. */
public record ReleaseHold(ServiceKey service) implements Command {
    @Override
    public RequiredPermission requiredPermission() {
        return RequiredPermission.of(AccessVerb.OPERATE, service);
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(10).add(service);
    }
}
