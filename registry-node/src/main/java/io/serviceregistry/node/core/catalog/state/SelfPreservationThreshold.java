package io.serviceregistry.node.core.catalog.state;

import java.util.function.LongSupplier;

/** Computes how many live instances a service needs to stay out of self-preservation, allowing for replacements of expired instances. */
final class SelfPreservationThreshold {
    private SelfPreservationThreshold() {}

    /**
     * Returns the number of live instances at which the service needs no self-preservation, or {@link SelfPreservationPeriod#ALL} if it already has that
     * many.
     *
     * <p>The original size of the service is its expired plus its live instances, excluding replacements. Counting replacements scans the
     * whole service, so it is done only if it can affect the result.
     *
     * @param expiries the number of recorded expiries of the service
     * @param oldestRenewalMillis the earliest last-renewal time among the expired leases; instances registered later count as replacements
     * @param percent the percentage of the original size that the service may lose
     */
    static long minLive(Service service, int expiries, LongSupplier oldestRenewalMillis, int percent) {
        int live = service.instances().size() - service.lapsed();
        if (live >= remainder(expiries + live, percent)) {
            return SelfPreservationPeriod.ALL;
        }
        long minLive = remainder(expiries + live - replacements(service, oldestRenewalMillis.getAsLong()), percent);
        return live < minLive ? minLive : SelfPreservationPeriod.ALL;
    }

    /**
     * Returns the same number for a service in which no live instance gets calls. Survivors that are drained or unhealthy cannot take over, so
     * the service needs its share of the expired instances, or of their replacements, in addition to them.
     *
     * @param newestRenewalMillis the latest last-renewal time among the expired leases; instances registered later count as replacements
     */
    static long minLiveBesideIdleSurvivors(Service service, int expiries, long newestRenewalMillis, int percent) {
        long missing = remainder(expiries, percent) - replacements(service, newestRenewalMillis);
        return missing > 0 ? service.instances().size() - service.lapsed() + missing : SelfPreservationPeriod.ALL;
    }

    private static long replacements(Service service, long sinceMillis) {
        return service.instances().values().stream()
                .filter(instance -> !instance.expired() && instance.registeredAtMillis() > sinceMillis)
                .count();
    }

    /** Returns the number of instances that remain after losing the given percentage, rounded up. */
    private static long remainder(long total, int percent) {
        return (total * (100 - percent) + 99) / 100;
    }
}
