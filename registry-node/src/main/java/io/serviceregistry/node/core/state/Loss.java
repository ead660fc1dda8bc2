package io.serviceregistry.node.core.state;

import java.util.function.LongSupplier;

/** Computes how many live instances a service needs to stay out of self-preservation, allowing for replacements of expired instances. */
final class Loss {
    private Loss() {}

    /**
     * Returns the number of live instances at which the service needs no self-preservation, or {@link Hold#ALL} if it already has that
     * many.
     *
     * <p>The original size of the service is its expired plus its live instances, excluding replacements. Counting replacements scans the
     * whole service, so it is done only if it can affect the result.
     *
     * @param lapses the number of recorded expiries of the service
     * @param silentSinceMillis the earliest last-renewal time among the expired leases; instances registered later count as replacements
     * @param percent the percentage of the original size that the service may lose
     */
    static long enough(Service service, int lapses, LongSupplier silentSinceMillis, int percent) {
        int living = service.instances().size() - service.lapsed();
        if (living >= rest(lapses + living, percent)) {
            return Hold.ALL;
        }
        long enough = rest(lapses + living - newcomers(service, silentSinceMillis.getAsLong()), percent);
        return living < enough ? enough : Hold.ALL;
    }

    private static long newcomers(Service service, long silentSinceMillis) {
        return service.instances().values().stream()
                .filter(instance -> !instance.lapsed() && instance.registeredAtMillis() > silentSinceMillis)
                .count();
    }

    /** Returns the number of instances that remain after losing the given percentage, rounded up. */
    private static long rest(long had, int percent) {
        return (had * (100 - percent) + 99) / 100;
    }
}
