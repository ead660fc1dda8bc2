package io.serviceregistry.node.api.view;

import io.serviceregistry.internal.TrafficRule;
import io.serviceregistry.node.core.catalog.InstanceView;
import java.util.List;

/** The groups of {@link InstanceRows} that the {@link TrafficRule} counts. */
public enum TrafficGroup {
    /** Healthy, with a valid lease. */
    LIVE,
    /** Expired and retained by self-preservation, and so healthy only if no instance is {@link #LIVE}. */
    PRESERVED,
    UNHEALTHY;

    public static TrafficGroup of(InstanceView instance) {
        if (!instance.isOffered()) {
            return UNHEALTHY;
        }
        return instance.preserved() ? PRESERVED : LIVE;
    }

    /**
     * Returns an instance as an API without a flag for self-preservation lists it if preserved instances receive no traffic: as expired if it
     * is one of them, and otherwise unchanged.
     */
    public static InstanceView expiredIfPreserved(InstanceView instance) {
        return of(instance) == PRESERVED ? new InstanceView(instance.instance(), instance.override(), false) : instance;
    }

    /** Returns the instances of one service that match a query, with the retained ones on standby if another one is live. */
    public static List<InstanceView> withStandby(List<InstanceView> matching) {
        return matching.stream().anyMatch(InstanceView::preserved)
                        && matching.stream().anyMatch(InstanceView::isKnownAlive)
                ? matching.stream().map(each -> each.besideLive(true)).toList()
                : matching;
    }

    /** Counts the healthy instances of the services that one query reads. */
    public static FailoverCandidates.HealthyCount count(List<? extends InstanceRows<?>> services) {
        return FailoverCandidates.HealthyCount.of(count(services, LIVE), count(services, PRESERVED));
    }

    /** Returns true if the services have preserved instances that receive no traffic. */
    public static boolean excludesPreserved(List<? extends InstanceRows<?>> services) {
        return count(services, PRESERVED) > 0 && count(services, LIVE) > 0;
    }

    private static int count(List<? extends InstanceRows<?>> services, TrafficGroup group) {
        int count = 0;
        for (InstanceRows<?> rows : services) {
            count += rows.count(group);
        }
        return count;
    }

    /** Returns the rows that receive traffic. All given rows must be healthy. Those of a single service are not copied. */
    public static <R> List<R> select(List<InstanceRows<R>> services) {
        boolean liveOnly = excludesPreserved(services);
        List<List<R>> parts = services.stream()
                .map(rows -> liveOnly ? rows.in(LIVE) : rows.all())
                .toList();
        return parts.size() == 1
                ? parts.get(0)
                : parts.stream().flatMap(List::stream).toList();
    }
}
