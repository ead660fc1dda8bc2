package io.serviceregistry.node.core.catalog.command;

import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.permission.RequiredPermission;

/**
 * Sets or replaces the status override of an instance, service or zone, even if no instance is registered there.
 *
 * @param expiresAfterMillis the time until the override expires, or 0 for no expiry
 */
public record SetOverride(
        OverrideScope scope, DeclaredInstanceStatus status, String reason, String owner, long expiresAfterMillis)
        implements Command {
    @Override
    public int requiredLevel() {
        return scope.isWide() ? FeatureLevel.WIDE_OVERRIDES : FeatureLevel.FIRST;
    }

    @Override
    public RequiredPermission requiredPermission() {
        return scope.requiredPermission();
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint
                .add(8)
                .add(scope)
                .add(status.number())
                .add(reason)
                .add(owner)
                .add(expiresAfterMillis);
    }
}
