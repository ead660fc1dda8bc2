package io.serviceregistry.node.protocol.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.testkit.ManualClock;
import java.net.InetAddress;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ExpectedReconnectsTest {
    private final ManualClock clock = new ManualClock();
    private final ExpectedReconnects reconnects = new ExpectedReconnects(clock);
    private final InetAddress client = InetAddress.getLoopbackAddress();

    @Test
    void oneAttemptFailsForEachClosedConnection() {
        assertThat(failedAttempts(Duration.ZERO)).isEqualTo(5);
    }

    @Test
    void clientsThatDoNotReturnCostOthersAtMostOneAttempt() {
        assertThat(failedAttempts(ExpectedReconnects.FIRST_ATTEMPT)).isEqualTo(1);
        assertThat(failedAttempts(ExpectedReconnects.LAST_ATTEMPT)).isZero();
    }

    @Test
    void theOldestAddressIsDroppedAtTheLimit() throws Exception {
        reconnects.add(client);
        for (int i = 0; i < ExpectedReconnects.MAX_ADDRESSES; i++) {
            reconnects.add(InetAddress.getByAddress(new byte[] {10, 0, (byte) (i >> 8), (byte) i}));
        }

        assertThat(reconnects.remove(client)).isFalse();
        assertThat(reconnects.remove(InetAddress.getByAddress(new byte[] {10, 0, 0, 0})))
                .isTrue();
    }

    private long failedAttempts(Duration delay) {
        IntStream.range(0, 5).forEach(i -> reconnects.add(client));
        clock.advance(delay);
        return IntStream.range(0, 10).filter(i -> reconnects.remove(client)).count();
    }
}
