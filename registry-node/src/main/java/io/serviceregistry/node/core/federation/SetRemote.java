package io.serviceregistry.node.core.federation;

import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.permission.AccessScope;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;
import java.util.Optional;

/**
 * Adds or replaces a remote cluster. A priority of 0 keeps that of an existing remote, and places a new one last.
 *
 * @param keepToken true to keep the stored token; the token of {@code remote} is then empty
 */
public record SetRemote(RemoteCluster remote, boolean keepToken) implements Command {
    /** The permission to change remote clusters. Like that to back up, it is required only if access control is enforced. */
    public static final RequiredPermission PERMISSION = RequiredPermission.of(AccessVerb.ADMIN, AccessScope.EVERYTHING);

    public SetRemote {
        remote = keepToken ? remote.withToken("") : remote;
    }

    /** Returns the settings that this command stores in the given state, or empty if it may not keep the stored token. */
    public Optional<RemoteCluster> resolve(FederationImage state) {
        Optional<RemoteCluster> stored = state.find(remote.name());
        RemoteCluster placed = remote.priority() != 0
                ? remote
                : remote.withPriority(stored.map(RemoteCluster::priority).orElseGet(state::nextPriority));
        return keepToken
                ? stored.filter(this::mayKeepTokenOf).map(old -> placed.withToken(old.token()))
                : Optional.of(placed);
    }

    /**
     * Returns true if the stored token would reach only servers that it could reach before. A new address is allowed if the remote has a CA
     * of its own, which authenticates the server at that address.
     */
    private boolean mayKeepTokenOf(RemoteCluster stored) {
        boolean sameTrust = remote.tls() == stored.tls()
                && remote.caPem().equals(stored.caPem())
                && remote.serverName().equals(stored.serverName());
        return stored.token().isEmpty()
                || (sameTrust
                        && (!stored.caPem().isEmpty() || stored.addresses().containsAll(remote.addresses())));
    }

    @Override
    public int requiredLevel() {
        return FeatureLevel.FEDERATION;
    }

    @Override
    public RequiredPermission requiredPermission() {
        return PERMISSION;
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(36).add(remote).add(keepToken);
    }
}
