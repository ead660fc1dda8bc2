package io.serviceregistry.node.core.federation;

import io.serviceregistry.node.core.common.Fingerprint;
import java.util.List;
import java.util.stream.Stream;

/**
 * The settings of the link to a remote cluster.
 *
 * @param caPem the certificates that are trusted for this remote only, or empty for the trust store of the JVM
 * @param serverName the host name that the remote's certificates must have, or empty for the host of each address
 * @param token the token that the remote has issued, or empty if there is none
 * @param namespaces the mirrored namespaces, sorted
 * @param homeNamespaces the namespaces whose home is this remote, sorted
 * @param maxInstances the maximum number of mirrored instances, or 0 if only the node's limit applies
 * @param priority the position in the failover order, lowest first
 */
public record RemoteCluster(
        String name,
        List<String> addresses,
        boolean tls,
        String caPem,
        String serverName,
        String token,
        List<String> namespaces,
        List<String> homeNamespaces,
        int maxInstances,
        int priority)
        implements Fingerprint.Part {
    /** The largest priority. */
    public static final int MAX_PRIORITY = 1_000_000;

    /** Maximum number of home namespaces of one remote. Changing it requires a new feature level. */
    public static final int MAX_HOMES = 1_000;

    public RemoteCluster {
        addresses = List.copyOf(addresses);
        namespaces = List.copyOf(namespaces);
        homeNamespaces = List.copyOf(homeNamespaces);
    }

    public RemoteCluster withToken(String newToken) {
        return new RemoteCluster(
                name, addresses, tls, caPem, serverName, newToken, namespaces, homeNamespaces, maxInstances, priority);
    }

    public RemoteCluster withPriority(int newPriority) {
        return new RemoteCluster(
                name, addresses, tls, caPem, serverName, token, namespaces, homeNamespaces, maxInstances, newPriority);
    }

    /** Returns a copy that is also the home of a namespace. */
    public RemoteCluster withHome(String namespace) {
        List<String> homes = Stream.concat(homeNamespaces.stream(), Stream.of(namespace))
                .sorted()
                .toList();
        return new RemoteCluster(
                name, addresses, tls, caPem, serverName, token, namespaces, homes, maxInstances, priority);
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint
                .add(name)
                .add(tls)
                .add(caPem)
                .add(serverName)
                .add(token)
                .add(maxInstances)
                .add(priority);
        for (List<String> list : List.of(addresses, namespaces, homeNamespaces)) {
            fingerprint.add(list.size());
            list.forEach(fingerprint::add);
        }
    }

    /** Omits the token. */
    @Override
    public String toString() {
        return "remote " + name + " at " + addresses;
    }
}
