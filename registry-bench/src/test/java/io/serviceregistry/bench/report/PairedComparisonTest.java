package io.serviceregistry.bench.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.bench.report.PairedComparison.Direction;
import java.util.List;
import org.junit.jupiter.api.Test;

class PairedComparisonTest {
    @Test
    void usesTheMedianOfRatiosNotTheRatioOfMedians() {
        // The machine was slow for both systems in the second pair, and fast for both in the third.
        PairedComparison rates =
                new PairedComparison("r", "1/s", Direction.MORE, List.of(40., 10., 90.), List.of(10., 5., 30.));

        assertThat(rates.ratios()).containsExactly(4., 2., 3.);
        assertThat(rates.medianRatio()).isEqualTo(3);
    }

    @Test
    void invertsTheRatioIfLowerIsBetter() {
        PairedComparison times = PairedComparison.ofCost("t", "ms", List.of(2., 4.), List.of(8., 4.));

        assertThat(times.ratios()).containsExactly(4., 1.);
        assertThat(times.medianRatio()).isEqualTo(2.5);
    }

    @Test
    void theMedianOfAnEvenNumberIsBetweenTheMiddleTwo() {
        assertThat(PairedComparison.median(List.of(9., 1., 4., 2.))).isEqualTo(3);
        assertThat(PairedComparison.median(List.of(9., 1., 4.))).isEqualTo(4);
    }

    @Test
    void rejectsEmptyOrUnpairedSamples() {
        assertThatThrownBy(() -> new PairedComparison("r", "1/s", Direction.MORE, List.of(1., 2.), List.of(1.)))
                .hasMessageContaining("2, 1 figures");
        assertThatThrownBy(() -> new PairedComparison("r", "1/s", Direction.MORE, List.of(), List.of()))
                .hasMessageContaining("0, 0 figures");
    }

    @Test
    void theTableShowsMediansAndTheRangeOfTheRatios() {
        PairedComparison rates = new PairedComparison(
                "reads", "1/s", Direction.MORE, List.of(40_000., 10_000., 90_000.), List.of(10_000., 5_000., 30_000.));

        assertThat(PairedComparison.table(List.of(rates), "registry", "etcd").toString())
                .isEqualTo("""
                measure  unit  registry    etcd  ratio  from    to  pairs
                reads     1/s    40,000  10,000   3.00  2.00  4.00      3
                """);
    }
}
