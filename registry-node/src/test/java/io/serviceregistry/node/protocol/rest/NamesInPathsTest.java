package io.serviceregistry.node.protocol.rest;

import static io.serviceregistry.node.protocol.rest.RestServerFixture.PAYMENTS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.linecorp.armeria.client.WebClient;
import java.net.URLEncoder;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that an instance with any valid name can be read, updated and removed through its REST path. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class NamesInPathsTest {
    private RestServerFixture rest;

    @BeforeAll
    void open() throws Exception {
        rest = RestServerFixture.open();
    }

    @AfterAll
    void close() throws Exception {
        rest.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                ".",
                "..",
                "...",
                "../a",
                "a/..",
                "a/../b",
                "\\..\\",
                "http://10.0.0.7:8080/a/../b?c=../d#e",
                "a//b",
                "/",
                ";a",
                "a;b=c",
                "a+b",
                "a%2Fb",
                "%2E%2E",
                "%FF",
                "%",
                "?",
                "#",
                "~!@$&'()*,=:[]{}|<>^`\""
            })
    void anIdMayBeAnyVisibleText(String id) throws Exception {
        JsonNode body = JsonNodeFactory.instance
                .objectNode()
                .set("instance", JsonNodeFactory.instance.objectNode().set("key", key(id)));
        rest.ok(rest.send("POST", PAYMENTS + "/instances", body.toString()));
        String path = PAYMENTS + "/instances/" + encoded(id);

        assertThat(rest.ok(rest.get(path)).at("/instance/spec/key/instance_id").asText())
                .isEqualTo(id);
        rest.ok(rest.send("PATCH", path, "{\"weight\": 7}"));
        rest.ok(rest.send("PUT", path + "/override", "{\"status\": \"down\"}"));
        assertThat(rest.ok(rest.get(path)).at("/instance/status").asText()).isEqualTo("EFFECTIVE_STATUS_DOWN");
        rest.ok(rest.send("DELETE", path + "/override", ""));
        rest.ok(rest.send("DELETE", path, ""));
        rest.problem(rest.get(path), 404, "INSTANCE_NOT_FOUND");
    }

    /** A trailing space gets {@code ..} past browsers, curl and proxies, which remove a bare dot segment in any encoding. */
    @Test
    void ignoresSpacesAroundAName() throws Exception {
        rest.register("..", "..", "");
        assertThat(rest.ok(rest.get("/v1/namespaces/default/services/..%20/instances/..%20"))
                        .at("/instance/spec/key/service")
                        .asText())
                .isEqualTo("..");
    }

    @Test
    void ignoresTrailingSlashUnlessEncoded() throws Exception {
        rest.register("i-1");
        rest.register("i-1/");
        for (String path : new String[] {PAYMENTS + "/instances/i-1", PAYMENTS + "/instances/i-1%2F"}) {
            assertThat(rest.ok(rest.get(path + '/')).get("instance"))
                    .isEqualTo(rest.ok(rest.get(path)).get("instance"));
        }
        rest.ok(rest.get(PAYMENTS + "/instances/?filter=all"));
        rest.ok(rest.send("DELETE", PAYMENTS + "/instances/i-1%2F/", ""));
        rest.ok(rest.get(PAYMENTS + "/instances/i-1"));
    }

    @Test
    void dotSegmentsDoNotTraverseThePath() throws Exception {
        rest.register("i-1");
        rest.ok(rest.send("PUT", PAYMENTS + "/instances/../override", "{\"status\": \"down\"}"));
        assertThat(rest.ok(rest.get(PAYMENTS + "/instances/i-1"))
                        .at("/instance/status")
                        .asText())
                .as("of an instance beside the one that was taken out")
                .isEqualTo("EFFECTIVE_STATUS_UP");
        rest.problem(rest.get("/v1/namespaces/../status"), 404, "NOT_FOUND");
    }

    @Test
    void rejectsInvalidUtf8InAName() throws Exception {
        rest.register("ab");
        for (String notText : new String[] {"a%FFb", "a%ffb", "a%EF%BF%BDb"}) {
            rest.problem(rest.get(PAYMENTS + "/instances/" + notText), 400, "INVALID_FIELD");
        }
    }

    @Test
    void escapesPathsOverHttp2Too() throws Exception {
        rest.register("a/../b");
        var response =
                WebClient.of("h2c://127.0.0.1:" + rest.port()).blocking().get(PAYMENTS + "/instances/a%2F..%2Fb");
        assertThat(response.status().code()).as(response.contentUtf8()).isEqualTo(200);
    }

    private static JsonNode key(String id) {
        return JsonNodeFactory.instance.objectNode().put("instance_id", id);
    }

    private static String encoded(String id) {
        return URLEncoder.encode(id, UTF_8).replace("+", "%20").replace("*", "%2A");
    }
}
