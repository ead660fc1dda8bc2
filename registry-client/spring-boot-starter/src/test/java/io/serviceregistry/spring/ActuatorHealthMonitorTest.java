package io.serviceregistry.spring;

import static io.serviceregistry.client.ReportedStatus.DOWN;
import static io.serviceregistry.client.ReportedStatus.UP;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.client.ReportedStatus;
import io.serviceregistry.spring.ActuatorHealth.Report;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ActuatorHealthMonitorTest {
    private static final Duration NEVER = Duration.ofDays(1);

    private final List<ReportedStatus> reported = new ArrayList<>();
    private final AtomicInteger calls = new AtomicInteger();

    @ParameterizedTest
    @CsvSource({
        "db, UP, 200, UP",
        "db, UNKNOWN, 200, UP",
        "db, DOWN, 503, DOWN",
        "db, DOWN, 200, DOWN",
        "db, OUT_OF_SERVICE, 503, OUT_OF_SERVICE",
        "db, FATAL, 500, DOWN",
        "db, DEGRADED, 200, UP",
        "readinessState, OUT_OF_SERVICE, 503, UP",
        "serviceregistry, DOWN, 503, UP"
    })
    void theStatusFollowsTheApplicationsOwnIndicators(
            String component, String status, int httpCode, ReportedStatus expected) {
        assertThat(new Report(status, httpCode, Map.of("ping", "UP", component, status)).toReportedStatus())
                .isEqualTo(expected);
    }

    @Test
    void anIndicatorThatThrowsMeansDownUntilItRecovers() {
        check(3, NEVER, true, () -> {
            if (calls.incrementAndGet() < 3) {
                throw new IllegalStateException("no connection");
            }
            return new Report("UP", 200, Map.of());
        });

        assertThat(reported).containsExactly(DOWN, DOWN, UP);
    }

    @Test
    void anIndicatorThatHangsMeansDownAndIsNotCalledAgain() {
        Semaphore blocked = new Semaphore(0);
        check(3, Duration.ofMillis(10), true, () -> {
            calls.incrementAndGet();
            blocked.acquireUninterruptibly();
            return new Report("UP", 200, Map.of());
        });
        blocked.release(3);

        assertThat(reported).containsExactly(DOWN, DOWN, DOWN);
        assertThat(calls).hasValueLessThan(2);
    }

    @Test
    void noIndicatorIsCalledWhileNothingIsRegistered() {
        check(1, NEVER, false, () -> new Report("DOWN", 503, Map.of()));

        assertThat(reported).isEmpty();
    }

    private void check(int times, Duration timeout, boolean registered, ActuatorHealth health) {
        ActuatorHealthMonitor checks =
                new ActuatorHealthMonitor(health, () -> registered, reported::add, NEVER, timeout);
        for (int i = 0; i < times; i++) {
            checks.check();
        }
        checks.destroy();
    }
}
