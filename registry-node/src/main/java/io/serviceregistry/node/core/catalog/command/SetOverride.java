package io.serviceregistry.node.core.catalog.command;

import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.OverrideEtag;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.StatusOverride;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.permission.RequiredPermission;
import java.util.List;

/**
 * Sets or replaces the status override of a scope, even if no instance is registered there.
 *
 * @param expiresAfterMillis the time until the override expires, or 0 for no expiry
 * @param exceptions the services that the override leaves alone; empty for an instance
 * @param ifAvailable true to reject the command if it takes the last healthy instance of a service
 * @param vacantMillis see {@link StatusOverride#vacantMillis}; 0 unless the scope is a host and {@code expiresAfterMillis} is 0
 * @param ifEtag the {@link OverrideEtag} that the stored override must have, or {@link OverrideEtag#ANY}
 */
public record SetOverride(
        OverrideScope scope,
        DeclaredInstanceStatus status,
        String reason,
        String owner,
        long expiresAfterMillis,
        List<ServiceKey> exceptions,
        boolean ifAvailable,
        long vacantMillis,
        long ifEtag)
        implements Command {
    public SetOverride(
            OverrideScope scope, DeclaredInstanceStatus status, String reason, String owner, long expiresAfterMillis) {
        this(scope, status, reason, owner, expiresAfterMillis, List.of(), false);
    }

    public SetOverride(
            OverrideScope scope,
            DeclaredInstanceStatus status,
            String reason,
            String owner,
            long expiresAfterMillis,
            List<ServiceKey> exceptions,
            boolean ifAvailable) {
        this(scope, status, reason, owner, expiresAfterMillis, exceptions, ifAvailable, 0, OverrideEtag.ANY);
    }

    public SetOverride withIfEtag(long etag) {
        return new SetOverride(
                scope, status, reason, owner, expiresAfterMillis, exceptions, ifAvailable, vacantMillis, etag);
    }

    /** Returns the command to propose at a feature level. Below {@link FeatureLevel#VACANT_HOSTS}, every lifetime counts from now. */
    public SetOverride forLevel(int featureLevel) {
        return vacantMillis == 0 || featureLevel >= FeatureLevel.VACANT_HOSTS
                ? this
                : new SetOverride(scope, status, reason, owner, vacantMillis, exceptions, ifAvailable)
                        .withIfEtag(ifEtag);
    }

    public StatusOverride toOverride(long nowMillis) {
        return new StatusOverride(
                scope,
                status,
                reason,
                owner,
                StatusOverride.expiryAfter(nowMillis, expiresAfterMillis),
                exceptions,
                "",
                vacantMillis);
    }

    @Override
    public int requiredLevel() {
        if (ifEtag != OverrideEtag.ANY) {
            return FeatureLevel.CONDITIONAL_OVERRIDES;
        }
        if (vacantMillis != 0) {
            return FeatureLevel.VACANT_HOSTS;
        }
        return ifAvailable || !exceptions.isEmpty() ? FeatureLevel.TRAFFIC_CONTROL : scope.requiredLevel();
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
        exceptions.forEach(fingerprint::add);
        if (ifAvailable) {
            fingerprint.add(-1);
        }
        if (vacantMillis != 0) {
            fingerprint.add(vacantMillis);
        }
        if (ifEtag != OverrideEtag.ANY) {
            fingerprint.add(-2).add(ifEtag);
        }
    }
}
