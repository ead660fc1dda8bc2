package io.serviceregistry.cli.template;

import java.util.Arrays;
import java.util.DoubleSummaryStatistics;
import java.util.stream.IntStream;

/** Maps the weights of a list into HAProxy's range of 1 to 256, so that {@code heaviest} becomes {@code top}. */
record HaproxyWeightScale(int heaviest, int top) {
    private static final int MAX_WEIGHT = 256;

    /** The factor by which rounding may change a ratio before a lower top is tried. */
    private static final double TOLERATED_DISTORTION = 1.02;

    /** Returns a scale that preserves the ratios. A top of 256 would round a canary of 6 beside 1000 up by 30 %. */
    static HaproxyWeightScale of(IntStream all) {
        int[] weights = all.distinct().toArray();
        int heaviest = Arrays.stream(weights).reduce(MAX_WEIGHT, Math::max);
        HaproxyWeightScale best = new HaproxyWeightScale(heaviest, MAX_WEIGHT);
        double least = heaviest == MAX_WEIGHT ? 1 : best.distortion(weights);
        for (int top = MAX_WEIGHT - 1; top >= MAX_WEIGHT / 2 && least > TOLERATED_DISTORTION; top--) {
            HaproxyWeightScale scale = new HaproxyWeightScale(heaviest, top);
            double distortion = scale.distortion(weights);
            if (distortion < least) {
                best = scale;
                least = distortion;
            }
        }
        return best;
    }

    long apply(int weight) {
        return Math.max(1, Math.round((double) weight * top / heaviest));
    }

    private double distortion(int[] weights) {
        DoubleSummaryStatistics factors = Arrays.stream(weights)
                .mapToDouble(weight -> (double) apply(weight) / weight)
                .summaryStatistics();
        return factors.getMax() / factors.getMin();
    }
}
