package io.serviceregistry.node.core.federation;

import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.Fingerprint;
import java.util.List;

/**
 * Records which namespaces a remote has taken over from another home. Only the first response of each remote after a restore takes effect,
 * so the command is valid in any term.
 */
public record ConfirmHomes(String remote, List<String> adoptedNamespaces) implements Command {
    public ConfirmHomes {
        adoptedNamespaces = List.copyOf(adoptedNamespaces);
    }

    @Override
    public int requiredLevel() {
        return FeatureLevel.REPEATABLE_RECOVERY;
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(39).add(remote).add(adoptedNamespaces.size());
        adoptedNamespaces.forEach(fingerprint::add);
    }
}
