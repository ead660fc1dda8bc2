package io.serviceregistry.node.protocol.rest;

import static io.serviceregistry.node.protocol.rest.RestServerFixture.PAYMENTS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.serviceregistry.node.net.limits.MemoryReservation;
import io.serviceregistry.node.net.limits.ResponseMemoryPool;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.node.testkit.ResponseMemoryFixtures;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests REST clients that request a large response and do not read it. */
class UnreadResponsesIntegrationTest {
    private static final int INSTANCES = 200;

    private static final String LARGE_VALUE = "x".repeat(8_000);
    private static final long RESPONSE_BYTES = (long) INSTANCES * LARGE_VALUE.length();

    private RestServerFixture rest;

    @BeforeEach
    void open() throws Exception {
        rest = RestServerFixture.open();
        for (int i = 0; i < INSTANCES; i++) {
            rest.register("payments", "i-" + i, LARGE_VALUE);
        }
    }

    @AfterEach
    void close() throws Exception {
        rest.close();
    }

    @Test
    void aRequestWaitsForMemoryUntilTheSlowestReaderIsDisconnected() throws Exception {
        ResponseMemoryPool budget = rest.node.responseMemory;
        MemoryReservation streams = ResponseMemoryFixtures.fillStreams(budget);
        long before = budget.usedBytes();
        try (StalledClient stalled = new StalledClient(rest.port())) {
            stalled.sendGet(PAYMENTS + "/instances");
            await().untilAsserted(() ->
                    assertThat(budget.usedBytes() - before).isBetween(RESPONSE_BYTES, 2 * RESPONSE_BYTES));
            var waiting = rest.sendAsync(rest.request(PAYMENTS + "/instances"));
            await().untilAsserted(() -> assertThat(budget.waiting()).isOne());

            await().untilAsserted(() -> {
                rest.node.clock.jump(ResponseMemoryPool.GRACE);
                budget.tick();
                assertThat(budget.disconnects()).isPositive();
            });

            assertThat(rest.ok(waiting.get()).get("instances")).hasSize(INSTANCES);
            stalled.awaitReset();
            streams.close();
            await().untilAsserted(() -> assertThat(budget.usedBytes()).isZero());
        }
    }

    @Test
    @LongForm
    void aLargePollIsStreamedWithTheMemoryOfOnePart() throws Exception {
        try (StalledClient stalled = new StalledClient(rest.port())) {
            stalled.sendGet("/v1/watch:poll?services=payments");
            await().untilAsserted(() ->
                    assertThat(rest.node.responseMemory.usedBytes()).isBetween(8_000L, 32_000L));

            JsonNode all = rest.ok(rest.get("/v1/watch:poll?services=payments"));

            assertThat(all.findValues("instance_id")).hasSize(INSTANCES).doesNotHaveDuplicates();
            assertThat(all.get("revision").asLong()).isEqualTo(rest.revision());
            assertThat(all.get("cluster_id").asText()).isEqualTo("local");
            await().untilAsserted(() ->
                    assertThat(rest.node.responseMemory.usedBytes()).isLessThan(32_000L));
        }
    }

    /** The size is limited because converting a response to JSON needs many times its protobuf size in memory. */
    @Test
    @LongForm
    void oversizedResponseMustBePaginated() throws Exception {
        long more = (long) RestServerFixture.MAX_BYTES / LARGE_VALUE.length() - INSTANCES + 1;
        for (int i = 0; i < more; i++) {
            rest.register("payments", "j-" + i, LARGE_VALUE);
        }
        assertThat(rest.problem(rest.get(PAYMENTS + "/instances"), 400, "INVALID_FIELD")
                        .at("/particulars/field")
                        .asText())
                .isEqualTo("limit");
        JsonNode part = rest.ok(rest.get(PAYMENTS + "/instances?limit=" + INSTANCES));
        assertThat(part.get("instances")).hasSize(INSTANCES);
        String next = URLEncoder.encode(part.get("next_page_token").asText(), StandardCharsets.UTF_8);
        assertThat(rest.ok(rest.get(PAYMENTS + "/instances?page_token=" + next)).get("instances"))
                .hasSize((int) more);
    }

    /** An HTTP/2 client that never extends its flow-control window, so it receives only the first 64 KiB of a response. */
    private static final class StalledClient implements AutoCloseable {
        private static final int HEADERS = 1;
        private static final int RST_STREAM = 3;
        private static final int SETTINGS = 4;
        private static final int END_OF_STREAM_AND_HEADERS = 5;

        private final Socket socket;
        private final DataInputStream frames;

        StalledClient(int port) throws IOException {
            socket = new Socket(InetAddress.getLoopbackAddress(), port);
            socket.setSoTimeout(20_000);
            frames = new DataInputStream(socket.getInputStream());
        }

        /** Sends a GET request as raw HTTP/2 frames (RFC 9113, 3.4, 6.2 and 6.5; RFC 7541, 6.1 and 6.2.2). */
        void sendGet(String path) throws IOException {
            ByteArrayOutputStream request = new ByteArrayOutputStream();
            request.writeBytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            request.writeBytes(new byte[] {0, 0, 0, SETTINGS, 0, 0, 0, 0, 0});
            byte[] name = path.getBytes(StandardCharsets.US_ASCII);
            int length = 2 + 2 + name.length + 6;
            request.writeBytes(new byte[] {0, 0, (byte) length, HEADERS, END_OF_STREAM_AND_HEADERS, 0, 0, 0, 1});
            request.writeBytes(new byte[] {(byte) 0x82, (byte) 0x86, 0x04, (byte) name.length}); // GET, http, path
            request.writeBytes(name);
            request.writeBytes(new byte[] {0x01, 4, 'h', 'e', 'r', 'e'}); // authority
            socket.getOutputStream().write(request.toByteArray());
        }

        /** Reads frames until the server resets the stream. */
        void awaitReset() throws IOException {
            int type;
            do {
                int length = frames.readUnsignedShort() << 8 | frames.readUnsignedByte();
                type = frames.readUnsignedByte();
                frames.skipNBytes(5 + length);
            } while (type != RST_STREAM);
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }
}
