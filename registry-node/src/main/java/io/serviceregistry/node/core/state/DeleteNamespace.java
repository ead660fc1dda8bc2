package io.serviceregistry.node.core.state;

import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.permission.AccessRule;
import io.serviceregistry.node.core.permission.AccessScope;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;
import java.util.List;

/**
 * Removes a bounded part of a namespace. The outcome is {@code Done} if nothing is left, and {@code Updated} if the command must be repeated.
 *
 * @param force true to delete the namespace although it has live clients, and to keep it closed to them
 */
public record DeleteNamespace(String namespace, boolean force) implements Command {
    /** The detail of {@code NAMESPACE_IN_USE} if the namespace has a live instance or session. */
    public static final long LIVE_CLIENTS = 1;

    @Override
    public int requiredLevel() {
        return FeatureLevel.NAMESPACE_DELETION;
    }

    /** Names the namespace, so that a cluster that is not its home rejects the command. */
    @Override
    public RequiredPermission requiredPermission() {
        return RequiredPermission.of(AccessVerb.ADMIN, new AccessScope(namespace, AccessRule.ALL));
    }

    /** The administrator of one namespace must not be able to remove its quota, or the rules of other teams. */
    @Override
    public List<RequiredPermission> additionalPermissions() {
        return List.of(RequiredPermission.of(AccessVerb.ADMIN, AccessScope.EVERYTHING));
    }

    @Override
    public boolean isRemoval() {
        return true;
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(52).add(namespace).add(force);
    }
}
