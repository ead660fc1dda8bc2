package io.serviceregistry.node.core.catalog.command;

import io.serviceregistry.node.core.catalog.WeightOverride;
import io.serviceregistry.node.core.catalog.WeightScope;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.Fingerprint;

/** Adapts the weight of a share to the current instances. Has no effect in another term, or if an operator has changed the share since. */
public record CorrectShare(long proposerTerm, WeightScope scope, int weight, WeightOverride.Share share)
        implements Command {
    @Override
    public int requiredLevel() {
        return FeatureLevel.TRAFFIC_CONTROL;
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(45).add(proposerTerm).add(scope).add(weight).add(share);
    }
}
