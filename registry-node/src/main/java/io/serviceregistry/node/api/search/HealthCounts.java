package io.serviceregistry.node.api.search;

import io.serviceregistry.node.api.view.TrafficGroup;
import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.core.catalog.EffectiveStatus;
import io.serviceregistry.node.core.catalog.HealthCheck;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.view.CatalogView;
import java.util.Comparator;

/** The numbers of instances by status, and of failing health checks, in a group of instances. Not thread-safe while it is being filled. */
public final class HealthCounts {
    /** Orders groups without a live instance first, and then by their numbers of failed, unavailable and warning instances. */
    static final Comparator<HealthCounts> WORST_FIRST = Comparator.<HealthCounts, Boolean>comparing(
                    counts -> counts.live() == 0)
            .thenComparingInt(counts -> counts.inStatus(EffectiveStatus.DOWN) + counts.inStatus(EffectiveStatus.LAPSED))
            .thenComparingInt(counts -> counts.total - counts.live())
            .thenComparingInt(counts -> counts.inStatus(EffectiveStatus.WARN))
            .reversed();

    private static final int STATUSES = EffectiveStatus.values().length;

    private final int[] byStatus = new int[STATUSES];
    private int total;
    private int healthy;
    private int held;
    private int overridden;
    private int warningChecks;
    private int criticalChecks;

    HealthCounts() {}

    /** Counts all instances of a view. Must not run on an event loop. */
    public static HealthCounts of(CatalogView view) {
        HealthCounts counts = new HealthCounts();
        view.image()
                .services()
                .values()
                .forEach(
                        service -> TrafficGroup.withStandby(view.views(service)).forEach(counts::add));
        return counts;
    }

    /** Counts an instance that comes from {@link TrafficGroup#withStandby}. */
    @SuppressWarnings("EnumOrdinal") // the array is never stored or sent
    void add(InstanceView instance) {
        total++;
        healthy += instance.isOffered() ? 1 : 0;
        held += instance.preserved() ? 1 : 0;
        overridden += instance.override() == null ? 0 : 1;
        byStatus[instance.status().ordinal()]++;
        for (HealthCheck check : instance.instance().spec().checks()) {
            warningChecks += check.status() == CheckStatus.WARNING ? 1 : 0;
            criticalChecks += check.status() == CheckStatus.CRITICAL ? 1 : 0;
        }
    }

    public int total() {
        return total;
    }

    /** Returns the number of instances that get calls, like the service summaries of the API. */
    public int healthy() {
        return healthy;
    }

    /** Returns the number of instances that are UP or WARN. The other healthy ones are held. */
    public int live() {
        return inStatus(EffectiveStatus.UP) + inStatus(EffectiveStatus.WARN);
    }

    /** Returns the number of expired instances that self-preservation retains. */
    public int held() {
        return held;
    }

    /** Returns the number of instances to which a status override applies. */
    public int overridden() {
        return overridden;
    }

    @SuppressWarnings("EnumOrdinal")
    public int inStatus(EffectiveStatus status) {
        return byStatus[status.ordinal()];
    }

    public int warningChecks() {
        return warningChecks;
    }

    public int criticalChecks() {
        return criticalChecks;
    }
}
