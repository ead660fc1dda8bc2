package io.serviceregistry.node.core.federation;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.pcollections.TreePMap;

/**
 * An immutable copy of the settings of all remote clusters. Successive views share one instance until a {@link FederationChange} or the
 * restore of a snapshot.
 *
 * @param remotes the remote clusters in failover order; derived
 * @param homes the remote of each namespace whose home is not this cluster; derived
 * @param adopted the namespaces that this cluster took over from another home, which a restore of that home would forget
 */
public record FederationImage(
        TreePMap<String, RemoteCluster> byName,
        List<RemoteCluster> remotes,
        TreePMap<String, RemoteCluster> homes,
        TreePMap<String, AdoptedNamespace> adopted) {
    /** Maximum number of adopted namespaces that are recorded. They must fit in one response, and their names in one command. */
    public static final int MAX_ADOPTED = 1_000;

    public static final FederationImage EMPTY = of(TreePMap.empty());

    public static FederationImage of(TreePMap<String, RemoteCluster> byName) {
        SortedMap<String, RemoteCluster> homes = new TreeMap<>();
        for (RemoteCluster remote : byName.values()) {
            remote.homeNamespaces().forEach(namespace -> homes.put(namespace, remote));
        }
        List<RemoteCluster> ordered = new ArrayList<>(byName.values());
        ordered.sort(Comparator.comparingInt(RemoteCluster::priority)); // stable, so ties stay ordered by name
        return new FederationImage(byName, List.copyOf(ordered), TreePMap.fromSortedMap(homes), TreePMap.empty());
    }

    public FederationImage withAdopted(TreePMap<String, AdoptedNamespace> namespaces) {
        return new FederationImage(byName, remotes, homes, namespaces);
    }

    public Optional<RemoteCluster> find(String name) {
        return Optional.ofNullable(byName.get(name));
    }

    /** Returns the remote that is the home of a namespace, or empty if the namespace belongs to this cluster. */
    public Optional<RemoteCluster> homeOf(String namespace) {
        return Optional.ofNullable(homes.get(namespace));
    }

    /** Returns true if the home of any namespace is a remote. */
    public boolean hasHomes() {
        return !homes.isEmpty();
    }

    /** Returns the priority that places a new remote last. */
    int nextPriority() {
        return remotes.isEmpty()
                ? 1
                : Math.min(
                        RemoteCluster.MAX_PRIORITY,
                        remotes.get(remotes.size() - 1).priority() + 1);
    }
}
