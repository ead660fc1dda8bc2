package io.serviceregistry.node.traffic;

import io.serviceregistry.internal.TrafficRule;
import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.catalog.ServiceWeights;
import io.serviceregistry.node.core.catalog.WeightOverride;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToDoubleBiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Derives the weights that give each share of a service its part of the calls. Ignores warm-ups.
 *
 * <p>Every instance whose weight changes is sent to every watcher. So a large group is corrected later than a small one, and if it is the
 * majority, it keeps its weight while the weights of the others change.
 */
final class ShareSolver {
    /** The relative error of a weight up to which it is never corrected. */
    private static final double MAX_WEIGHT_DRIFT = 0.025;

    /** The number of instances whose weights are cheap to correct. */
    private static final int SMALL_GROUP = 20;

    /** The relative error of a group's calls up to which more instances are not corrected. Leaves room for the delay of the correction. */
    private static final double MAX_SHARE_DRIFT = 0.07;

    /** The relative error of a whole weight above which the other instances' weights are multiplied. */
    private static final double MAX_ROUNDING = 0.05;

    /** The lowest factor that can follow a drift, because rounding it stays within {@link #MAX_ROUNDING}. */
    private static final int FINE_FACTOR = 10;

    private static final int MAX_FACTOR = 1_000;

    /** The assumed weight of the other instances while none is healthy. */
    private static final int DEFAULT_WEIGHT = 100;

    /** What the instances without a share get if the shares add up to 100 % or more. */
    private static final int LEFTOVER_BASIS_POINTS = 100;

    private final ServiceWeights weights;
    private final int registered;

    /** The number of instances that get calls for each share that has any. */
    private final Map<WeightOverride, Integer> counts = new HashMap<>();

    /** The total weight of the other instances that get calls, without the factor. */
    private final long rest;

    /** The unrounded weight of each share for the factor 1. */
    private final Map<WeightOverride, Double> exact;

    /** The highest factor with which no weight exceeds its maximum. */
    private final int maxFactor;

    private ShareSolver(ServiceWeights weights, List<InstanceView> instances) {
        this.weights = weights;
        registered = instances.size();
        List<Instance> called = called(weights, instances);
        long total = 0;
        double heaviest = 1;
        for (Instance instance : called) {
            InstanceSpec spec = instance.declaredSpec();
            WeightOverride applied = weights.appliedTo(spec);
            if (applied == null || applied.share() == null) {
                int weight = applied == null ? spec.weight() : applied.weight();
                total += weight;
                heaviest = Math.max(heaviest, weight);
            } else {
                counts.merge(applied, 1, Integer::sum);
            }
        }
        rest = total;
        exact = exactWeights(weights, counts, rest > 0 ? rest : (long) DEFAULT_WEIGHT * Math.max(1, called.size()));
        heaviest = exact.values().stream().reduce(heaviest, Math::max);
        maxFactor = (int) Math.max(1, Math.min(MAX_FACTOR, ServiceWeights.MAX_WEIGHT / heaviest));
    }

    /** Returns the weights with corrected shares. */
    static ServiceWeights solve(ServiceWeights current, List<InstanceView> instances) {
        return new ShareSolver(current.withFallback(instances::stream), instances).solve();
    }

    /** Returns the instances that get calls with these weights. */
    static List<Instance> called(ServiceWeights weights, List<InstanceView> instances) {
        List<Instance> healthy =
                weights.healthy(instances::stream).map(InstanceView::instance).toList();
        return TrafficRule.select(healthy, Instance::expired);
    }

    private ServiceWeights solve() {
        int factor = weights.restFactor();
        if (isWithin(MAX_WEIGHT_DRIFT, factor, (share, wanted) -> share.weight()) || isCloseEnoughForItsSize()) {
            return weights;
        }
        WeightOverride majority = majority();
        if (majority != null) {
            double scale = majority.weight() / Objects.requireNonNull(exact.get(majority));
            if (rest > 0) {
                scale = Math.rint(scale);
            }
            if (canKeepWeight(majority, scale)) {
                return corrected(scale, rest > 0 ? (int) scale : factor, majority);
            }
            if (rest > 0) {
                // All instances change once, so that the factor alone can make the next corrections.
                factor = scale > maxFactor ? FINE_FACTOR : Math.max(factor, FINE_FACTOR);
            }
        }
        factor = usableFactor(factor);
        return corrected(factor, factor, null);
    }

