package io.serviceregistry.client.internal.route;

import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.internal.channel.NodeAddress;
import io.serviceregistry.client.internal.tls.ClientTlsContexts;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Owns a client's connections: one to the cluster that it was configured with, and one to each home that a redirect names. Thread-safe. */
public final class ClusterConnections implements AutoCloseable {

    /** Maximum number of home clusters. A cluster has at most 16 remotes, and a few of them may redirect again. */
    static final int MAX_HOMES = 32;

    private static final int MAX_ADDRESSES = 64; // bounds the addresses taken from a response

    /** Time for which a home without namespaces stays connected, so that calls in flight and deregistrations can finish. */
    private static final long LINGER_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** Identifies a home. Its name is only an alias in the cluster that redirects to it. */
    private record HomeKey(ClusterConnection from, String name, boolean tls) {}

    private final ClientResources shared;
    private final ClientCredentials credentials;
    private final ClusterConnection first;
    private final Map<HomeKey, ClusterConnection> homes = new HashMap<>(); // guarded by this
    private final Map<ClusterConnection, Long> usedAtNanos = new HashMap<>(); // guarded by this
    private boolean closed; // guarded by this

    public ClusterConnections(ClientResources shared, ClientCredentials credentials) {
        this.shared = shared;
        this.credentials = credentials;
        this.first = new ClusterConnection(shared, "", shared.config().addresses(), credentials.forFirstCluster());
    }

    /** Returns the connection to the cluster that the client was configured with. */
    public ClusterConnection first() {
        return first;
    }

    /** Makes the connections that use the given TLS settings reconnect for new calls. */
    public void onTlsReloaded(ClientTlsContexts tls) {
        all().forEach(connection -> connection.onTlsReloaded(tls));
    }

    /** Fails all calls in flight, and rejects new calls and redirects. */
    public void failCalls() {
        synchronized (this) {
            closed = true;
        }
        all().forEach(ClusterConnection::failCalls);
    }

    @Override
    public void close() {
        failCalls();
        all().forEach(ClusterConnection::close);
    }

    /**
     * Returns the connection to the home that a WRONG_CLUSTER error names.
     *
     * @param path the clusters that have led to the error, ending with the one that sent it
     * @throws RegistryException if the error has no valid addresses, or the client has too many connections or is closed
     */
    synchronized ClusterConnection homeOf(RegistryException redirect, List<ClusterConnection> path) {
        Map<String, String> metadata = redirect.details().metadata();
        List<String> addresses = addresses(redirect);
        for (ClusterConnection earlier : path) {
            if (earlier.hasAnyOf(addresses)) {
                return earlier;
            }
        }
        ClusterConnection from = path.get(path.size() - 1);
        HomeKey key = new HomeKey(
                from, metadata.getOrDefault("cluster", ""), from.usesTls() || "true".equals(metadata.get("tls")));
        ClusterConnection home = homes.get(key);
        if (home == null) {
            if (closed || homes.size() >= MAX_HOMES) {
                throw notFollowed(
                        redirect,
                        closed ? "the client was closed" : "the client already uses " + MAX_HOMES + " other clusters");
            }
            // Any other cluster could obtain the token of a third one by choosing its name as an alias.
            ClientCredentials.Selection selection = from.equals(first)
                    ? credentials.forHome(key.name(), key.tls())
                    : from.credentials().withTlsIf(key.tls(), null);
            if (selection.token() != null && selection.token().isConfined()) {
                throw notFollowed(
                        redirect,
                        "the token is only for this cluster, and the home is " + key.name() + " at "
                                + String.join(",", addresses));
            }
            home = new ClusterConnection(shared, key.name(), addresses, selection);
            homes.put(key, home);
        }
        home.updateSeeds(addresses);
        usedAtNanos.put(home, shared.scheduler().nowNanos());
        return home;
    }

    /** Closes the homes that have been absent from {@code used} for a while. Returns true if any home is still connected. */
    synchronized boolean retain(Set<ClusterConnection> used) {
        long now = shared.scheduler().nowNanos();
        usedAtNanos.replaceAll((home, before) -> used.contains(home) ? Long.valueOf(now) : before);
        for (ClusterConnection home : List.copyOf(homes.values())) {
            if (now - usedAtNanos.getOrDefault(home, now) >= LINGER_NANOS) {
                shared.notifier().completions().execute(home::close);
                homes.values().remove(home);
                usedAtNanos.remove(home);
            }
        }
        return !homes.isEmpty();
    }

    /** Returns the error for a redirect that the client does not follow. */
    static RegistryException notFollowed(RegistryException redirect, String why) {
        return new RegistryException(
                "cannot follow the home of the namespace "
                        + redirect.details().metadata().get("namespace") + ": " + why,
                redirect.details(),
                redirect);
    }

    private static List<String> addresses(RegistryException redirect) {
        String text = redirect.details().metadata().getOrDefault("addresses", "");
        if (text.isEmpty()) {
            throw redirect; // its message explains why the node withholds them
        }
        List<String> addresses =
                Stream.of(text.split(",", -1)).distinct().limit(MAX_ADDRESSES).toList();
        try {
            addresses.forEach(NodeAddress::of);
        } catch (IllegalArgumentException e) {
            throw notFollowed(redirect, String.valueOf(e.getMessage()));
        }
        return addresses;
    }

    private synchronized List<ClusterConnection> all() {
        return Stream.concat(Stream.of(first), homes.values().stream()).toList();
    }
}
