package io.serviceregistry.bench.soak;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class WorkloadProgressTest {
    private static final long SECOND = 1_000_000_000;

    private final WorkloadProgress progress = new WorkloadProgress(0);

    @Test
    void failureDuringAFaultIsTolerated() {
        progress.onSuccess(SECOND);
        progress.onFailure("no leader");
        progress.onSuccess(30 * SECOND);
        assertThat(progress.findProblem(31 * SECOND)).isEmpty();
    }

    @Test
    void workloadThatNeverCompletesAStepIsReported() {
        assertThat(progress.findProblem(SECOND)).isPresent();
    }

    @Test
    void workloadThatMostlyFailsIsReportedWithItsError() {
        progress.onFailure("denied");
        progress.onFailure("denied");
        progress.onSuccess(SECOND);
        assertThat(progress.findProblem(SECOND).orElseThrow()).endsWith("last error: denied");
    }

    @Test
    void stallIsReportedWhileItLastsAndAfterItEnds() {
        progress.onSuccess(SECOND);
        assertThat(progress.findProblem(122 * SECOND).orElseThrow()).contains("121 s");
        progress.onSuccess(131 * SECOND);
        assertThat(progress.findProblem(132 * SECOND).orElseThrow()).contains("130 s");
    }
}
