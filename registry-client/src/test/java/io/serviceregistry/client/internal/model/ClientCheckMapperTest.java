package io.serviceregistry.client.internal.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.client.Check;
import io.serviceregistry.client.CheckStatus;
import io.serviceregistry.client.Probe;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ClientCheckMapperTest {
    private final Probe probe = Probe.http("/ready")
            .withEndpoint("admin")
            .withMethod("POST")
            .withHeaders(Map.of("Authorization", "s3cret"))
            .withStatuses(List.of(204))
            .withBodyContains("ok")
            .withSkipVerify(true)
            .withInterval(Duration.ofSeconds(5))
            .withTimeout(Duration.ofSeconds(1))
            .withSuccesses(2)
            .withFailures(4);

    @Test
    void checkRoundTripsInEveryStatus() {
        for (CheckStatus status : List.of(CheckStatus.PASSING, CheckStatus.WARNING, CheckStatus.CRITICAL)) {
            Check check = new Check("ready", status, "said", probe, Duration.ofMinutes(1), 7);
            assertThat(ClientCheckMapper.check(ClientCheckMapper.toWire(check)))
                    .isEqualTo(check)
                    .returns(7L, Check::sinceMillis);
        }
    }

    @Test
    void equalityIgnoresTheRegistrysTimestamp() {
        Check reported = new Check("db", CheckStatus.WARNING, "slow");
        assertThat(ClientCheckMapper.check(ClientCheckMapper.toWire(reported).toBuilder()
                        .setSinceMillis(7)
                        .build()))
                .isEqualTo(reported)
                .hasSameHashCodeAs(reported);
    }

    @Test
    void toStringHidesHeaderValues() {
        assertThat(Check.probed("ready", probe).toString())
                .contains("Authorization")
                .doesNotContain("s3cret");
    }
}
