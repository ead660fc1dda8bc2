package io.serviceregistry.bench.robustness.checker;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class ClientLeaseCheckerTest {
    private static final long TTL = Duration.ofSeconds(4).toNanos();

    private final ClientLeaseChecker checker = new ClientLeaseChecker("late-1", TTL, 0);

    @Test
    void reportsExpiryDespiteTimelyRenewals() {
        checker.attempted(millis(2_300), millis(3_300));
        checker.attempted(millis(4_900), millis(4_950));
        checker.onExpired(millis(4_900), millis(4_950), "lapsed");
        assertThat(checker.violations()).singleElement().satisfies(violation -> {
            assertThat(violation.promise()).isEqualTo("NoEarlyExpiry");
            assertThat(violation.what()).contains("[2300 to 3300 ms, 4900 to 4950 ms]");
        });
    }

    @Test
    void reportsExpiryWithinTheTtlWithoutAnyRenewal() {
        checker.onExpired(millis(2_300), millis(2_310), "lapsed");
        assertThat(checker.violations()).hasSize(1);
    }

    @Test
    void countsAttemptsFromTheLastRenewal() {
        checker.attempted(millis(3_300), millis(3_310));
        checker.onRenewed(millis(3_300), millis(3_310));
        checker.attempted(millis(7_600), millis(7_610)); // 4.3 s after the last renewal
        checker.onExpired(millis(7_600), millis(7_610), "lapsed");
        assertThat(checker.violations()).isEmpty();
        assertThat(checker.excusedExpiries()).isEqualTo(1);
    }

    @Test
    void excusesExpiryIfNoRenewalReachedANode() {
        checker.onExpired(millis(9_000), millis(9_001), "lapsed");
        assertThat(checker.violations()).isEmpty();
        assertThat(checker.excusedExpiries()).isEqualTo(1);
    }

    @Test
    void excusesExpiryIfTheClientStoppedRenewing() {
        checker.attempted(millis(3_300), millis(3_310));
        checker.onExpired(millis(8_300), millis(8_310), "lapsed"); // 5 s without a renewal
        assertThat(checker.violations()).isEmpty();
        assertThat(checker.excusedExpiries()).isEqualTo(1);
    }

    @Test
    void excusesExpiryIfARenewalMayHaveArrivedLate() {
        checker.attempted(millis(2_500), TTL - ClientLeaseChecker.MARGIN_NANOS + 1);
        checker.onExpired(millis(5_000), millis(5_010), "lapsed");
        assertThat(checker.violations()).isEmpty();
    }

    @Test
    void reportsAnExpiryOnlyOnce() {
        checker.attempted(millis(3_300), millis(3_310));
        checker.onExpired(millis(5_000), millis(5_010), "lapsed");
        checker.attempted(millis(8_300), millis(8_310));
        checker.onRenewed(millis(8_300), millis(8_310));
        assertThat(checker.violations()).hasSize(1);
        assertThat(checker.renewals()).isEqualTo(1);
    }

    @Test
    void excusesUnreportedExpiryOfALateClient() {
        checker.onRenewed(millis(9_000), millis(9_010));
        checker.onExpiryCount(1, millis(9_020));
        assertThat(checker.violations()).isEmpty();
        assertThat(checker.excusedExpiries()).isEqualTo(1);
        assertThat(checker.unreportedExpiries()).isEqualTo(1);
    }

    @Test
    void reportsUnreportedExpiryOfATimelyClientOnce() {
        checker.attempted(millis(2_300), millis(3_300));
        checker.onRenewed(millis(4_900), millis(4_950));
        checker.onExpiryCount(1, millis(4_960));
        checker.onExpiryCount(1, millis(4_970));
        assertThat(checker.violations()).hasSize(1);
        assertThat(checker.excusedExpiries()).isZero();
    }

    @Test
    void lateRenewalExcusesNoExpiryAfterTheNextCount() {
        checker.onRenewed(millis(9_000), millis(9_010));
        checker.onExpiryCount(0, millis(9_020));
        checker.onRenewed(millis(11_500), millis(11_510));
        checker.onExpiryCount(1, millis(11_520));
        assertThat(checker.violations()).hasSize(1);
    }

    @Test
    void excusesTwoExpiriesInOneLongRenewalGap() {
        checker.onExpired(millis(12_000), millis(12_010), "lapsed");
        checker.onExpiryCount(2, millis(12_020));
        assertThat(checker.violations()).isEmpty();
        assertThat(checker.excusedExpiries()).isEqualTo(2);
        assertThat(checker.unreportedExpiries()).isEqualTo(1);
    }

    private static long millis(long millis) {
        return Duration.ofMillis(millis).toNanos();
    }
}
