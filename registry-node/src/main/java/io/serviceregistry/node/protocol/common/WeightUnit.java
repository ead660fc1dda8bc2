package io.serviceregistry.node.protocol.common;

import io.serviceregistry.node.core.catalog.InstanceSpec;
import java.util.stream.IntStream;

/**
 * Chooses the registry weight that Consul and Eureka clients see as 1. That is 100, unless rounding would distort a weight of the service,
 * such as that of a canary. Proxies depend on the absolute values, so the unit is then the largest that fits all weights.
 */
public final class WeightUnit {
    /** The divisors of the default weight, so that a weight from Consul or Eureka is never rounded. */
    private static final int[] UNITS = {InstanceSpec.DEFAULT_WEIGHT, 50, 25, 20, 10, 5, 4, 2, 1};

    private static final int MAX_ERROR_PERCENT = 5;

    private WeightUnit() {}

    /** Returns a bit set of the units that are too coarse for a weight. There are few distinct sets, so an index can count them. */
    public static int misfits(int weight) {
        int misfits = 0;
        for (int i = 0; i < UNITS.length && weight % UNITS[0] != 0; i++) {
            int error = Math.abs(convert(weight, UNITS[i]) * UNITS[i] - weight);
            if (error * 100 > weight * MAX_ERROR_PERCENT) {
                misfits |= 1 << i;
            }
        }
        return misfits;
    }

    /** Returns the largest unit that is not in a union of {@link #misfits}. */
    public static int largest(int misfits) {
        return UNITS[Integer.numberOfTrailingZeros(~misfits)];
    }

    /** Returns the largest unit that is in none of the {@link #misfits}. */
    public static int largest(IntStream misfits) {
        return largest(misfits.reduce(0, (a, b) -> a | b));
    }

    /** Returns a registry weight in the given unit. */
    public static int convert(int weight, int unit) {
        return (weight + unit / 2) / unit;
    }
}
