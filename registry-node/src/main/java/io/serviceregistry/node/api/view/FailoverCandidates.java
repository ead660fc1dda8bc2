package io.serviceregistry.node.api.view;

import io.serviceregistry.node.core.catalog.InstanceView;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The views of the clusters between which a read may fail over. This is the only implementation of the failover order.
 *
 * @param views the local view, if there is one, and then the mirrors by priority; not empty
 */
public record FailoverCandidates(List<AuthorizedReadView> views) {
    /** The healthy instances of a service in one cluster. */
    public record Group(AuthorizedReadView from, List<InstanceView> healthy) {}

    public FailoverCandidates {
        views = List.copyOf(views);
    }

    /**
     * Returns the first group that has at least {@code minHealthy} instances. If there is none, returns the first group that has any, or
     * else an empty group of the first view.
     *
     * @param matching returns the instances of a view that match the query, regardless of their status
     */
    public Group choose(Function<AuthorizedReadView, List<InstanceView>> matching, int minHealthy) {
        Group fallback = new Group(views.get(0), List.of());
        for (Tier tier : Tier.values()) {
            for (AuthorizedReadView from : views) {
                Group group = tier.group(from, matching);
                if (group.healthy().size() >= minHealthy) {
                    return group;
                }
                fallback = fallback.healthy().isEmpty() && !group.healthy().isEmpty() ? group : fallback;
            }
        }
        return fallback;
    }

    /** Returns the non-empty groups in failover order, for clients that fail over by themselves. No instance is in two groups. */
    public List<Group> groups(Function<AuthorizedReadView, List<InstanceView>> matching) {
        List<Group> groups = new ArrayList<>();
        for (Tier tier : Tier.values()) {
            for (AuthorizedReadView from : views) {
                List<InstanceView> healthy = tier.group(from, matching).healthy().stream()
                        .filter(instance -> tier != Tier.LOCAL_PRESERVED || instance.preserved())
                        .toList();
                if (!healthy.isEmpty()) {
                    groups.add(new Group(from, healthy));
                }
            }
        }
        return groups;
    }

    private enum Tier {
        LOCAL_LIVE,
        FRESH_MIRROR,
        LOCAL_PRESERVED,
        STALE_MIRROR;

        Group group(AuthorizedReadView from, Function<AuthorizedReadView, List<InstanceView>> matching) {
            Predicate<InstanceView> healthy =
                    instance -> instance.countsAsHealthy() && !(this == LOCAL_LIVE && instance.preserved());
            return new Group(
                    from,
                    includes(from.origin())
                            ? matching.apply(from).stream().filter(healthy).toList()
                            : List.of());
        }

        private boolean includes(CatalogOrigin origin) {
            return switch (this) {
                case LOCAL_LIVE, LOCAL_PRESERVED -> origin.isLocal();
                case FRESH_MIRROR -> !origin.isLocal() && !origin.stale();
                case STALE_MIRROR -> origin.stale();
            };
        }
    }
}
