package io.serviceregistry.node.api.view;

import io.serviceregistry.internal.SizeSyntax;
import io.serviceregistry.node.core.access.Permissions;
import io.serviceregistry.node.core.command.ExceededLimit;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.permission.AccessRule;
import io.serviceregistry.node.core.quota.Quota;
import io.serviceregistry.node.core.view.CatalogView;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the namespaces and services that store the most. A ranking scans all of them, so it is reused within a second of registry time:
 * a full registry may reject thousands of writes in a second. Thread-safe.
 */
public final class UsageRanking {
    /** The length of a ranking, before it is filtered by the caller's permissions. */
    private static final int MAX_RANKED = 100;

    private static final int MAX_NAMED = 3;

    /** The estimated heap of a service, or of a namespace if the name of the service is {@link AccessRule#ALL}. */
    public record User(ServiceKey key, long instances, long bytes) {}

    private record Rankings(long second, Map<String, List<User>> byScope) {}

    private volatile Rankings cached = new Rankings(-1, Map.of());

    /** Returns the largest services that a caller may see, of a namespace or of the {@linkplain Quota#CLUSTER cluster}. */
    public Stream<User> largestServices(CatalogView view, String namespace, Permissions permissions) {
        return ranked(view, namespace, () -> services(view, namespace))
                .filter(user -> permissions.canSeeUsage(user.key()));
    }

    /** Returns the end of an error message that names the largest users of a limit, as far as the caller may see them. */
    public String describe(CatalogView view, ExceededLimit limit, String namespace, Permissions permissions) {
        return switch (limit) {
            case IMPLIED, QUOTAS -> "";
            case NAMESPACE_SIZE, NAMESPACE_INSTANCES ->
                named("services", largestServices(view, namespace, permissions));
            case DATA_SIZE ->
                named(
                                "namespaces",
                                ranked(view, AccessRule.ALL, () -> namespaces(view))
                                        .filter(user -> permissions.canSeeUsage(user.key())))
                        + named("services", largestServices(view, Quota.CLUSTER, permissions));
        };
    }

    private Stream<User> ranked(CatalogView view, String scope, Supplier<Stream<User>> all) {
        long second = view.image().timeMillis() / 1_000;
        Rankings rankings = cached;
        if (rankings.second() != second) {
            rankings = new Rankings(second, new ConcurrentHashMap<>());
            cached = rankings;
        }
        List<User> ranking = rankings.byScope().get(scope);
        if (ranking == null) {
            ranking = largest(all.get());
            rankings.byScope().put(scope, ranking);
        }
        return ranking.stream();
    }

    private static List<User> largest(Stream<User> all) {
        Comparator<User> smallestFirst =
                Comparator.comparingLong(User::bytes).thenComparing(User::key, Comparator.reverseOrder());
        Queue<User> largest = new PriorityQueue<>(smallestFirst);
        all.forEach(user -> {
            largest.add(user);
            if (largest.size() > MAX_RANKED) {
                largest.remove();
            }
        });
        return largest.stream().sorted(smallestFirst.reversed()).toList();
    }

    private static Stream<User> services(CatalogView view, String namespace) {
        return view.image().services().tailMap(new ServiceKey(namespace, "")).values().stream()
                .takeWhile(service -> namespace.equals(Quota.CLUSTER)
                        || service.key().namespace().equals(namespace))
                .map(service -> new User(service.key(), service.instances().size(), service.heapBytes()));
    }

    private static Stream<User> namespaces(CatalogView view) {
        return view.image().quotas().usage().tailMap(Quota.CLUSTER, false).entrySet().stream()
                .map(usage -> new User(
                        new ServiceKey(usage.getKey(), AccessRule.ALL),
                        usage.getValue().instances(),
                        usage.getValue().bytes()));
    }

    private static String named(String kind, Stream<User> users) {
        String names = users.limit(MAX_NAMED)
                .map(user ->
                        (user.key().service().equals(AccessRule.ALL)
                                        ? user.key().namespace()
                                        : user.key().toString()) + " (" + SizeSyntax.describe(user.bytes()) + ')')
                .collect(Collectors.joining(", "));
        return names.isEmpty() ? "" : "; largest " + kind + ": " + names;
    }
}
