package io.serviceregistry.node.api.view;

import io.serviceregistry.internal.TrafficRule;
import io.serviceregistry.node.core.catalog.InstanceView;
import java.util.List;

/** The groups of {@link InstanceRows} that the {@link TrafficRule} counts. */
public enum TrafficGroup {
    /** Healthy, with a valid lease. */
    LIVE,
    /** Expired, and healthy only because self-preservation retains it. */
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

    /** Counts the healthy instances of the services that one query reads. */
    public static FailoverCandidates.HealthyCount count(List<? extends InstanceRows<?>> services) {
        int live = 0;
        int preserved = 0;
        for (InstanceRows<?> rows : services) {
            live += rows.count(LIVE);
            preserved += rows.count(PRESERVED);
        }
        return new FailoverCandidates.HealthyCount(live, live + preserved);
    }

    /** Returns true if the services have preserved instances that receive no traffic. */
    public static boolean excludesPreserved(List<? extends InstanceRows<?>> services) {
        FailoverCandidates.HealthyCount count = count(services);
        return TrafficRule.excludesPreserved(count.live(), count.all());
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
