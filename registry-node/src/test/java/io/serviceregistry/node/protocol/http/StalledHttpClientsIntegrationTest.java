package io.serviceregistry.node.protocol.http;

import static io.serviceregistry.node.net.listener.FrozenClient.RESPONSE_BYTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.node.net.limits.ResponseMemoryPool;
import io.serviceregistry.node.net.listener.FrozenClient;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.ResponseMemoryFixtures;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests HTTP clients that request a large response and then stop reading completely, so that even a stream reset stays unread. */
@LongForm
class StalledHttpClientsIntegrationTest {
    private final ManualClock clock = new ManualClock();
    private final ResponseMemoryPool budget = ResponseMemoryFixtures.of(4 * RESPONSE_BYTES, clock);

    @RegisterExtension
    private final FixedResponseServer server = new FixedResponseServer(budget, "/large", RESPONSE_BYTES);

    @Test
    void releasesResponseMemoryAfterStallTimeout() throws Exception {
        try (FrozenClient byHttp1 = FrozenClient.ofHttp1(server.port(), "/large");
                FrozenClient byHttp2 = FrozenClient.ofHttp2(server.port(), "/large")) {
            await().pollDelay(FrozenClient.BUFFER_FILL_TIME)
                    .untilAsserted(() -> assertThat(budget.usedBytes()).isEqualTo(2 * RESPONSE_BYTES));
            clock.advance(ResponseMemoryPool.MAX_STALL);
            budget.tick();
            await().atMost(Duration.ofSeconds(20))
                    .untilAsserted(() -> assertThat(budget.usedBytes()).isZero());
        }
    }
}
