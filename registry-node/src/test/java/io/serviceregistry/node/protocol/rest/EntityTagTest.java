package io.serviceregistry.node.protocol.rest;

import static io.serviceregistry.node.protocol.rest.RestServerFixture.PAYMENTS;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests conditional GET requests with ETags. */
class EntityTagTest {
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

    @ParameterizedTest
    @ValueSource(strings = {PAYMENTS + "/instances", PAYMENTS + "/instances/i-1", "/v1/namespaces/default/services"})
    void returnsNotModifiedUntilTheContentChanges(String path) throws Exception {
        String tag = tag(rest.get(path));
        assertThat(tag).startsWith("W/\"");
        HttpResponse<String> same = conditionalGet(path, tag);
        assertThat(same.statusCode()).isEqualTo(304);
        assertThat(same.body()).isEmpty();
        assertThat(tag(same)).isEqualTo(tag);

        rest.ok(rest.send("POST", "/v1/leases:renew", "{\"lease_ids\": [1]}"));
        assertThat(conditionalGet(path, tag).statusCode()).isEqualTo(304);

        rest.ok(rest.send("PATCH", PAYMENTS + "/instances/i-1", "{\"status\": \"down\"}"));
        HttpResponse<String> changed =
                conditionalGet(path + (path.contains("/i-1") || path.endsWith("services") ? "" : "?filter=all"), tag);
        assertThat(changed.statusCode()).isEqualTo(200);
        assertThat(tag(changed)).isNotEqualTo(tag);
    }

    @Test
    void changesToOtherServicesKeepTheEtag() throws Exception {
        String tag = tag(rest.get(PAYMENTS + "/instances"));
        rest.register("orders", "o-1", "");
        assertThat(conditionalGet(PAYMENTS + "/instances", tag).statusCode()).isEqualTo(304);
        rest.register("i-2");
        assertThat(conditionalGet(PAYMENTS + "/instances", tag).statusCode()).isEqualTo(200);
    }

    @Test
    void matchesListsAndWildcard() throws Exception {
        String tag = tag(rest.get(PAYMENTS + "/instances"));
        assertThat(conditionalGet(PAYMENTS + "/instances", "\"x\", " + tag.substring(2))
                        .statusCode())
                .isEqualTo(304);
        assertThat(conditionalGet(PAYMENTS + "/instances", "*").statusCode()).isEqualTo(304);
        assertThat(conditionalGet(PAYMENTS + "/instances", "\"x\"").statusCode())
                .isEqualTo(200);
    }

    @Test
    void volatileResponsesHaveNoEtag() throws Exception {
        for (String path : new String[] {PAYMENTS + "/instances?with_lease_state=true", "/v1/status", "/v1/members"}) {
            assertThat(rest.get(path).headers().firstValue("etag")).isEmpty();
            assertThat(rest.get(path).headers().firstValue("cache-control")).contains("no-store");
        }
    }

    private HttpResponse<String> conditionalGet(String path, String tag) throws Exception {
        return rest.send(rest.request(path).header("if-none-match", tag));
    }

    private static String tag(HttpResponse<String> response) {
        return response.headers().firstValue("etag").orElse("");
    }
}
