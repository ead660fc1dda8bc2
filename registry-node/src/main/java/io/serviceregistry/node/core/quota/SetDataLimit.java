package io.serviceregistry.node.core.quota;

import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.Fingerprint;

/** Sets the limit on the size of all data, which the leader derives from the voters. Existing data stays even if it exceeds the limit. */
public record SetDataLimit(long proposerTerm, long maxBytes) implements Command {
    @Override
    public int requiredLevel() {
        return FeatureLevel.QUOTAS;
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(42).add(proposerTerm).add(maxBytes);
    }
}
