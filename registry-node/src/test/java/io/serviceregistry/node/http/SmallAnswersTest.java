package io.serviceregistry.node.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.linecorp.armeria.client.BlockingWebClient;
import com.linecorp.armeria.client.ClientFactory;
import com.linecorp.armeria.client.WebClient;
import io.serviceregistry.node.door.AnswerRoom;
import io.serviceregistry.node.door.FrozenReader;
import io.serviceregistry.node.testkit.ManualClock;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Many small answers on one connection of HTTP/2. */
class SmallAnswersTest {
    private static final Duration LONG = Duration.ofSeconds(30);
    private static final int ROOM_BYTES = 8 << 20;
    private static final int ANSWER_BYTES = 60_000;
    private static final int CALLS = 60;

    /** So many of these answers fit into a mebibyte. */
    private static final int ALLOWED = 17;

    private final ManualClock clock = new ManualClock();
    private final AnswerRoom room = new AnswerRoom(ROOM_BYTES, clock);

    @RegisterExtension
    private final PacedHttpServer server = new PacedHttpServer(room, "/small", ANSWER_BYTES);

    @Test
    void beyondTheAllowanceUntakenOnesHavePlacesAndAreCut() throws Exception {
        try (FrozenReader reader = FrozenReader.ofShutHttp2(server.port(), "/small", CALLS)) {
            reader.awaitHeaders(CALLS); // an answer has its place before it begins
            assertThat(room.taken()).isEqualTo((CALLS - ALLOWED) * ANSWER_BYTES);

            clock.advance(Duration.ofMinutes(1));
            room.tick();

            await().atMost(LONG).untilAsserted(() -> assertThat(room.taken()).isZero());
        }
    }

    @Test
    void whoTakesThemGetsThemWhileOthersHaveFilledTheRoom() {
        room.take(ROOM_BYTES, () -> {});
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
