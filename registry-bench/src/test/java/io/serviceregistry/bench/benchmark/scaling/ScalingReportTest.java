package io.serviceregistry.bench.benchmark.scaling;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.bench.benchmark.scaling.ScalingOperation.Sample;
import io.serviceregistry.bench.benchmark.scaling.ScalingOperation.Unit;
import org.junit.jupiter.api.Test;

class ScalingReportTest {
    @Test
    void aCostMayGrowTwiceAsFastAsItsResult() {
        assertThat(passes(new Sample(100, 1_000), new Sample(2_000, 10_000))).isTrue();
        assertThat(passes(new Sample(100, 1_000), new Sample(2_100, 10_000))).isFalse();
    }

    @Test
    void theCostOfAConstantResultMayDouble() {
        assertThat(passes(new Sample(100, 0), new Sample(200, 0))).isTrue();
        assertThat(passes(new Sample(100, 0), new Sample(210, 0))).isFalse();
    }

    @Test
    void noiseIsNotGrowth() {
        assertThat(passes(new Sample(0, 0), new Sample(Unit.CPU_ONCE.floor, 0))).isTrue();
    }

    @Test
    void aRejectedRequestFails() {
        assertThat(passes(new Sample(100, 0, 1), new Sample(100, 0))).isFalse();
    }

    private static boolean passes(Sample small, Sample large) {
        ScalingReport report = new ScalingReport(10, 100, 2);
        report.add(new ScalingOperation("work", Unit.CPU_ONCE, true, () -> small), small, large);
        return report.passed();
    }
}
