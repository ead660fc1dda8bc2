package io.serviceregistry.bench.robustness.checker;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RobustnessReportTest {
    @Test
    void keepsEveryLineOfARepeatedName() {
        RobustnessReport report = new RobustnessReport();
        report.count("late", 1);
        report.count("  renewals", 10);
        RobustnessReport history = new RobustnessReport();
        history.count("granted", 2);
        history.count("  renewals", 20);

        report.append("", history);

        assertThat(report.text())
                .isEqualTo(
                        "  late        1\n    renewals  10\n  granted     2\n    renewals  20\nCLEAN: 0 violations\n");
    }

    @Test
    void aFaultRunWithAnUndecidedCheckIsNotClean() {
        RobustnessReport history = new RobustnessReport();
        history.addUndecided("no logs");
        RobustnessReport run = new RobustnessReport();

        run.append("", history);

        assertThat(history.text()).isEqualTo("UNDECIDED no logs\nNOT CLEAN: 0 violations, 1 undecided\n");
        assertThat(run.text()).isEqualTo(history.text());
        assertThat(run.isClean()).isFalse();
    }
}
