package io.serviceregistry.bench.benchmark.features;

import static io.serviceregistry.bench.report.PairedComparison.median;

import io.serviceregistry.bench.report.PairedComparison;
import io.serviceregistry.bench.report.ResultTable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/** The table of features, followed by its worst rows. Every ratio divides the registry's time, so lower is better. */
final class FeatureReport {
    private static final int WORST_ROWS = 8;

    /**
     * The measurements of one feature in one cluster, with one value for each round. The lists are empty if the system lacks the feature.
     *
     * @param resultSize the size of the result, in a unit that depends on the feature, or 0 if it has none
     */
    record Series(List<Double> millis, List<Double> cpuMillis, long resultSize) {
        static final Series NONE = new Series(List.of(), List.of(), 0);
    }

    record Row(String name, Series small, Series large, Series consulSmall, Series consulLarge) {
        double besideConsul() {
            return ratio(large.millis(), consulLarge.millis());
        }

        double growth() {
            return ratio(large.millis(), small.millis());
        }

        double resultGrowth() {
            return small.resultSize() == 0 ? 1 : Math.max(1, (double) large.resultSize() / small.resultSize());
        }
    }

    private final List<Row> rows = new ArrayList<>();
    private final String format;

    FeatureReport(List<Feature> features) {
        int width =
                features.stream().mapToInt(each -> each.name().length()).max().orElse(1);
        format = "%-" + width + "s" + "%10s".repeat(9);
    }

    String header() {
        return format.formatted(
                "",
                "small ms",
                "/ Consul",
                "large ms",
                "/ Consul",
                "growth",
                "of result",
                "CPU small",
                "CPU large",
                "/ Consul");
    }

    /** Adds a row, and returns its line. */
    String add(Row row) {
        rows.add(row);
        Stream<String> cells = DoubleStream.of(
                        median(row.small().millis()),
                        ratio(row.small().millis(), row.consulSmall().millis()),
                        median(row.large().millis()),
                        row.besideConsul(),
                        row.growth(),
                        row.resultGrowth(),
                        median(row.small().cpuMillis()),
                        median(row.large().cpuMillis()),
                        ratio(row.large().cpuMillis(), row.consulLarge().cpuMillis()))
                .mapToObj(ResultTable::formatNumber);
        return format.formatted(Stream.concat(Stream.of(row.name()), cells).toArray());
    }

    String worstRows() {
        return worst("Slowest beside Consul, in the large cluster", Row::besideConsul)
                + worst("Fastest growth beyond that of the result", row -> row.growth() / row.resultGrowth());
    }

    private String worst(String title, ToDoubleFunction<Row> ratio) {
        return rows.stream()
                .filter(row -> !Double.isNaN(ratio.applyAsDouble(row)))
                .sorted(Comparator.comparingDouble(ratio).reversed())
                .limit(WORST_ROWS)
                .map(row -> "%8s  %s\n".formatted(ResultTable.formatNumber(ratio.applyAsDouble(row)), row.name()))
                .collect(Collectors.joining("", '\n' + title + ":\n", ""));
    }

    /** Returns the median of the ratios within each round, or NaN without divisors. */
    private static double ratio(List<Double> values, List<Double> divisors) {
        return divisors.isEmpty()
                ? Double.NaN
                : new PairedComparison("", "", PairedComparison.Direction.MORE, values, divisors).medianRatio();
    }
}
