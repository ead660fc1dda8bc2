package io.serviceregistry.node.core.command;

import io.serviceregistry.node.core.access.AccessScope;
import io.serviceregistry.node.core.access.AccessVerb;
import io.serviceregistry.node.core.access.RequiredPermission;
import io.serviceregistry.node.core.model.FeatureLevel;
import io.serviceregistry.node.core.model.Fingerprint;
import io.serviceregistry.node.core.model.OverrideScope;

/** Removes the status override of one scope. Overrides of other scopes that cover the same instances remain. */
public record ClearOverride(OverrideScope scope) implements Command {
    @Override
    public int requiredLevel() {
        return scope.isWide() ? FeatureLevel.WIDE_OVERRIDES : FeatureLevel.FIRST;
    }

    @Override
    public RequiredPermission requiredPermission() {
        return RequiredPermission.of(AccessVerb.OPERATE, AccessScope.of(scope));
    }

    @Override
    public <R> R accept(Visitor<R> visitor) {
        return visitor.clearOverride(this);
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(9).add(scope);
    }
}
