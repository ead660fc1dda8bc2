package io.serviceregistry.cli.command.common;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.cli.testkit.ManualClock;
import io.serviceregistry.client.ErrorDetails;
import io.serviceregistry.client.ErrorReason;
import io.serviceregistry.client.Outcome;
import io.serviceregistry.client.UnavailableException;
import io.serviceregistry.client.WatchState;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;

class WatchStatusMessagesTest {
    private final ManualClock clock = new ManualClock();
    private final WatchStatusMessages messages = new WatchStatusMessages(clock);

    @Test
    void reportsAQuorumLossOncePerOutage() {
        assertThat(messages.line(following("n1"))).isEmpty();
        assertThat(messages.line(lost(ErrorReason.NO_QUORUM, "n1 hears of no majority")))
                .contains("n1 hears of no majority; trying another node");
        assertThat(messages.line(following("n2"))).contains("watch resumed on n2");
        for (int i = 0; i < 20; i++) {
            clock.sleep(Duration.ofSeconds(10));
            assertThat(messages.line(lost(ErrorReason.NO_QUORUM, "n2 hears of no majority")))
                    .isEmpty();
            assertThat(messages.line(following("n1"))).isEmpty();
        }
        clock.sleep(WatchStatusMessages.RESET_AFTER);
        assertThat(messages.line(lost(ErrorReason.NO_QUORUM, "n1 hears of no majority")))
                .isPresent();
    }

    @Test
    void reportsADifferentFailureReason() {
        messages.line(following("n1"));
        messages.line(lost(ErrorReason.NO_QUORUM, "n1 hears of no majority"));
        assertThat(messages.line(lost(ErrorReason.UNREACHABLE, "n2 is down")))
                .contains("n2 is down; trying another node");
    }

    @Test
    void reportsNothingBeforeTheFirstConnection() {
        assertThat(messages.line(lost(ErrorReason.UNREACHABLE, "n1 is down"))).isEmpty();
        assertThat(messages.line(following("n2"))).isEmpty();
    }

    private static WatchState following(String node) {
        return new WatchState.Following(node);
    }

    private static WatchState lost(ErrorReason reason, String message) {
        ErrorDetails details = new ErrorDetails(reason, Outcome.NOT_APPLIED, true, Map.of());
        return new WatchState.Connecting(Instant.EPOCH, new UnavailableException(message, details, null));
    }
}
