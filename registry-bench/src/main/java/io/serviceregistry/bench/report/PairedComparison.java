package io.serviceregistry.bench.report;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * One metric of the registry and of another system, measured in pairs of back-to-back runs so that background load on the machine affects
 * both. On a shared machine only the ratio within a pair is meaningful; the absolute values vary several-fold within a day.
 *
 * @param name the name of the metric
 * @param better whether higher or lower values are better
 * @param registry the registry's value in each pair
 * @param peer the other system's value in each pair
 */
public record PairedComparison(String name, String unit, Direction better, List<Double> registry, List<Double> peer) {
    public enum Direction {
        /** Higher is better, as for throughput. */
        MORE,
        /** Lower is better, as for latency and memory. */
        LESS
    }

    public PairedComparison {
        registry = List.copyOf(registry);
        peer = List.copyOf(peer);
        if (registry.isEmpty() || registry.size() != peer.size()) {
            throw new IllegalArgumentException(
                    "registry, peer: " + registry.size() + ", " + peer.size() + " figures (expected: pairs)");
        }
    }

    /** Returns the comparison of a metric for which lower values are better. */
    public static PairedComparison ofCost(String name, String unit, List<Double> registry, List<Double> peer) {
        return new PairedComparison(name, unit, Direction.LESS, registry, peer);
    }

    /** Returns the ratio of each pair, oriented so that a value above 1 means that the registry is better. */
    public List<Double> ratios() {
        List<Double> ratios = new ArrayList<>();
        for (int i = 0; i < registry.size(); i++) {
            ratios.add(better == Direction.MORE ? registry.get(i) / peer.get(i) : peer.get(i) / registry.get(i));
        }
        return ratios;
    }

    public double medianRatio() {
        return median(ratios());
    }

    /** Returns the middle value, or the mean of the two middle values if the count is even. */
    public static double median(List<Double> values) {
        double[] sorted =
                values.stream().mapToDouble(Double::doubleValue).sorted().toArray();
        if (sorted.length == 0) {
            throw new IllegalArgumentException("values: none (expected: one or more)");
        }
        int middle = sorted.length / 2;
        return sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
    }

    /** Returns a table with each system's median, the median ratio, and the lowest and highest ratio of each comparison. */
    public static ResultTable table(List<PairedComparison> comparisons, String name, String peerName) {
        ResultTable table = new ResultTable("measure", "unit", name, peerName, "ratio", "from", "to", "pairs");
        for (PairedComparison comparison : comparisons) {
            List<Double> ratios = comparison.ratios();
            table.row(
                    comparison.name(),
                    comparison.unit(),
                    median(comparison.registry()),
                    median(comparison.peer()),
                    median(ratios),
                    Collections.min(ratios),
                    Collections.max(ratios),
                    ratios.size());
        }
        return table;
    }
}
