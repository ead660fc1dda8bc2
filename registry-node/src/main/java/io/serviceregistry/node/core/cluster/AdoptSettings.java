package io.serviceregistry.node.core.cluster;

import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.common.ClusterSettings;
import io.serviceregistry.node.core.common.Fingerprint;

/** Replicates the leader's cluster settings, so that all nodes apply commands with the same settings. */
public record AdoptSettings(ClusterSettings settings) implements Command {
    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(7).add(settings);
    }
}
