package io.serviceregistry.bench.benchmark.scaling;

import io.serviceregistry.bench.benchmark.scaling.ScalingOperation.Sample;
import io.serviceregistry.bench.report.ResultTable;

/** Compares the growth of each cost with that of its result. */
final class ScalingReport {
    private final double maxFactor;
    private final ResultTable table;
    private boolean passed = true;

    /** A cost may grow {@code maxFactor} times as fast as its result. */
    ScalingReport(int small, int large, double maxFactor) {
        this.maxFactor = maxFactor;
        this.table = new ResultTable(
                "operation", "unit", "at " + small, "at " + large, "growth", "result, kB", "its growth", "verdict");
    }

    void add(ScalingOperation operation, Sample small, Sample large) {
        double floor = operation.unit().floor;
        double costGrowth = Math.max(floor, large.cost()) / Math.max(floor, small.cost());
        double resultGrowth =
                small.resultBytes() == 0 ? 1 : Math.max(1, (double) large.resultBytes() / small.resultBytes());
        int rejected = Math.max(small.rejected(), large.rejected());
        boolean tooFast = costGrowth > maxFactor * resultGrowth;
        passed &= !tooFast && rejected == 0;
        table.row(
                operation.name(),
                operation.unit().label,
                small.cost(),
                large.cost(),
                costGrowth,
                large.resultBytes() == 0 ? Double.NaN : large.resultBytes() / 1e3,
                resultGrowth,
                rejected > 0 ? "FAILED: " + rejected + " rejected" : tooFast ? "FAILED" : "ok");
    }

    boolean passed() {
        return passed;
    }

    @Override
    public String toString() {
        return table.toString();
    }
}
