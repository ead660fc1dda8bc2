package io.serviceregistry.client.federation;

import java.util.List;
import java.util.Objects;

/**
 * The immutable settings of the link to a remote cluster. Start with {@link #of}, and add at least one namespace to mirror or one home.
 *
 * @param name the name by which local callers select the cluster: a DNS label that differs from the local cluster id
 * @param addresses the gRPC addresses of the remote nodes as "host:port", 1 to 16
 * @param tls whether to connect with TLS; always true if {@code caPem} is not empty
 * @param caPem the PEM certificates that are trusted for this remote only, or empty for the trust store of the nodes' JVMs
 * @param serverName the host name that the remote's certificates must have, or empty for the host of each address
 * @param token the token that the remote has issued, or empty for none. Reads return {@code (hidden)}; if that is sent back, the stored
 *     token is kept
 * @param namespaces the namespaces to mirror, at most 32
 * @param homeNamespaces the namespaces whose home is this remote, at most 1,000
 * @param maxInstances the maximum number of instances to mirror, or 0 if only the nodes' limit for all remotes applies
 * @param priority the position in the failover order, lowest first. 0 keeps that of an existing remote, and places a new one last
 */
public record RemoteLink(
        String name,
        List<String> addresses,
        boolean tls,
        String caPem,
        String serverName,
        String token,
        List<String> namespaces,
        List<String> homeNamespaces,
        int maxInstances,
        int priority) {

    public RemoteLink {
        Objects.requireNonNull(name, "name");
        addresses = List.copyOf(addresses);
        tls = tls || !caPem.isEmpty();
        Objects.requireNonNull(serverName, "serverName");
        Objects.requireNonNull(token, "token");
        namespaces = List.copyOf(namespaces);
        homeNamespaces = List.copyOf(homeNamespaces);
        if (maxInstances < 0) {
            throw new IllegalArgumentException("maxInstances: " + maxInstances + " (expected: >= 0)");
        }
        if (priority < 0) {
            throw new IllegalArgumentException("priority: " + priority + " (expected: >= 0)");
        }
    }

    /** Returns a plaintext link without a token or namespaces. */
    public static RemoteLink of(String name, List<String> addresses) {
        return new RemoteLink(name, addresses, false, "", "", "", List.of(), List.of(), 0, 0);
    }

    /** Returns a copy of this link that connects with TLS if {@code tls} is true. */
    public RemoteLink withTls(boolean tls) {
        return new RemoteLink(
                name, addresses, tls, caPem, serverName, token, namespaces, homeNamespaces, maxInstances, priority);
    }

    /** Returns a copy of this link that connects with TLS and trusts the given PEM certificates. */
    public RemoteLink withCaPem(String caPem) {
        return new RemoteLink(
                name, addresses, tls, caPem, serverName, token, namespaces, homeNamespaces, maxInstances, priority);
    }

    /** Returns a copy of this link that expects the given host name in certificates. */
    public RemoteLink withServerName(String serverName) {
        return new RemoteLink(
                name, addresses, tls, caPem, serverName, token, namespaces, homeNamespaces, maxInstances, priority);
    }

    /** Returns a copy of this link that authenticates with the given token. */
    public RemoteLink withToken(String token) {
        return new RemoteLink(
                name, addresses, tls, caPem, serverName, token, namespaces, homeNamespaces, maxInstances, priority);
    }

    /** Returns a copy of this link that mirrors the given namespaces. */
    public RemoteLink withNamespaces(List<String> namespaces) {
        return new RemoteLink(
                name, addresses, tls, caPem, serverName, token, namespaces, homeNamespaces, maxInstances, priority);
    }

    /** Returns a copy of this link whose remote is the home of the given namespaces. */
    public RemoteLink withHomeNamespaces(List<String> homeNamespaces) {
        return new RemoteLink(
                name, addresses, tls, caPem, serverName, token, namespaces, homeNamespaces, maxInstances, priority);
    }

    /** Returns a copy of this link that mirrors at most the given number of instances. */
    public RemoteLink withMaxInstances(int maxInstances) {
        return new RemoteLink(
                name, addresses, tls, caPem, serverName, token, namespaces, homeNamespaces, maxInstances, priority);
    }

    /** Returns a copy of this link with the given position in the failover order. */
    public RemoteLink withPriority(int priority) {
        return new RemoteLink(
                name, addresses, tls, caPem, serverName, token, namespaces, homeNamespaces, maxInstances, priority);
    }

    /** Returns a description that omits the token and the certificates. */
    @Override
    public String toString() {
        return "RemoteLink[name=" + name + ", addresses=" + addresses + ", tls=" + tls + ", namespaces=" + namespaces
                + ", homeNamespaces=" + homeNamespaces + ", maxInstances=" + maxInstances + ", priority=" + priority
                + ']';
    }
}
