package io.serviceregistry.node.core.command;

import io.serviceregistry.node.core.access.Need;
import io.serviceregistry.node.core.model.FeatureLevel;
import io.serviceregistry.node.core.model.Fingerprint;

/** Turns enforcement of access control on or off. */
public record SetClosed(boolean closed) implements Command {
    @Override
    public int requiredLevel() {
        return FeatureLevel.RIGHTS;
    }

    @Override
    public Need need() {
        return Need.TO_GRANT;
    }

    @Override
    public <R> R accept(Visitor<R> visitor) {
        return visitor.setClosed(this);
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(17).add(closed);
    }
}
