package io.serviceregistry.node.api.search;

import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.core.catalog.EffectiveStatus;
import io.serviceregistry.node.core.catalog.HealthCheck;
import io.serviceregistry.node.core.catalog.InstanceView;
import java.util.Comparator;

/** The numbers of instances by status, and of failing health checks, in a group of instances. Not thread-safe while it is being filled. */
public final class HealthCounts {
    /** Orders groups without a healthy instance first, and then by their numbers of failed, unavailable and warning instances. */
    static final Comparator<HealthCounts> WORST_FIRST = Comparator.<HealthCounts, Boolean>comparing(
                    counts -> counts.healthy == 0)
            .thenComparingInt(counts -> counts.inStatus(EffectiveStatus.DOWN) + counts.inStatus(EffectiveStatus.LAPSED))
            .thenComparingInt(counts -> counts.total - counts.healthy)
            .thenComparingInt(counts -> counts.inStatus(EffectiveStatus.WARN))
            .reversed();

    private static final int STATUSES = EffectiveStatus.values().length;

    private final int[] byStatus = new int[STATUSES];
    private int total;
    private int healthy;
    private int warningChecks;
    private int criticalChecks;

    HealthCounts() {}

    @SuppressWarnings("EnumOrdinal") // the array is never stored or sent
    void add(InstanceView instance) {
        total++;
        healthy += instance.countsAsHealthy() ? 1 : 0;
        byStatus[instance.status().ordinal()]++;
        for (HealthCheck check : instance.instance().spec().checks()) {
            warningChecks += check.status() == CheckStatus.WARNING ? 1 : 0;
            criticalChecks += check.status() == CheckStatus.CRITICAL ? 1 : 0;
        }
    }

    public int total() {
        return total;
    }

    /** Returns the number of instances that a lookup of healthy instances returns. */
    public int healthy() {
        return healthy;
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
