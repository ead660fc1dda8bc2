package io.serviceregistry.node.http;

import static io.serviceregistry.node.door.FrozenReader.ANSWER_BYTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.node.connection.ResponseBudget;
import io.serviceregistry.node.door.FrozenReader;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.ResponseBudgets;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests HTTP clients that request a large response and then stop reading completely, so that even a stream reset stays unread. */
class FrozenReadersIntegrationTest {
    private final ManualClock clock = new ManualClock();
    private final ResponseBudget budget = ResponseBudgets.of(4 * ANSWER_BYTES, clock);

    @RegisterExtension
    private final PacedHttpServer server = new PacedHttpServer(budget, "/large", ANSWER_BYTES);

    @Test
    void theyDoNotKeepTheirAnswers() throws Exception {
        try (FrozenReader byHttp1 = FrozenReader.ofHttp1(server.port(), "/large");
                FrozenReader byHttp2 = FrozenReader.ofHttp2(server.port(), "/large")) {
            await().pollDelay(FrozenReader.TO_FREEZE)
                    .untilAsserted(() -> assertThat(budget.usedBytes()).isEqualTo(2 * ANSWER_BYTES));
            clock.advance(ResponseBudget.MAX_STALL);
            budget.tick();
            await().atMost(Duration.ofSeconds(20))
                    .untilAsserted(() -> assertThat(budget.usedBytes()).isZero());
        }
    }
}
