package io.serviceregistry.node.core.catalog.command;

import io.serviceregistry.node.core.catalog.OverrideEtag;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.permission.RequiredPermission;

/**
 * Removes the status override of one scope. Overrides of other scopes that cover the same instances remain.
 *
 * @param ifEtag the {@link OverrideEtag} that the stored override must have, or {@link OverrideEtag#ANY}
 */
public record ClearOverride(OverrideScope scope, long ifEtag) implements Command {
    public ClearOverride(OverrideScope scope) {
        this(scope, OverrideEtag.ANY);
    }

    @Override
    public int requiredLevel() {
        return ifEtag == OverrideEtag.ANY ? scope.requiredLevel() : FeatureLevel.CONDITIONAL_OVERRIDES;
    }

    @Override
    public RequiredPermission requiredPermission() {
        return scope.requiredPermission();
    }

    @Override
    public boolean isRemoval() {
        return true;
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(9).add(scope);
        if (ifEtag != OverrideEtag.ANY) {
            fingerprint.add(-2).add(ifEtag);
        }
    }
}
