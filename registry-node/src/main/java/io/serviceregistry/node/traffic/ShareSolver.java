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

/** Derives the weights that give each share of a service its part of the calls. Ignores warm-ups. */
final class ShareSolver {
    /** The relative error up to which the weights stay as they are, so that one registration does not rewrite a large service. */
    private static final double MAX_DRIFT = 0.025;

    /** The relative error of a whole weight above which the other instances' weights are multiplied. */
    private static final double MAX_ROUNDING = 0.05;

    private static final int MAX_FACTOR = 1_000;

    /** The assumed weight of the other instances while none is healthy. */
    private static final int DEFAULT_WEIGHT = 100;

    /** What the instances without a share get if the shares add up to 100 % or more. */
    private static final int LEFTOVER_BASIS_POINTS = 100;

    private ShareSolver() {}

    /** Returns the weights with corrected shares. The factor never falls, so that scaling does not keep changing the other instances. */
    static ServiceWeights solve(ServiceWeights current, List<InstanceView> instances) {
        ServiceWeights weights = current.withFallback(instances::stream);
        List<InstanceSpec> candidates =
                called(weights, instances).stream().map(Instance::declaredSpec).toList();
        Map<WeightOverride, Integer> counts = new HashMap<>();
        long rest = 0;
        for (InstanceSpec spec : candidates) {
            WeightOverride applied = weights.appliedTo(spec);
            if (applied == null || applied.share() == null) {
                rest += applied == null ? spec.weight() : applied.weight();
            } else {
                counts.merge(applied, 1, Integer::sum);
            }
        }
        Map<WeightOverride, Double> exact =
                exactWeights(weights, counts, rest > 0 ? rest : (long) DEFAULT_WEIGHT * Math.max(1, candidates.size()));
        int factor = weights.restFactor();
        if (isWithin(MAX_DRIFT, exact, factor, (share, weight) -> share.weight())) {
            return weights;
        }
        while (rest > 0
                && factor < MAX_FACTOR
                && !isWithin(MAX_ROUNDING, exact, factor, (share, weight) -> Math.rint(weight))) {
            factor *= 10;
        }
        for (Map.Entry<WeightOverride, Double> share : exact.entrySet()) {
            long weight = Math.max(1, Math.min(ServiceWeights.MAX_WEIGHT, Math.round(share.getValue() * factor)));
            weights = weights.with(share.getKey().corrected((int) weight, factor));
        }
        return weights;
    }

    /** Returns the instances that get calls with these weights. */
    static List<Instance> called(ServiceWeights weights, List<InstanceView> instances) {
        List<Instance> healthy =
                weights.healthy(instances::stream).map(InstanceView::instance).toList();
        List<Instance> live =
                healthy.stream().filter(instance -> !instance.expired()).toList();
        return TrafficRule.excludesPreserved(live.size(), healthy.size()) ? live : healthy;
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

    private static boolean isWithin(
            double maxError,
            Map<WeightOverride, Double> exact,
            int factor,
            ToDoubleBiFunction<WeightOverride, Double> actual) {
        return exact.entrySet().stream().allMatch(share -> {
            double wanted = share.getValue() * factor;
            return Math.abs(actual.applyAsDouble(share.getKey(), wanted) - wanted) <= maxError * wanted;
        });
    }

    private static int basisPoints(WeightOverride override) {
        return Objects.requireNonNull(override.share()).basisPoints();
    }
}
