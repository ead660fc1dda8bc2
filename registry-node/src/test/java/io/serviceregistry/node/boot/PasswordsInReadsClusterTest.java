package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.serviceregistry.node.testkit.Shared;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that the credentials in an address or a check reach no id, history, error message or read of the check. */
class PasswordsInReadsClusterTest {
    private static final String SECRET = "s3cret";

    private static ClusterHttpClient http;

    @BeforeAll
    static void connect(@Shared SharedCluster cluster) {
        http = new ClusterHttpClient(cluster.nodes());
    }

    @ParameterizedTest
    @CsvSource({
        "secret-user, amqp://app:s3cret@10.0.0.7:5672/a@b, amqp://10.0.0.7:5672/a@b",
        "secret-bare, app:s3cret@10.0.0.7:5672, 10.0.0.7:5672",
        "secret-query, pg://10.0.0.7:5432/db?sslPassword=s3cret&shard=2&token=s3cret, pg://10.0.0.7:5432/db?shard=2",
        "secret-only, pg://10.0.0.7:5432/db?password=s3cret, pg://10.0.0.7:5432/db"
    })
    void theSimpleApiKeepsCredentialsOutOfTheId(String service, String address, String id) throws Exception {
        String body = "{\"service\":\"%s\",\"address\":\"%s\"}".formatted(service, address);
        assertThat(http.ok("POST", "n1", "/register", body).toString()).doesNotContain(SECRET);

        JsonNode listed =
                http.ok("GET", "n1", "/services/" + service + "/instances", "").get(0);
        assertThat(listed.get("id").asText()).isEqualTo(service + ':' + id);
        assertThat(listed.get("address").asText()).isEqualTo(address);

        assertThat(http.ok("POST", "n1", "/heartbeat", body).toString()).doesNotContain(SECRET);
        assertThat(http.ok("POST", "n1", "/deregister", body).toString()).doesNotContain(SECRET);
        assertThat(http.ok("GET", "n1", "/v1/namespaces/default/services/" + service + "/history", "")
                        .toString())
                .contains(id)
                .doesNotContain(SECRET);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "/register | {'service':'a','address':'amqp://app:s3cret@mq'}",
                "/v1/namespaces/default/services/a/instances"
                        + " | {'instance':{'key':{'instance_id':'a'},'endpoints':[{'uri':'amqp://app:s3cret@mq'}]}}"
            })
    void theErrorForAnInvalidAddressOmitsItsPassword(String path, String body) throws Exception {
        var response = http.send("POST", "n1", path, body.replace('\'', '"'));

        assertThat(response.statusCode()).isEqualTo(400);
        assertThat(response.body()).contains("amqp://***@mq").doesNotContain(SECRET);
    }

    @Test
    void theDefinitionOfACatalogCheckHasNoSecrets() throws Exception {
        http.ok("PUT", "n1", "/v1/catalog/register", """
                {"Node": "secret-host", "Address": "10.0.0.7", "Service": {"Service": "secret-check", "Port": 80},
                 "Checks": [
                  {"CheckID": "own", "ServiceID": "secret-check", "Definition":
                    {"HTTP": "https://app:s3cret@10.0.0.7/@me", "Header": {"X-Key": ["s3cret"]}, "Interval": "5s"}},
                  {"CheckID": "node", "Definition":
                    {"http": "http://10.0.0.7/?token=s3cret", "header": {"X-Key": "s3cret"}, "body": "s3cret"}}]}""");

        for (String path : List.of("service/secret-check", "checks/secret-check", "node/secret-host", "state/any")) {
            assertThat(http.ok("GET", "n1", "/v1/health/" + path, "").toString())
                    .contains(
                            "{\"HTTP\":\"https://10.0.0.7/@me\",\"Header\":{\"X-Key\":[\"(hidden)\"]},\"Interval\":\"5s\"}")
                    .doesNotContain(SECRET);
        }
        http.ok("PUT", "n1", "/v1/catalog/deregister", "{\"Node\":\"secret-host\"}");
    }
}
