package io.serviceregistry.client.internal.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.proto.v1.ResponseHeader;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class RegistryTimeTrackerTest {

    private static final long MINUTE = Duration.ofMinutes(1).toNanos();

    private final RegistryTimeTracker time = new RegistryTimeTracker();

    @Test
    void stampsRequestsWithTheHighestTimeSeen() {
        time.observe(header(7, 500), true, 0);
        time.observe(header(7, 300), true, 1);
        assertThat(time.stampMillis(2)).isEqualTo(500);
    }

    @Test
    void timeIsInitiallyUnknown() {
        assertThat(time.isFresh(0)).isFalse();
        assertThat(time.stampMillis(0)).isZero();
    }

    @Test
    void laggingNodeDoesNotConfirmTheTime() {
        time.observe(header(7, 500), false, 0);
        assertThat(time.isFresh(0)).isFalse();
    }

    @Test
    void timeBecomesUnknownAfterAMinute() {
        time.observe(header(7, 500), true, 0);
        assertThat(time.stampMillis(MINUTE - 1)).isEqualTo(500);
        assertThat(time.stampMillis(MINUTE)).isZero();
    }

    @Test
    void theTimeOfAWipedClusterIsForgotten() {
        time.observe(header(7, 500), true, 0);
        time.observe(header(8, 300), true, 1);
        assertThat(time.stampMillis(2)).isEqualTo(300);
    }

    private static ResponseHeader header(long foundingId, long timeMillis) {
        return ResponseHeader.newBuilder()
                .setClusterId("east")
                .setFoundingId(foundingId)
                .setRegistryTimeMillis(timeMillis)
                .build();
    }
}
