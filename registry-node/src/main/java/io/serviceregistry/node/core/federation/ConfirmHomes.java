package io.serviceregistry.node.core.federation;

import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.Fingerprint;
import java.util.List;

/**
 * Records the response of a remote to a restored cluster.
 *
 * @param adoptedNamespaces the namespaces that the remote has taken over from this cluster
 * @param uncertainNamespaces the namespaces that may have left this cluster, but whose former or current home is uncertain
 */
public record ConfirmHomes(String remote, List<String> adoptedNamespaces, List<String> uncertainNamespaces)
        implements Command {
    public ConfirmHomes {
        adoptedNamespaces = List.copyOf(adoptedNamespaces);
        uncertainNamespaces = List.copyOf(uncertainNamespaces);
    }

    @Override
    public int requiredLevel() {
        return FeatureLevel.REPEATABLE_RECOVERY;
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(39).add(remote).add(adoptedNamespaces.size());
        adoptedNamespaces.forEach(fingerprint::add);
        fingerprint.add(uncertainNamespaces.size());
        uncertainNamespaces.forEach(fingerprint::add);
    }
}
