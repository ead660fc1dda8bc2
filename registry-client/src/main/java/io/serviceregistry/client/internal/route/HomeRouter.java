package io.serviceregistry.client.internal.route;

import io.serviceregistry.client.ClientConfig;
import io.serviceregistry.client.ClusterChoice;
import io.serviceregistry.client.ErrorReason;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.PermissionDeniedException;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.internal.call.GrpcExceptionMapper;
import io.serviceregistry.client.internal.call.HomeRoute;
import io.serviceregistry.client.internal.call.RegistryRpcs;
import io.serviceregistry.client.internal.concurrent.ClientLog;
import io.serviceregistry.client.internal.concurrent.SerialScheduler;
import io.serviceregistry.client.internal.watch.WatchDependencies;
import io.serviceregistry.proto.v1.ListServicesRequest;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Sends the calls of each namespace to its home cluster, which it learns from WRONG_CLUSTER errors.
 *
 * <p>A home does not know that it is one, and keeps serving the namespace if an operator moves it. The router therefore periodically asks
 * the clusters that redirected whether they still do. If they do not respond, the known home stays in use. A client that is never
 * redirected schedules nothing.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class HomeRouter {

    private static final ClientLog log = ClientLog.of(HomeRouter.class);

    /** Interval between the checks of a home that is in use. It bounds the time until a move is noticed. */
    static final long CHECK_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Age of the last check from which a call waits for a new one. Only the home of an unused namespace gets this old. */
    private static final long MAX_CHECK_AGE_NANOS = 2 * CHECK_INTERVAL_NANOS;

    /**
     * Identifies a route. Reads with failover have their own, because a cluster serves them from its mirrors if it has any, even while the
     * home is unreachable.
     */
    record Key(String name, boolean failover) {
        Key {
            name = name.isEmpty() ? InstanceKey.DEFAULT_NAMESPACE : name;
        }

        // Written out for a faster first call, as in ClusterChoice.
        @Override
        public boolean equals(Object other) {
            return other instanceof Key that && name.equals(that.name) && failover == that.failover;
        }

        @Override
        public int hashCode() {
            return 31 * name.hashCode() + Boolean.hashCode(failover);
        }
    }

    /** The home of one namespace. */
    private static final class Route {
        final List<ClusterConnection> path;
        volatile boolean used = true; // since the last periodic check
        volatile long checkedAtNanos;
        CompletableFuture<?> check = CompletableFuture.completedFuture(null); // guarded by this

        Route(List<ClusterConnection> path, long nowNanos) {
            this.path = path;
            this.checkedAtNanos = nowNanos;
        }
    }

    private final ClusterConnections connections;
    private final ClientConfig config;
    private final SerialScheduler scheduler;
    private final Runnable refreshHandles;
    private final List<ClusterConnection> direct;
    private final Map<Key, Route> routes = new ConcurrentHashMap<>(); // only namespaces that the application has used
    private boolean checking; // confined to the scheduler's thread

    /** Creates a router. {@code refreshHandles} must make all open handles call {@link HomeRoute#refresh}, and must not block. */
    public HomeRouter(ClusterConnections connections, ClientResources shared, Runnable refreshHandles) {
        this.connections = connections;
        this.config = shared.config();
        this.scheduler = shared.scheduler();
        this.refreshHandles = refreshHandles;
        this.direct = List.of(connections.first());
    }

    /** Makes a call in the home of a namespace. It is repeated after each redirect, and all repetitions share one deadline. */
    public <R> CompletableFuture<R> call(String namespace, Function<RegistryRpcs, CompletableFuture<R>> call) {
        return callInCluster(namespace, (cluster, calls) -> call.apply(calls));
    }

    /** Makes a call like {@link #call}, for a result that is valid only in the responding cluster. */
    public <R> CompletableFuture<R> callInCluster(
            String namespace, BiFunction<ClusterConnection, RegistryRpcs, CompletableFuture<R>> call) {
        return route(key(namespace), call);
    }

    /** Makes a read that may name a cluster. A name is an alias in the first cluster, so such a read is never redirected. */
    public <R> CompletableFuture<R> read(
            String namespace, ClusterChoice cluster, Function<RegistryRpcs, CompletableFuture<R>> call) {
        return cluster.isNamed()
                ? call.apply(connections.first().calls())
                : route(new Key(namespace, cluster.isFailover()), (home, calls) -> call.apply(calls));
    }

    /** Returns the route for a new handle, which uses {@code dependencies} of whichever cluster serves the namespace. */
    public <T> HomeRoute<T> routeOf(String namespace, Function<ClusterConnection, T> dependencies) {
        return new HomeCursor<>(this, key(namespace), dependencies);
    }

    /** Returns the route for a new watch, by the rule of {@link #read}. */
    public HomeRoute<WatchDependencies> watchRouteOf(String namespace, ClusterChoice cluster) {
        return cluster.isNamed()
                ? connections.first()::watches
                : new HomeCursor<>(this, new Key(namespace, cluster.isFailover()), ClusterConnection::watches);
    }

    /** Returns the cluster that serves a namespace, as far as this client knows. */
    public ClusterConnection homeOf(String namespace) {
        List<ClusterConnection> path = pathOf(key(namespace));
        return path.get(path.size() - 1);
    }

    /** Returns true if the client knows that the home of the namespace is not the first cluster. */
    public boolean hasHome(String namespace) {
        return routes.containsKey(key(namespace));
    }

    /** Learns the home of a namespace, for a call that cannot be redirected. Fails only if a redirect cannot be followed. */
    public CompletableFuture<?> discoverHome(String namespace) {
        if (hasHome(namespace)) {
            return CompletableFuture.completedFuture(null);
        }
        return call(namespace, calls -> probe(calls, namespace)).handle((response, thrown) -> {
            if (thrown != null && isRedirect(GrpcExceptionMapper.asRegistryException(thrown))) {
                throw GrpcExceptionMapper.asRegistryException(thrown);
            }
            return null;
        });
    }

    boolean hasHomes() {
        return !routes.isEmpty();
    }

    ClusterConnections connections() {
        return connections;
    }

    /** Returns the clusters from the first one to the home of a namespace. */
    List<ClusterConnection> pathOf(Key namespace) {
        Route route = routes.get(namespace);
        if (route == null) {
            return direct;
        }
        route.used = true;
        return route.path;
    }

    void remember(Key namespace, List<ClusterConnection> path) {
        Route before = path.size() == 1
                ? routes.remove(namespace)
                : routes.put(namespace, new Route(path, scheduler.nowNanos()));
        if (!path.equals(before == null ? direct : before.path)) {
            log.debug("The namespace {} is served by the cluster {}", namespace.name(), path.get(path.size() - 1));
            scheduler.execute(this::startChecking);
        }
    }

    private <R> CompletableFuture<R> route(
            Key key, BiFunction<ClusterConnection, RegistryRpcs, CompletableFuture<R>> call) {
        long startNanos = scheduler.nowNanos();
        Route route = routes.get(key);
        if (route != null && startNanos - route.checkedAtNanos > MAX_CHECK_AGE_NANOS) {
            return check(key, route)
                    .thenCompose(checked -> attempt(
                            new HomeCursor<>(this, key, Function.identity()), call, remaining(startNanos), startNanos));
        }
        return attempt(new HomeCursor<>(this, key, Function.identity()), call, config.callDeadline(), startNanos);
    }

    private <R> CompletableFuture<R> attempt(
            HomeCursor<ClusterConnection> route,
            BiFunction<ClusterConnection, RegistryRpcs, CompletableFuture<R>> call,
            Duration deadline,
            long startNanos) {
        ClusterConnection cluster = route.current();
        CompletableFuture<R> result = call.apply(cluster, cluster.calls().withDeadline(deadline));
        return result.exceptionallyCompose(thrown -> causeOf(thrown, route, startNanos)
                .thenCompose(error -> !isRedirect(error)
                        ? result
                        : route.follow(error)
                                .map(CompletableFuture::<R>failedFuture)
                                .orElseGet(() -> attempt(route, call, remaining(startNanos), startNanos))));
    }

    /** Returns the error of a call, or the redirect that it hides: a node without a key-value store rejects keys of any namespace. */
    private CompletableFuture<RegistryException> causeOf(
            Throwable thrown, HomeCursor<ClusterConnection> route, long startNanos) {
        RegistryException error = GrpcExceptionMapper.asRegistryException(thrown);
        if (error.reason() != ErrorReason.KV_DISABLED) {
            return CompletableFuture.completedFuture(error);
        }
        return probe(route.current().calls().withDeadline(remaining(startNanos)), route.namespace())
                .handle((served, failure) -> failure == null ? error : GrpcExceptionMapper.asRegistryException(failure))
                .thenApply(found -> isRedirect(found) ? found : error);
    }

    private Duration remaining(long startNanos) {
        return config.callDeadline().minusNanos(scheduler.nowNanos() - startNanos);
    }

    private void startChecking() {
        if (!checking) {
            checking = true;
            scheduler.schedule(CHECK_INTERVAL_NANOS, this::checkAll);
        }
    }

    private void checkAll() {
        checking = false;
        Set<ClusterConnection> used = new HashSet<>();
        boolean again = true;
        try {
            routes.forEach((namespace, route) -> {
                used.addAll(route.path);
                if (route.used) {
                    route.used = false;
                    var unused = check(namespace, route);
                }
            });
            refreshHandles.run(); // also marks their routes as used
            again = connections.retain(used);
        } finally {
            if (again) {
                startChecking();
            }
        }
    }

    /** Checks a route, unless a check is in progress. The future never fails. */
    private CompletableFuture<?> check(Key namespace, Route route) {
        synchronized (route) {
            if (route.check.isDone()) {
                route.check = currentPath(namespace, route.path, 1)
                        .exceptionally(failure -> route.path)
                        .thenAccept(path -> {
                            route.checkedAtNanos = scheduler.nowNanos();
                            if (!path.equals(route.path) && route.equals(routes.get(namespace))) {
                                log.info(
                                        "The namespace {} has moved to the cluster {}",
                                        namespace.name(),
                                        path.get(path.size() - 1));
                                remember(namespace, path);
                                refreshHandles.run();
                            }
                        });
            }
            return route.check;
        }
    }

    /** Repeats the redirects of a path, from the one to its element {@code hop}, and returns the path up to the first that has changed. */
    private CompletableFuture<List<ClusterConnection>> currentPath(
            Key namespace, List<ClusterConnection> path, int hop) {
        if (hop == path.size()) {
            return CompletableFuture.completedFuture(path);
        }
        List<ClusterConnection> before = path.subList(0, hop);
        // A call may be waiting, and needs most of its deadline for the home.
        RegistryRpcs calls =
                path.get(hop - 1).calls().withDeadline(config.callDeadline().dividedBy(4));
        return probe(calls, namespace.name()).thenApply(served -> before).exceptionallyCompose(thrown -> {
            RegistryException error = GrpcExceptionMapper.asRegistryException(thrown);
            if (!isRedirect(error)) {
                // A node redirects an authenticated caller before it checks permissions.
                boolean served = error instanceof PermissionDeniedException denied
                        && !denied.caller().equals("anonymous");
                return CompletableFuture.completedFuture(served ? before : path);
            }
            ClusterConnection home = connections.homeOf(error, before);
            return home.equals(path.get(hop))
                    ? currentPath(namespace, path, hop + 1)
                    : CompletableFuture.completedFuture(HomeCursor.extend(before, home));
        });
    }

    /** Sends a small read of a namespace. It is linearizable, so that a node which has not learned of the home yet cannot serve it. */
    private static CompletableFuture<?> probe(RegistryRpcs calls, String namespace) {
        return calls.listServices(ListServicesRequest.newBuilder()
                .setNamespace(namespace)
                .setPageSize(1)
                .build());
    }

    private static boolean isRedirect(RegistryException error) {
        return error.reason() == ErrorReason.WRONG_CLUSTER;
    }

    private static Key key(String namespace) {
        return new Key(namespace, false);
    }
}
