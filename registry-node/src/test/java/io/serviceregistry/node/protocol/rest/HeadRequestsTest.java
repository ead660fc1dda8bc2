package io.serviceregistry.node.protocol.rest;

import static io.serviceregistry.node.protocol.rest.RestServerFixture.PAYMENTS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.net.http.HttpHeaders;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a HEAD request returns the same status and headers as GET, without a body. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class HeadRequestsTest {
    private RestServerFixture rest;

    @BeforeAll
    void open() throws Exception {
        rest = RestServerFixture.open();
        rest.register("i-1");
    }

    @AfterAll
    void close() throws Exception {
        rest.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                PAYMENTS + "/instances",
                PAYMENTS + "/instances/i-1",
                PAYMENTS + "/instances/i-2",
                PAYMENTS + "/instances?filter=some",
                "/v1/overrides",
                "/v1/watch:poll?services=payments",
                "/openapi.json"
            })
    void matchesGetWithoutTheBody(String path) throws Exception {
        HttpResponse<String> get = rest.get(path);
        HttpResponse<String> head = head(path);
        assertThat(head.statusCode()).isEqualTo(get.statusCode());
        assertThat(headers(head.headers())).isEqualTo(headers(get.headers()));
        assertThat(head.body()).isEmpty();
    }

    @Test
    void headOfAWatchCompletesImmediately() throws Exception {
        HttpResponse<String> head = head("/v1/watch?services=payments");
        assertThat(head.statusCode()).isEqualTo(200);
        assertThat(head.headers().firstValue("content-type").orElse("")).startsWith("text/event-stream");
        await().untilAsserted(() -> assertThat(rest.node.hub.open()).isZero());
    }

    private HttpResponse<String> head(String path) throws Exception {
        return rest.send(rest.request(path).method("HEAD", BodyPublishers.noBody()));
    }

    private static Map<String, Object> headers(HttpHeaders headers) {
        Map<String, Object> all = new TreeMap<>(headers.map());
        all.remove("date");
        return all;
    }
}
