package io.serviceregistry.node.core.kv;

import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.Fingerprint;

/** Replicates the leader's limits of the key-value store. Existing keys stay even if they exceed the new limits. */
public record SetKeyValueLimits(KeyValueLimits limits) implements Command {
    @Override
    public int requiredLevel() {
        return FeatureLevel.KEY_VALUE;
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(35).add(limits);
    }
}
