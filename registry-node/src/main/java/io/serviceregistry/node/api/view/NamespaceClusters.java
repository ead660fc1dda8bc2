package io.serviceregistry.node.api.view;

import io.serviceregistry.node.api.error.ClusterNotMirroredException;
import io.serviceregistry.node.core.federation.FederationImage;
import io.serviceregistry.node.core.federation.RemoteCluster;
import java.util.List;
import java.util.stream.Stream;

/** Selects the clusters that a read of a namespace uses, for all protocols. The empty name stands for the local cluster. */
public record NamespaceClusters(FederationImage federation, String namespace) {
    /** Returns the cluster that a request names, or the home of the namespace if it names none. */
    public String select(String requested, List<String> localNames) {
        if (requested.isEmpty()) {
            return home();
        }
        return localNames.contains(requested) ? "" : requested;
    }

    public String home() {
        return federation.homeOf(namespace).map(RemoteCluster::name).orElse("");
    }

    /** Returns the remotes from which the namespace is configured to be mirrored, by priority. */
    public Stream<String> mirrored() {
        return federation.remotes().stream().map(RemoteCluster::name).filter(this::isMirrored);
    }

    /** Returns the candidates for failover: the local cluster if it is the home, and then the given remotes. */
    public List<String> candidates(Stream<String> remotes) {
        return (home().isEmpty() ? Stream.concat(Stream.of(""), remotes) : remotes).toList();
    }

    public boolean isMirrored(String remote) {
        return federation
                .find(remote)
                .filter(found -> found.namespaces().contains(namespace))
                .isPresent();
    }

    public ClusterNotMirroredException notMirrored(String remote) {
        return federation.find(remote).isPresent()
                ? ClusterNotMirroredException.unknownNamespace(remote, namespace)
                : ClusterNotMirroredException.unknownCluster(remote);
    }
}
