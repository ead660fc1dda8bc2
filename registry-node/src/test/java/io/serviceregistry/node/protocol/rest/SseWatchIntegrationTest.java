package io.serviceregistry.node.protocol.rest;

import static io.serviceregistry.node.protocol.rest.RestServerFixture.PAYMENTS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.linecorp.armeria.client.WebClient;
import io.serviceregistry.node.api.operation.AdmissionControl;
import io.serviceregistry.node.protocol.grpc.GrpcApiFixture;
import io.serviceregistry.node.protocol.http.StandardEventSource;
import io.serviceregistry.node.protocol.rest.SseReader.Event;
import io.serviceregistry.node.testkit.LongForm;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the delivery of watches as server-sent events. {@code WatchSimulation} covers the guarantees of the watch itself. */
class SseWatchIntegrationTest {
    private static final String WATCH = "/v1/watch?services=payments";
    private static final String LARGE_VALUE = "x".repeat(8_000);

    private RestServerFixture rest;

    @BeforeEach
    void open() throws Exception {
        rest = RestServerFixture.open();
    }

    @AfterEach
    void close() throws Exception {
        rest.close();
    }

    @Test
    void sendsASnapshotAndThenEveryChange() throws Exception {
        rest.register("i-1");
        try (SseReader reader = rest.watch(WATCH + "&services=orders&filter=all")) {
            Event snapshot = reader.next("snapshot");
            assertThat(snapshot.data().at("/snapshot/instances")).hasSize(1);
            assertThat(snapshot.data().at("/snapshot/instances/0").has("renewals"))
                    .isFalse();
            assertThat(snapshot.id()).isEmpty();
            Event synced = reader.next("synced");
            assertThat(synced.id()).isEqualTo("local:1");
            assertThat(synced.data().at("/synced/services")).hasSize(2);
            assertThat(Integer.parseInt(synced.retry())).isBetween(1_000, 2_000);

            rest.register("orders", "o-1", "");
            Event joined = reader.next("changes");
            assertThat(joined.id()).isEqualTo("local:2");
            assertThat(joined.data().at("/changes/events/0/kind").asText()).isEqualTo("WATCH_EVENT_KIND_JOINED");
            rest.ok(rest.send("DELETE", PAYMENTS + "/instances/i-1", ""));
            assertThat(reader.next("changes")
                            .data()
                            .at("/changes/events/0/kind")
                            .asText())
                    .isEqualTo("WATCH_EVENT_KIND_LEFT");
        }
    }

    @Test
    void resumesFromLastEventId() throws Exception {
        rest.register("i-1");
        rest.register("i-2");
        String there = WATCH + "&resume.cluster_id=local&resume.revision=0";
        try (SseReader reader = rest.watch(rest.request(there).header("last-event-id", "local:1"))) {
            JsonNode changes = reader.next("changes").data().get("changes");
            assertThat(changes.get("from_revision").asText()).isEqualTo("1");
            assertThat(changes.at("/events/0/key/instance_id").asText()).isEqualTo("i-2");
        }
        try (SseReader reader = rest.watch(rest.request(WATCH).header("last-event-id", "elsewhere:7"))) {
            assertThat(reader.next("resync").data().at("/resync/reason").asText())
                    .isEqualTo("RESYNC_REASON_OTHER_CLUSTER");
        }
        rest.problem(rest.send(rest.request(WATCH).header("last-event-id", "local:3")), 400, "REVISION_IN_FUTURE");
        for (String wrong : new String[] {"local", "local:", ":1", "local:-1", "local:x"}) {
            JsonNode problem =
                    rest.problem(rest.send(rest.request(WATCH).header("last-event-id", wrong)), 400, "INVALID_FIELD");
            assertThat(problem.at("/particulars/field").asText()).isEqualTo("last-event-id");
        }
    }

    @Test
    void idleStreamGetsBookmarks() throws Exception {
        try (SseReader reader = rest.watch(WATCH)) {
            reader.next("synced");
            rest.register("orders", "o-1", "");
            for (int i = 0; i < 5; i++) {
                rest.node.hub.tick();
            }
            Event bookmark = reader.next("bookmark");
            assertThat(bookmark.id()).isEqualTo("local:1");
            assertThat(bookmark.data().at("/bookmark/header/age_millis").asText())
                    .isEqualTo("250");
        }
    }

    @Test
    void cancelledStreamEndsWithAnErrorEvent() throws Exception {
        try (SseReader reader = rest.watch(WATCH)) {
            reader.next("synced");
            rest.node.hub.closeAll(AdmissionControl.stopping());
            JsonNode problem = reader.next("error").data();
            assertThat(problem.get("reason").asText()).isEqualTo("STOPPING");
            assertThat(problem.get("status").asInt()).isEqualTo(503);
            reader.next("end");
        }
    }

