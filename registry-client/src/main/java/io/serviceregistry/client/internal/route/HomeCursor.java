package io.serviceregistry.client.internal.route;

import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.internal.call.HomeRoute;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Follows the redirects of one call, registration or watch, and shares the homes that it learns through the router.
 *
 * <p>Only a cluster that has rejected this cursor's own request counts toward a loop, because the router's path may be outdated: a home
 * that has moved back redirects to the start of the path. Used by one thread at a time.
 */
final class HomeCursor<T> implements HomeRoute<T> {

    /** Maximum number of consecutive redirects. One is normal, and a home that has moved on adds another. */
    static final int MAX_REDIRECTS = 4;

    private final HomeRouter router;
    private final HomeRouter.Key namespace;
    private final Function<ClusterConnection, T> dependencies;
    private final List<ClusterConnection> rejectedBy = new ArrayList<>();
    private List<ClusterConnection> path; // from the first cluster to the one in use

    HomeCursor(HomeRouter router, HomeRouter.Key namespace, Function<ClusterConnection, T> dependencies) {
        this.router = router;
        this.namespace = namespace;
        this.dependencies = dependencies;
        this.path = router.pathOf(namespace);
    }

    @Override
    public T current() {
        return dependencies.apply(cluster());
    }

    @Override
    public boolean refresh() {
        ClusterConnection before = cluster();
        path = router.pathOf(namespace);
        if (cluster().equals(before)) {
            return false;
        }
        rejectedBy.clear();
        return true;
    }

    @Override
    public Optional<RegistryException> follow(RegistryException redirect) {
        rejectedBy.add(cluster());
        try {
            ClusterConnection home = router.connections().homeOf(redirect, path);
            boolean loops = rejectedBy.contains(home);
            List<ClusterConnection> next = extend(path, home);
            if (loops || Math.max(rejectedBy.size(), next.size() - 1) > MAX_REDIRECTS) {
                String clusters = Stream.concat(rejectedBy.stream(), Stream.of(home))
                        .map(String::valueOf)
                        .collect(Collectors.joining(" -> "));
                throw ClusterConnections.notFollowed(
                        redirect,
                        (loops
                                        ? "the redirects form a loop: "
                                        : "more than " + MAX_REDIRECTS + " redirects, possibly a loop: ")
                                + clusters + "; remove the home from the cluster that should serve the namespace");
            }
            path = next;
            router.remember(namespace, path);
            return Optional.empty();
        } catch (RegistryException e) {
            rejectedBy.clear();
            path = path.subList(0, 1);
            router.remember(namespace, path);
            return Optional.of(e);
        }
    }

    @Override
    public void onAccepted() {
        rejectedBy.clear();
    }

    /** Returns the path that ends at {@code home}, which is shorter if the path has already passed that cluster. */
    static List<ClusterConnection> extend(List<ClusterConnection> path, ClusterConnection home) {
        return Stream.concat(path.stream().takeWhile(cluster -> !cluster.equals(home)), Stream.of(home))
                .toList();
    }

    String namespace() {
        return namespace.name();
    }

    private ClusterConnection cluster() {
        return path.get(path.size() - 1);
    }
}