    /** Returns true if the shares have many instances, and the calls of each share and of the rest are within the drift. */
    private boolean isCloseEnoughForItsSize() {
        if (counts.values().stream().mapToInt(Integer::intValue).sum() <= SMALL_GROUP) {
            return false;
        }
        int factor = weights.restFactor();
        double wanted = (double) rest * factor;
        double actual = wanted;
        for (Map.Entry<WeightOverride, Integer> group : counts.entrySet()) {
            wanted += group.getValue() * Objects.requireNonNull(exact.get(group.getKey())) * factor;
            actual += (double) group.getValue() * group.getKey().weight();
        }
        double inflation = actual / wanted;
        return actual > 0
                && (rest == 0 || Math.abs(1 / inflation - 1) <= MAX_SHARE_DRIFT)
                && isWithin(MAX_SHARE_DRIFT, factor, (share, weight) -> share.weight() / inflation);
    }

    /** Returns the share that has clearly more instances than the whole remaining service, or null if there is none. */
    private @Nullable WeightOverride majority() {
        return counts.entrySet().stream()
                .filter(group -> group.getValue() > registered - group.getValue() + SMALL_GROUP)
                .map(Map.Entry::getKey)
                .findAny()
                .orElse(null);
    }

    private boolean canKeepWeight(WeightOverride kept, double scale) {
        return scale > 0
                && scale <= maxFactor
                && isWithin(
                        MAX_ROUNDING, scale, (share, wanted) -> share.equals(kept) ? kept.weight() : Math.rint(wanted));
    }

    /** Raises the factor if rounding needs that. It falls only if a weight would be too high, because each change affects the whole rest. */
    private int usableFactor(int current) {
        int factor = current;
        while (factor > maxFactor) {
            factor = Math.max(1, factor / 10);
        }
        while (rest > 0
                && factor < maxFactor
                && !isWithin(MAX_ROUNDING, factor, (share, wanted) -> Math.rint(wanted))) {
            factor = Math.min(maxFactor, factor * 10);
        }
        return factor;
    }

    /** Returns the weights in which each share but {@code kept} has its exact weight, multiplied by the scale. */
    private ServiceWeights corrected(double scale, int factor, @Nullable WeightOverride kept) {
        ServiceWeights solved = weights;
        for (Map.Entry<WeightOverride, Double> each : exact.entrySet()) {
            WeightOverride share = each.getKey();
            long weight = Math.max(1, Math.min(ServiceWeights.MAX_WEIGHT, Math.round(each.getValue() * scale)));
            solved = solved.with(share.corrected(share.equals(kept) ? share.weight() : (int) weight, factor));
        }
        return solved;
    }

    /** A share without an instance takes nothing from the others, and gets the weight for its first one. */
    private static Map<WeightOverride, Double> exactWeights(
            ServiceWeights weights, Map<WeightOverride, Integer> counts, long rest) {
        int taken = counts.keySet().stream().mapToInt(ShareSolver::basisPoints).sum();
        Map<WeightOverride, Double> exact = new HashMap<>();
        for (ServiceWeights.Rule rule : weights.rules()) {
            WeightOverride share = rule.override();
            if (share.hasPartialShare()) {
                int left = WeightOverride.Share.ALL - taken - (counts.containsKey(share) ? 0 : basisPoints(share));
                exact.put(
                        share,
                        (double) rest
                                * basisPoints(share)
                                / (left > 0 ? left : LEFTOVER_BASIS_POINTS)
                                / counts.getOrDefault(share, 1));
            }
        }
        return exact;
    }

    private boolean isWithin(double maxError, double scale, ToDoubleBiFunction<WeightOverride, Double> actual) {
        return exact.entrySet().stream().allMatch(share -> {
            double wanted = share.getValue() * scale;
            return Math.abs(actual.applyAsDouble(share.getKey(), wanted) - wanted) <= maxError * wanted;
        });
    }

    private static int basisPoints(WeightOverride override) {
        return Objects.requireNonNull(override.share()).basisPoints();
    }
}
