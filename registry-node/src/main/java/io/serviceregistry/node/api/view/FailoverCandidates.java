package io.serviceregistry.node.api.view;

import io.serviceregistry.node.core.catalog.InstanceView;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;

/**
 * The views of the clusters between which a read may fail over. This is the only implementation of the failover order.
 *
 * @param views the local view, if there is one, and then the mirrors by priority; not empty
 */
public record FailoverCandidates(List<AuthorizedReadView> views) {
    /** The healthy instances of a service in one cluster. */
    public record Group(AuthorizedReadView from, List<InstanceView> healthy) {}

    /** The number of healthy instances of a service in one cluster, without and with those that self-preservation retains. */
    public record HealthyCount(int live, int all) {
        public static final HealthyCount NONE = new HealthyCount(0, 0);
    }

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
        return select(
                (tier, from) -> tier.group(from, matching),
                group -> group.healthy().size(),
                new Group(views.get(0), List.of()),
                minHealthy);
    }

    /** Returns the view that {@link #choose} would return, for a caller that has cached the counts. */
    public AuthorizedReadView chooseByCount(Function<AuthorizedReadView, HealthyCount> counts, int minHealthy) {
        record Counted(AuthorizedReadView from, int size) {}
        return select(
                        (tier, from) -> new Counted(from, tier.size(counts.apply(from))),
                        Counted::size,
                        new Counted(views.get(0), 0),
                        minHealthy)
                .from();
    }

    /** Returns the non-empty groups in failover order, for clients that fail over by themselves. No instance is in two groups. */
    public List<Group> groups(Function<AuthorizedReadView, List<InstanceView>> matching) {
        List<Group> groups = new ArrayList<>();
        for (Tier tier : Tier.values()) {
            for (AuthorizedReadView from : views) {
                if (!tier.includes(from)) {
                    continue;
                }
                boolean hasLiveGroup = tier == Tier.LOCAL_PRESERVED && Tier.LOCAL_LIVE.includes(from);
                List<InstanceView> healthy = tier.group(from, matching).healthy().stream()
                        .filter(instance -> !hasLiveGroup || instance.preserved())
                        .toList();
                if (!healthy.isEmpty()) {
                    groups.add(new Group(from, healthy));
                }
            }
        }
        return groups;
    }

    private <G> G select(
            BiFunction<Tier, AuthorizedReadView, G> groupOf, ToIntFunction<G> size, G none, int minHealthy) {
        G fallback = none;
        for (Tier tier : Tier.values()) {
            for (AuthorizedReadView from : views) {
                if (!tier.includes(from)) {
                    continue;
                }
                G group = groupOf.apply(tier, from);
                if (size.applyAsInt(group) >= Math.max(1, minHealthy)) {
                    return group;
                }
                if (size.applyAsInt(fallback) == 0 && size.applyAsInt(group) > 0) {
                    fallback = group;
                }
            }
        }
        return fallback;
    }

    private enum Tier {
        /** Omits a local view of unknown age, whose leases may have expired long ago. */
        LOCAL_LIVE,
        FRESH_MIRROR,
        LOCAL_PRESERVED,
        STALE_MIRROR;

        Group group(AuthorizedReadView from, Function<AuthorizedReadView, List<InstanceView>> matching) {
            Predicate<InstanceView> healthy =
                    instance -> instance.countsAsHealthy() && !(this == LOCAL_LIVE && instance.preserved());
            return new Group(from, matching.apply(from).stream().filter(healthy).toList());
        }

        int size(HealthyCount count) {
            return this == LOCAL_LIVE ? count.live() : count.all();
        }

        boolean includes(AuthorizedReadView from) {
            CatalogOrigin origin = from.origin();
            return switch (this) {
                case LOCAL_LIVE -> origin.isLocal() && !from.isAgeUnknown();
                case FRESH_MIRROR -> !origin.isLocal() && !origin.stale();
                case LOCAL_PRESERVED -> origin.isLocal();
                case STALE_MIRROR -> origin.stale();
            };
        }
    }
}
