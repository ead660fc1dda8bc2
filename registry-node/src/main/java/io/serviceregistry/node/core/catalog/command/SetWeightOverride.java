package io.serviceregistry.node.core.catalog.command;

import io.serviceregistry.node.core.catalog.OverrideEtag;
import io.serviceregistry.node.core.catalog.WeightScope;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.permission.RequiredPermission;

/**
 * Sets, replaces or clears a weight override, even if no instance is registered in its scope.
 *
 * @param weight the weight, or {@link #CLEAR}
 * @param expiresAfterMillis the time until the override expires, or 0 for no expiry
 * @param ifEtag the {@link OverrideEtag} that the stored override must have, or {@link OverrideEtag#ANY}
 */
public record SetWeightOverride(
        WeightScope scope, int weight, String reason, String owner, long expiresAfterMillis, long ifEtag)
        implements Command {
    public static final int CLEAR = 0;

    public SetWeightOverride(WeightScope scope, int weight, String reason, String owner, long expiresAfterMillis) {
        this(scope, weight, reason, owner, expiresAfterMillis, OverrideEtag.ANY);
    }

    public static SetWeightOverride clear(WeightScope scope) {
        return new SetWeightOverride(scope, CLEAR, "", "", 0);
    }

    public SetWeightOverride withIfEtag(long etag) {
        return new SetWeightOverride(scope, weight, reason, owner, expiresAfterMillis, etag);
    }

    @Override
    public int requiredLevel() {
        return ifEtag == OverrideEtag.ANY ? FeatureLevel.WEIGHTS : FeatureLevel.CONDITIONAL_OVERRIDES;
    }

    @Override
    public RequiredPermission requiredPermission() {
        return scope.enclosing().requiredPermission();
    }

    @Override
    public boolean isRemoval() {
        return weight == CLEAR;
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(40).add(scope).add(weight).add(reason).add(owner).add(expiresAfterMillis);
        if (ifEtag != OverrideEtag.ANY) {
            fingerprint.add(-2).add(ifEtag);
        }
    }
}
