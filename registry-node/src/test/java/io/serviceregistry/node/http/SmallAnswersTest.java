package io.serviceregistry.node.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.linecorp.armeria.client.BlockingWebClient;
import com.linecorp.armeria.client.ClientFactory;
import com.linecorp.armeria.client.WebClient;
import io.serviceregistry.node.connection.ResponseBudget;
import io.serviceregistry.node.door.FrozenReader;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.ResponseBudgets;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the memory accounting of many small responses on one HTTP/2 connection. */
class SmallAnswersTest {
    private static final Duration LONG = Duration.ofSeconds(30);
    private static final int BUDGET_BYTES = 8 << 20;
    private static final int ANSWER_BYTES = 60_000;
    private static final int CALLS = 60;

    private final ManualClock clock = new ManualClock();
    private final ResponseBudget budget = ResponseBudgets.of(BUDGET_BYTES, clock);

    @RegisterExtension
    private final PacedHttpServer server = new PacedHttpServer(budget, "/small", ANSWER_BYTES);

    @Test
    void unreadOnesAreCountedAndDisconnected() throws Exception {
        try (FrozenReader reader = FrozenReader.ofShutHttp2(server.port(), "/small", CALLS)) {
            reader.awaitHeaders(CALLS);
            await().atMost(LONG)
                    .untilAsserted(() -> assertThat(budget.usedBytes()).isEqualTo(CALLS * ANSWER_BYTES));

            clock.advance(ResponseBudget.MAX_STALL);
            budget.tick();

            await().atMost(LONG)
                    .untilAsserted(() -> assertThat(budget.usedBytes()).isZero());
        }
    }

    @Test
    void theyAreSentWhileLargeResponsesFillTheBudget() {
        ResponseBudgets.fillLarge(budget);
        try (ClientFactory connections = ClientFactory.builder().build()) {
            BlockingWebClient client = WebClient.builder("h2c://127.0.0.1:" + server.port())
                    .factory(connections)
                    .responseTimeout(LONG)
                    .build()
                    .blocking();

            for (int i = 0; i < CALLS; i++) {
                assertThat(client.get("/small").content().length()).isEqualTo(ANSWER_BYTES);
            }
        }
    }
}
