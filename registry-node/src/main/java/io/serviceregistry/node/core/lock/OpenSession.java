package io.serviceregistry.node.core.lock;

import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;

/** Opens a session. The outcome has the id of its lease, which is also the session id. */
public record OpenSession(SessionSpec spec) implements Command {
    @Override
    public int requiredLevel() {
        return FeatureLevel.LOCKS;
    }

    @Override
    public RequiredPermission requiredPermission() {
        return RequiredPermission.onName(AccessVerb.LOCK, spec.name());
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(30).add(spec);
    }
}