    @Test
    void anEventSourceWaitsForANodeThatIsNotReady() throws Exception {
        rest.register("i-1");
        try (StandardEventSource source = new StandardEventSource("http://127.0.0.1:" + rest.port() + WATCH)) {
            assertThat(source.next("synced").lastEventId()).isEqualTo("local:1");
            rest.node.readiness.notReady(Optional.of("it has not caught up"));
            rest.node.hub.closeAll(AdmissionControl.stopping());
            assertThat(source.next("error").data()).contains("STOPPING");
            assertThat(source.next("error").data()).contains("NOT_READY");
            assertThat(source.reconnectionMillis()).isBetween(1_000L, 5_000L);
            rest.node.hub.reopen();
            rest.node.readiness.notReady(Optional.empty());
            assertThat(source.next("bookmark").lastEventId()).as("where it was").isEqualTo("local:1");
            assertThat(source.failure()).isEmpty();
        }
    }

    /** Programs act on the HTTP status, and proxies use it to try another node. */
    @Test
    void otherClientsGetAnErrorStatus() throws Exception {
        rest.node.readiness.notReady(Optional.of("it has not caught up"));
        List<HttpRequest.Builder> others = List.of(
                rest.request(WATCH),
                rest.request(WATCH).header("accept", "text/event-stream"),
                rest.request(WATCH).header("last-event-id", "local:0"));
        for (HttpRequest.Builder other : others) {
            HttpResponse<String> rejected = rest.send(other);
            rest.problem(rejected, 503, "NOT_READY");
            assertThat(rejected.headers().firstValue("retry-after")).contains("1");
        }
    }

    @Test
    void clearsAnEventIdFromALostLog() throws Exception {
        rest.register("i-1");
        HttpRequest.Builder back =
                rest.request(WATCH).header("accept", "text/event-stream").header("last-event-id", "local:9");
        assertThat(rest.send(back).body())
                .startsWith("event: error\nid:\nretry: ")
                .contains("REVISION_IN_FUTURE");
    }

    @Test
    void invalidWatchGetsAnErrorStatus() throws Exception {
        JsonNode problem = rest.problem(rest.get(WATCH + "&selector=!"), 400, "INVALID_FIELD");
        assertThat(problem.at("/particulars/field").asText()).isEqualTo("selector");
        rest.problem(rest.get("/v1/watch?service=payments"), 400, "INVALID_FIELD");
        assertThat(rest.node.hub.open()).isZero();
    }

    @Test
    void disconnectReleasesTheWatch() throws Exception {
        SseReader first = rest.watch(WATCH);
        first.next("synced");
        for (int i = 1; i < GrpcApiFixture.MAX_WATCHES; i++) {
            rest.watch(WATCH).next("synced");
        }
        assertThat(rest.problem(rest.get(WATCH), 429, "TOO_MANY_WATCHES")
                        .at("/particulars/limit")
                        .asInt())
                .isEqualTo(GrpcApiFixture.MAX_WATCHES);
        first.close();
        await().untilAsserted(() -> assertThat(rest.node.hub.open()).isLessThan(GrpcApiFixture.MAX_WATCHES));
        rest.watch(WATCH).next("synced");
    }

    @Test
    void http2StreamResetCancelsTheWatch() throws Exception {
        com.linecorp.armeria.common.HttpResponse response =
                WebClient.of("h2c://127.0.0.1:" + rest.port()).get(WATCH);
        await().untilAsserted(() -> assertThat(rest.node.hub.open()).isEqualTo(1));
        response.abort();
        await().untilAsserted(() -> assertThat(rest.node.hub.open()).isZero());
    }

    @Test
    @LongForm
    void cancelsAnUnreadWatchWithoutDelayingOthers() throws Exception {
        try (Socket slow = new Socket();
                SseReader quick = rest.watch(WATCH)) {
            quick.next("synced");
            slow.setReceiveBufferSize(4 << 10);
            slow.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), rest.port()));
            slow.getOutputStream()
                    .write(("GET " + WATCH + " HTTP/1.1\r\nhost: here\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
            await().untilAsserted(() -> assertThat(rest.node.hub.open()).isEqualTo(2));
            // Writes enough to overflow the socket buffers and then the watch history.
            int changes = 12 * GrpcApiFixture.HISTORY_BYTES / LARGE_VALUE.length();
            for (int i = 0; i < changes; i++) {
                rest.register("payments", "i-1", LARGE_VALUE);
                quick.next("changes");
            }
            rest.node.hub.tick();
            assertThat(rest.node.hub.open()).as("watches on the node").isEqualTo(1);
        }
    }
}
