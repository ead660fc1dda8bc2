package io.serviceregistry.node.core.access;

import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.Fingerprint;
import java.util.List;

/** Records that a node has accepted token secrets. It changes no permission, and so does not advance the revision. */
public record RecordTokenUses(List<Use> uses) implements Command {
    public record Use(String principal, String tokenHash) {}

    public RecordTokenUses {
        uses = List.copyOf(uses);
    }

    @Override
    public int requiredLevel() {
        return FeatureLevel.TOKEN_ROTATION;
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(51).add(uses.size());
        uses.forEach(use -> fingerprint.add(use.principal()).add(use.tokenHash()));
    }
}
