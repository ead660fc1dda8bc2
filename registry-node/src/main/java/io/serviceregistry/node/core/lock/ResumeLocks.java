package io.serviceregistry.node.core.lock;

import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.permission.AccessScope;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;

/**
 * An operator's decision to lift parts of the {@link LockFence}.
 *
 * @param skipWait true to end the wait for earlier holders
 * @param skipRemotes true to disregard unconfirmed remotes
 * @param reclaimNamespace a moved namespace that belongs to this cluster after all, or empty
 */
public record ResumeLocks(boolean skipWait, boolean skipRemotes, String reclaimNamespace) implements Command {
    @Override
    public int requiredLevel() {
        return FeatureLevel.REPEATABLE_RECOVERY;
    }

    @Override
    public RequiredPermission requiredPermission() {
        return RequiredPermission.of(AccessVerb.ADMIN, AccessScope.EVERYTHING);
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(38).add(skipWait).add(skipRemotes).add(reclaimNamespace);
    }
}
