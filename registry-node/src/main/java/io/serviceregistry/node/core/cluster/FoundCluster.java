package io.serviceregistry.node.core.cluster;

import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.Fingerprint;

/**
 * Sets the cluster's bootstrap id, which distinguishes its counters from those of any other cluster, including an earlier one with the same
 * cluster id. The bootstrap id also becomes the next lease id. Does nothing if the cluster already has one.
 *
 * @param bootstrapId the proposed id; apply uses the next lease id instead if that is higher
 */
public record FoundCluster(long bootstrapId) implements Command {

    @Override
    public int requiredLevel() {
        return FeatureLevel.BOOTSTRAP_ID;
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(20).add(bootstrapId);
    }
}
