package io.serviceregistry.node.core.command;

import io.serviceregistry.node.core.access.Need;
import io.serviceregistry.node.core.access.Scope;
import io.serviceregistry.node.core.access.Verb;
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
    public Need need() {
        return Need.of(Verb.OPERATE, Scope.of(scope));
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
