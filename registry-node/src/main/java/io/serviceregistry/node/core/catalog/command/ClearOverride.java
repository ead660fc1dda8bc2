package io.serviceregistry.node.core.catalog.command;

import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.permission.RequiredPermission;

/** Removes the status override of one scope. Overrides of other scopes that cover the same instances remain. */
public record ClearOverride(OverrideScope scope) implements Command {
    @Override
    public int requiredLevel() {
        return scope.requiredLevel();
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
    }
}
