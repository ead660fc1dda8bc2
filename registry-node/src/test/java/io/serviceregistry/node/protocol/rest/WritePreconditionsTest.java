package io.serviceregistry.node.protocol.rest;

import static io.serviceregistry.node.protocol.rest.RestServerFixture.PAYMENTS;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that no write is applied if one of its precondition headers fails. */
class WritePreconditionsTest {
    private static final String I1 = PAYMENTS + "/instances/i-1";
    private static final String REGISTER_I1 = "{\"instance\": {\"key\": {\"instance_id\": \"i-1\"}}}";

    private RestServerFixture rest;

    @BeforeEach
    void open() throws Exception {
        rest = RestServerFixture.open();
        rest.register("i-1");
    }

    @AfterEach
    void close() throws Exception {
        rest.close();
    }

    @Test
    void ifMatchRejectsAStaleEtag() throws Exception {
        String seen = tag();
        rest.ok(send("PATCH", I1, "if-match", seen, "{\"weight\": 7}"));
        JsonNode rejected =
                rest.problem(send("PATCH", I1, "if-match", seen, "{\"weight\": 8}"), 412, "REVISION_MISMATCH");
        assertThat(rejected.at("/particulars/outcome").asText()).isEqualTo("not_applied");
        assertThat(weight()).isEqualTo(7);
        rest.ok(send("PATCH", I1, "if-match", "\"x\", " + tag(), "{\"weight\": 8}"));
        assertThat(weight()).isEqualTo(8);
    }

    /** A client that lost the first response must not get a revision mismatch from its own update. */
    @Test
    void retryGetsTheOutcomeOfTheFirstAttempt() throws Exception {
        String seen = tag();
        String update = """
                {"weight": 7, "request_id": {"client_id": "c", "sequence": 1, "lowest_unanswered": 1, "issued_at_millis": 0}}
                """;
        JsonNode first = rest.ok(send("PATCH", I1, "if-match", seen, update));
        assertThat(rest.ok(send("PATCH", I1, "if-match", seen, update)).get("modified_revision"))
                .isEqualTo(first.get("modified_revision"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"\"nonsense\"", "nonsense", "W/\"ng9Mqvjo8WKSPrGuL_1PSw\"", "W/\"ng9Mqvjo8WKSPrGuL_1PSw.0\"", ""
            })
    void malformedEtagDoesNotMatch(String tag) throws Exception {
        rest.problem(send("PATCH", I1, "if-match", tag, "{\"weight\": 8}"), 412, "REVISION_MISMATCH");
        assertThat(weight()).isEqualTo(100);
    }

    @Test
    void ifNoneMatchRegistersOnlyNewInstances() throws Exception {
        long before = rest.revision();
        rest.problem(send("POST", PAYMENTS + "/instances", "if-none-match", "*", REGISTER_I1), 412, "INSTANCE_EXISTS");
        assertThat(rest.revision()).isEqualTo(before);
        rest.ok(send("POST", PAYMENTS + "/instances", "if-none-match", "*", REGISTER_I1.replace("i-1", "i-2")));
    }

    @Test
    void ifMatchWildcardRequiresAnExistingInstance() throws Exception {
        rest.ok(send("PATCH", I1, "if-match", "*", "{\"weight\": 8}"));
        rest.ok(send("DELETE", I1, "if-match", "*", ""));
        rest.problem(send("PATCH", I1, "if-match", "*", "{\"weight\": 8}"), 404, "INSTANCE_NOT_FOUND");
        rest.problem(send("DELETE", I1, "if-match", "*", ""), 404, "INSTANCE_NOT_FOUND");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "DELETE I1                       | if-match            | \"x\" |                      | none: use lease_id",
                "PATCH I1                        | if-none-match       | *     | {\"weight\": 8}      | none: use expected_revision or lease_id",
                "PATCH I1                        | if-unmodified-since | Sat, 28 Nov 2026 10:49:00 GMT | {\"weight\": 8} | none: use expected_revision",
                "POST PAYMENTS/instances         | if-match            | *     | REGISTER             | none: use if_absent or previous_lease_id",
                "POST PAYMENTS/instances         | if-none-match       | \"x\" | REGISTER             | none: use if_absent or previous_lease_id",
                "PUT I1/override                 | if-none-match       | *     | {\"status\": \"down\"} | none: this call has no conditions",
                "POST /v1/leases:renew           | if-match            | \"x\" | {\"lease_ids\": [1]} | none: this call has no conditions",
            })
    void rejectsUnsupportedPreconditionsWithAHint(String request, String header, String value, String body, String hint)
            throws Exception {
        long before = rest.revision();
        String[] parts = request.replace("I1", I1).replace("PAYMENTS", PAYMENTS).split(" ");
        String sent = body == null ? "" : body.replace("REGISTER", REGISTER_I1);
        JsonNode problem = rest.problem(send(parts[0], parts[1], header, value, sent), 400, "INVALID_FIELD");
        assertThat(problem.at("/particulars/field").asText()).isEqualTo(header);
        assertThat(problem.at("/particulars/rule").asText()).startsWith(hint);
        assertThat(rest.revision()).isEqualTo(before);
    }

    @Test
    void rejectsHeadersThatContradictTheBody() throws Exception {
        rest.problem(
                send("PATCH", I1, "if-match", tag(), "{\"weight\": 8, \"expected_revision\": 7}"),
                400,
                "INVALID_FIELD");
        for (String other : new String[] {"\"if_absent\": false", "\"previous_lease_id\": 1"}) {
            String body = REGISTER_I1.replaceFirst("}$", ", " + other + "}");
            rest.problem(send("POST", PAYMENTS + "/instances", "if-none-match", "*", body), 400, "INVALID_FIELD");
        }
        rest.ok(send("PATCH", I1, "if-match", tag(), "{\"weight\": 8, \"expected_revision\": 1}"));
    }

    private String tag() throws Exception {
        return rest.get(I1).headers().firstValue("etag").orElseThrow();
    }

    private int weight() throws Exception {
        return rest.ok(rest.get(I1)).at("/instance/spec/weight").asInt();
    }

    private HttpResponse<String> send(String method, String path, String header, String value, String body)
            throws Exception {
        return rest.send(rest.request(path).header(header, value).method(method, BodyPublishers.ofString(body)));
    }
}
