package io.serviceregistry.node.protocol.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.serviceregistry.node.core.access.SetClosed;
import io.serviceregistry.node.core.common.ChangeTopic;
import io.serviceregistry.node.core.common.QualifiedName;
import io.serviceregistry.node.feed.TopicWaiters;
import io.serviceregistry.node.net.limits.ParsedRequestPools;
import io.serviceregistry.node.protocol.http.AwkwardKeys;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the long polls and preconditions of the REST routes of locks and keys. */
class LockAndKeyRoutesTest {
    private static final String NAMESPACE = "/v1/namespaces/default";

    private final RestServerFixture rest = RestServerFixture.open();
    private final TopicWaiters waiters = rest.node.log.waiters();

    LockAndKeyRoutesTest() throws Exception {}

    @AfterEach
    void close() throws Exception {
        rest.close();
    }

    @Test
    void aLongPollEndsWhenItsClientDisconnects() throws Exception {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), rest.port())) {
            String request = "GET " + NAMESPACE + "/locks/watch?name=a HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            await().until(() -> waiters.size() == 1);
        }

        // The poll would time out after 10 s.
        await().atMost(Duration.ofSeconds(8)).until(() -> waiters.size() == 0);
    }

    @Test
    void aWaitingRequestHoldsNoMemoryForLargeRequests() throws Exception {
        rest.ok(acquire());
        String session = rest.ok(rest.send("POST", NAMESPACE + "/sessions", "{\"name\": \"b\"}"))
                .at("/session/id")
                .asText();
        String padded =
                "{\"name\": \"a\", \"wait_millis\": 60000, \"session_id\": " + session + " ".repeat(100_000) + "}";

        var waiting = rest.sendAsync(rest.request(NAMESPACE + "/locks/acquire")
                .header("content-type", "application/json")
                .POST(BodyPublishers.ofString(padded)));

        await().until(() -> waiters.size() == 1);
        await().atMost(Duration.ofSeconds(5))
                .ignoreExceptions()
                .untilAsserted(
                        () -> ParsedRequestPools.fill(rest.listener.quota()).close());
        assertThat(waiting).isNotDone();
    }

    @Test
    void aSessionIsClosedOnlyIfItStillHasTheLocksAndKeysThatWereListed() throws Exception {
        rest.ok(acquire());
        JsonNode holder = rest.ok(rest.send("GET", NAMESPACE + "/locks", "")).at("/sessions/0");
        assertThat(holder.get("address").asText()).isEqualTo("127.0.0.1");
        String id = holder.get("id").asText();
        String listed = NAMESPACE + "/sessions?with_holdings=true&session_id=" + id;
        String close = NAMESPACE + "/sessions/" + id + "?if_etag=";
        String etag = rest.ok(rest.send("GET", listed, ""))
                .at("/sessions/0/holdings/etag")
                .asText();

        rest.ok(rest.send("PUT", NAMESPACE + "/keys/value", "{\"key\": \"worker\", \"session_id\": " + id + "}"));

        assertThat(rest.send("DELETE", close + etag, "").body()).contains("CONDITION_FAILED", "if_etag does not match");
        JsonNode holdings = rest.ok(rest.send("GET", listed, "")).at("/sessions/0/holdings");
        assertThat(holdings.get("locks")).hasToString("[\"a\"]");
        assertThat(holdings.get("keys")).hasToString("[\"worker\"]");
        rest.ok(rest.send("DELETE", close + holdings.get("etag").asText(), ""));
        assertThat(rest.ok(rest.send("GET", listed, "")).get("sessions")).isEmpty();
    }

    @Test
    void readsEveryKeyThatItCanStore() throws Exception {
        for (String key : AwkwardKeys.ALL) {
            rest.ok(rest.send(
                    "PUT",
                    NAMESPACE + "/keys/value",
                    JsonNodeFactory.instance.objectNode().put("key", key).toString()));
            assertThat(rest.ok(rest.get(NAMESPACE + "/keys/value?key=" + AwkwardKeys.encode(key)))
                            .findValuesAsText("key"))
                    .containsExactly(key);
        }
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), rest.port())) {
            String asCurlSendsIt = "GET " + NAMESPACE + "/keys/value?key=zürich/€😀 HTTP/1.0\r\n\r\n";
            socket.getOutputStream().write(asCurlSendsIt.getBytes(StandardCharsets.UTF_8));
            assertThat(socket.getInputStream()).asString(StandardCharsets.UTF_8).contains("\"key\":\"zürich/");
        }
    }

    @Test
    void anOversizedValueRevealsNothingToACallerWithoutPermission() throws Exception {
        rest.node.applyAsOperator(new SetClosed(true));

        var response = put("A".repeat(800_000));

        assertThat(response.statusCode()).isEqualTo(put("AAAA").statusCode()).isEqualTo(401);
        assertThat(response.body()).doesNotContain("log_index");
    }

    @Test
    void aValueThatExceedsALogEntryIsTooLargeLikeASmallerOne() throws Exception {
        var smaller = rest.problem(put("A".repeat(400_000)), 400, "VALUE_TOO_LARGE");
        var larger = rest.problem(put("A".repeat(800_000)), 400, "VALUE_TOO_LARGE");
        assertThat(larger.get("detail")).isEqualTo(smaller.get("detail"));
    }

    @Test
    void textIsStoredAsTypedAndReturnedByEveryRead() throws Exception {
        String before = rest.ok(put("/w==")).get("revision").asText();
        rest.ok(rest.send("PUT", NAMESPACE + "/keys/value", "{\"key\": \"b\", \"text\": \"true\"}"));
        rest.ok(rest.send("POST", NAMESPACE + "/keys/transaction", """
            {"writes": [{"key": "c", "text": "ä", "value": "w6Q="}, {"key": "d", "text": ""}]}"""));

        assertThat(rest.get(NAMESPACE + "/keys/value?key=b").body()).contains("\"dHJ1ZQ", "\"text\":\"true\"");
        for (String read : List.of("/keys", "/keys/watch?after_revision=" + before)) {
            assertThat(rest.ok(rest.get(NAMESPACE + read)).findValuesAsText("text"))
                    .containsExactly("true", "ä", "");
        }
        assertThat(rest.get(NAMESPACE + "/keys?keys_only=true").body())
                .contains("\"b\"")
                .doesNotContain("text");
    }

    @Test
    void eachNamespaceWithKeysIsListedOnce() throws Exception {
        for (String namespace : List.of("a", "a-b", "b")) {
            rest.ok(rest.send("POST", "/v1/namespaces/" + namespace + "/keys/transaction", """
                {"writes": [{"key": "a", "text": ""}, {"key": "ä", "text": ""}]}"""));
        }

        var first = rest.ok(rest.get("/v1/key-store?page_size=2"));
        var last = rest.ok(rest.get(
                "/v1/key-store?page_token=" + first.get("next_page_token").asText()));
        assertThat(first.get("namespaces")).hasToString("[\"a\",\"a-b\"]");
        assertThat(last.get("namespaces")).hasToString("[\"b\"]");
    }

    @Test
    void nullTextIsAcceptedOnlyBesideAValue() throws Exception {
        String path = NAMESPACE + "/keys/transaction";
        rest.ok(rest.send("POST", path, "{\"writes\": [{\"key\": \"a\", \"text\": null, \"value\": \"NXM=\"}]}"));
        rest.problem(rest.send("POST", path, "{\"writes\": [{\"key\": \"a\", \"text\": null}]}"), 400, "INVALID_FIELD");

        assertThat(rest.get(NAMESPACE + "/keys/value?key=a").body()).contains("\"text\":\"5s\"");
    }

    @Test
    void rejectsTextThatIsNoStringOrContradictsTheValue() throws Exception {
        for (String text : List.of("null", "1.10", "\"\\ud800\"", "\"8s\", \"value\": \"NXM=\"")) {
            var response = rest.send("PUT", NAMESPACE + "/keys/value", "{\"key\": \"a\", \"text\": " + text + "}");
            assertThat(rest.problem(response, 400, "INVALID_FIELD").toString()).contains("\"text\"");
        }
    }

    @Test
    void aRequestThatJoinedTheQueueButCannotWaitIsNotReportedAsNotApplied() throws Exception {
        rest.ok(acquire());
        for (int i = 0; i < TopicWaiters.MAX_WAITERS; i++) {
            assertThat(waiters.await("127.0.0.1", ChangeTopic.sessions("other")))
                    .isPresent();
        }

        assertThat(acquire().body()).contains("INDETERMINATE");
        assertThat(rest.node.log.views().current().locks().queue(new QualifiedName("default", "a")))
                .hasSize(2);
    }

    @Test
    void rejectsAPreconditionThatTheDeletionOfAKeyWouldIgnore() throws Exception {
        var response = rest.send(rest.request(NAMESPACE + "/keys/value?key=a")
                .header("if-match", "*")
                .DELETE());

        assertThat(rest.problem(response, 400, "INVALID_FIELD").toString()).contains("if_revision");
    }

    @Test
    void rejectsPlainTextThatWouldBeStoredAsOtherBytes() throws Exception {
        for (String text : List.of("5s", "10m", "no", "15", "production", "5s==")) {
            assertThat(rest.problem(put(text), 400, "INVALID_FIELD").toString()).contains("not Base64");
        }
        for (String encoded : List.of("", "NXM=", "NXM", "MQ", "NXM=\\r\\n", "-_-_")) {
            rest.ok(put(encoded));
        }
    }

    private HttpResponse<String> put(String value) throws Exception {
        return rest.send("PUT", NAMESPACE + "/keys/value", "{\"key\": \"a\", \"value\": \"" + value + "\"}");
    }

    private HttpResponse<String> acquire() throws Exception {
        String session = rest.ok(rest.send("POST", NAMESPACE + "/sessions", "{\"name\": \"a\"}"))
                .at("/session/id")
                .asText();
        return rest.send(
                "POST",
                NAMESPACE + "/locks/acquire",
                "{\"name\": \"a\", \"wait_millis\": 5000, \"session_id\": " + session + "}");
    }
}
