package io.serviceregistry.node.api.view;

import io.serviceregistry.internal.TrafficRule;
import io.serviceregistry.node.core.catalog.InstanceView;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * The views of the clusters between which a read may fail over. This is the only implementation of the failover order.
 *
 * @param views the local view, if there is one, and then the mirrors by priority; not empty
 * @param maxLocalAgeMillis the age beyond which the local view follows the fresh mirrors. No lease expires without a quorum, so an old view
 *     may list dead instances as healthy
 */
public record FailoverCandidates(List<AuthorizedReadView> views, long maxLocalAgeMillis) {
    /** Healthy instances of a service in one cluster. */
    public record Group(AuthorizedReadView from, List<InstanceView> healthy) {}

    /** The number of live instances of a service in one cluster, and of its healthy ones, which are the retained ones if none is live. */
    public record HealthyCount(int live, int healthy) {
        public static final HealthyCount NONE = new HealthyCount(0, 0);

        static HealthyCount of(int live, int retained) {
            return new HealthyCount(live, live > 0 ? live : retained);
        }

        private static HealthyCount of(List<InstanceView> offered) {
            int retained =
                    (int) offered.stream().filter(InstanceView::preserved).count();
            return of(offered.size() - retained, retained);
        }
    }

    private enum Tier {
        LOCAL_LIVE,
        MIRROR_LIVE,
        LOCAL_UNCONFIRMED,
        MIRROR_UNCONFIRMED,
        STALE_MIRROR;

        boolean isLive() {
            return this == LOCAL_LIVE || this == MIRROR_LIVE;
        }
    }

    public FailoverCandidates {
        views = List.copyOf(views);
    }

    /**
     * Chooses a view as {@link #chooseByCount} does, and returns its instances that receive traffic.
     *
     * @param matching returns the instances of a view that match the query, regardless of their status
     */
    public Group choose(Function<AuthorizedReadView, List<InstanceView>> matching, int minHealthy) {
        AuthorizedReadView chosen = chooseByCount(from -> HealthyCount.of(healthy(matching.apply(from))), minHealthy);
        return new Group(chosen, TrafficRule.select(healthy(matching.apply(chosen)), InstanceView::preserved));
    }

    /**
     * Returns the first view in failover order with {@code minHealthy} instances, or else the first with any, or else the first view. A view
     * with only expired instances, which may all be dead, is never preferred to an earlier one with a live instance.
     */
    public AuthorizedReadView chooseByCount(Function<AuthorizedReadView, HealthyCount> counts, int minHealthy) {
        AuthorizedReadView fallback = null;
        boolean foundLive = false;
        for (Tier tier : Tier.values()) {
            for (AuthorizedReadView from : views) {
                HealthyCount count = includes(tier, from) ? counts.apply(from) : HealthyCount.NONE;
                if (foundLive && count.live() == 0) {
                    continue;
                }
                foundLive = count.live() > 0;
                int size = tier.isLive() ? count.live() : count.healthy();
                if (size >= Math.max(1, minHealthy)) {
                    return from;
                }
                if (fallback == null && size > 0) {
                    fallback = from;
                }
            }
        }
        return fallback == null ? views.get(0) : fallback;
    }

    /** Returns the non-empty groups in failover order, for clients that fail over by themselves. No instance is in two groups. */
    public List<Group> groups(Function<AuthorizedReadView, List<InstanceView>> matching) {
        List<Group> groups = new ArrayList<>();
        for (Tier tier : Tier.values()) {
            for (AuthorizedReadView from : views) {
                if (includes(tier, from)) {
                    groups.add(new Group(from, members(tier, from, healthy(matching.apply(from)))));
                }
            }
        }
        groups.removeIf(group -> group.healthy().isEmpty());
        return groups;
    }

    /** Returns true if there is a local view, and it is recent enough to precede the mirrors. */
    public boolean isLocalFirst() {
        return includes(Tier.LOCAL_LIVE, views.get(0));
    }

    private List<InstanceView> members(Tier tier, AuthorizedReadView from, List<InstanceView> healthy) {
        if (!includes(Tier.LOCAL_LIVE, from) && !includes(Tier.MIRROR_LIVE, from)) {
            return healthy;
        }
        return healthy.stream()
                .filter(each -> tier.isLive() != each.preserved())
                .toList();
    }

    private boolean includes(Tier tier, AuthorizedReadView from) {
        CatalogOrigin origin = from.origin();
        return switch (tier) {
            case LOCAL_LIVE ->
                origin.isLocal() && !from.isAgeUnknown() && from.ageMillis().orElse(0) <= maxLocalAgeMillis;
            case MIRROR_LIVE, MIRROR_UNCONFIRMED -> !origin.isLocal() && !origin.stale();
            case LOCAL_UNCONFIRMED -> origin.isLocal();
            case STALE_MIRROR -> origin.stale();
        };
    }

    private static List<InstanceView> healthy(List<InstanceView> instances) {
        return instances.stream().filter(InstanceView::isOffered).toList();
    }
}
