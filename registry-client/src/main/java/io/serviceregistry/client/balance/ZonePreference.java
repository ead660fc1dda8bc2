package io.serviceregistry.client.balance;

import io.serviceregistry.client.Instance;
import io.serviceregistry.internal.TrafficRule;
import java.util.List;
import java.util.Objects;

/**
 * A load balancer stage that keeps only the instances in the caller's zone if enough of them are healthy, and all instances otherwise.
 *
 * <p>The decision is all or nothing, and ignores the number of callers per zone, so a zone with many callers and few instances gets more
 * load per instance. Set {@code minInZone} to the number of instances that can carry the zone's load. Below that, calls spread evenly over
 * all zones, which adds little load to each instance. Spilling only the excess would require knowing the load from other callers.
 *
 * <p>Expired instances that self-preservation retains count as healthy only if no zone has a live instance.
 *
 * <p>The stage is a pure function, and also works without a balancer.
 *
 * @param zone the caller's zone, or empty for no preference
 * @param minInZone the minimum number of healthy instances in the zone, at least 1
 */
public record ZonePreference(String zone, int minInZone) implements Stage {

    /** The {@link Selection#verdict} if calls stay in the caller's zone. */
    public static final String IN_ZONE = "in zone";

    /** The {@link Selection#verdict} if calls go to all zones, because the caller's zone has too few healthy instances. */
    public static final String SPILL_OVER = "spill-over";

    /** The {@link Selection#verdict} if the caller has no zone. */
    public static final String NO_ZONE = "no zone";

    public ZonePreference {
        Objects.requireNonNull(zone, "zone");
        if (minInZone < 1) {
            throw new IllegalArgumentException("minInZone: " + minInZone + " (expected: >= 1)");
        }
    }

    /** Returns a preference that keeps calls in the given zone while it has at least one healthy instance. */
    public static ZonePreference of(String zone) {
        return new ZonePreference(zone, 1);
    }

    /** Returns a copy of this preference that requires the given number of healthy instances in the zone. */
    public ZonePreference withMinInZone(int minInZone) {
        return new ZonePreference(zone, minInZone);
    }

    @Override
    public Selection select(List<Instance> instances) {
        if (zone.isEmpty()) {
            return new Selection(instances, NO_ZONE, "the caller has no zone");
        }
        List<Instance> near = instances.stream()
                .filter(instance -> instance.spec().zone().equals(zone))
                .toList();
        long healthy = TrafficRule.select(PanicRule.candidates(instances), Instance::held).stream()
                .filter(instance -> instance.spec().zone().equals(zone))
                .count();
        String detail = healthy + " healthy in zone " + zone + ", minimum " + minInZone;
        return healthy >= minInZone
                ? new Selection(near, IN_ZONE, detail)
                : new Selection(instances, SPILL_OVER, detail);
    }
}
