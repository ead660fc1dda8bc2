package io.serviceregistry.node.core.lock;

import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.permission.AccessScope;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;
import java.util.List;

/**
 * Ends a session, and deletes or detaches its keys. Its locks pass on at once only if its opener sends the command.
 *
 * @param ifEtag the {@link SessionHoldings#etag} that the session must have, or 0 for no condition
 */
public record CloseSession(String namespace, long sessionId, long ifEtag) implements SessionCommand {
    public CloseSession(String namespace, long sessionId) {
        this(namespace, sessionId, 0);
    }

    @Override
    public int requiredLevel() {
        return ifEtag == 0 ? FeatureLevel.LOCKS : FeatureLevel.CONDITIONAL_REMOVALS;
    }

    @Override
    public List<Long> sessionIds() {
        return List.of(sessionId);
    }

    @Override
    public RequiredPermission requiredPermission() {
        return RequiredPermission.of(AccessVerb.LOCK, AccessScope.anyServiceIn(namespace));
    }

    @Override
    public boolean isRemoval() {
        return true;
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(31).add(namespace).add(sessionId);
        if (ifEtag != 0) {
            fingerprint.add(ifEtag);
        }
    }
}
