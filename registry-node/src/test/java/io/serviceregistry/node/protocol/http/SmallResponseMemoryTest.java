package io.serviceregistry.node.protocol.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.linecorp.armeria.client.BlockingWebClient;
import com.linecorp.armeria.client.ClientFactory;
import com.linecorp.armeria.client.WebClient;
import io.serviceregistry.node.net.limits.ResponseMemoryPool;
import io.serviceregistry.node.net.listener.FrozenClient;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.ResponseMemoryFixtures;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the memory accounting of many small responses on one HTTP/2 connection. */
class SmallResponseMemoryTest {
    private static final Duration LONG = Duration.ofSeconds(30);
    private static final int BUDGET_BYTES = 8 << 20;
    private static final int RESPONSE_BYTES = 60_000;
    private static final int CALLS = 60;

    private final ManualClock clock = new ManualClock();
    private final ResponseMemoryPool budget = ResponseMemoryFixtures.of(BUDGET_BYTES, clock);

    @RegisterExtension
    private final FixedResponseServer server = new FixedResponseServer(budget, "/small", RESPONSE_BYTES);

    @Test
    void unreadResponsesAreChargedAndThenReleased() throws Exception {
        try (FrozenClient reader = FrozenClient.ofZeroWindowHttp2(server.port(), "/small", CALLS)) {
            reader.awaitHeaders(CALLS);
            await().atMost(LONG)
                    .untilAsserted(() -> assertThat(budget.usedBytes()).isEqualTo(CALLS * RESPONSE_BYTES));

            clock.advance(ResponseMemoryPool.MAX_STALL);
            budget.tick();

            await().atMost(LONG)
                    .untilAsserted(() -> assertThat(budget.usedBytes()).isZero());
        }
    }

    @Test
    void sendsSmallResponsesWhileLargeOnesFillTheMemoryLimit() {
        ResponseMemoryFixtures.fillLarge(budget);
        try (ClientFactory connections = ClientFactory.builder().build()) {
            BlockingWebClient client = WebClient.builder("h2c://127.0.0.1:" + server.port())
                    .factory(connections)
                    .responseTimeout(LONG)
                    .build()
                    .blocking();

            for (int i = 0; i < CALLS; i++) {
                assertThat(client.get("/small").content().length()).isEqualTo(RESPONSE_BYTES);
            }
        }
    }
}
