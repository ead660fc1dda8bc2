package io.serviceregistry.node.protocol.consul;

import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.serviceregistry.node.replication.NoQuorumException;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Replays the recorded requests of real Consul clients in order. The recorded responses come from a stub server, and were accepted by those
 * clients.
 */
class ConsulRecordedRequestsTest {
    /** Headers that are not replayed, because Java's HTTP client sets them itself, as it does for Spring. */
    private static final Pattern CONNECTION_HEADERS =
            Pattern.compile("(?i)connection|upgrade|http2-settings|content-length|transfer-encoding");

    @Test
    void responsesHaveTheStructureThatTheClientsAccepted() throws Exception {
        try (ConsulApiFixture agent = new ConsulApiFixture();
                Stream<Path> files = Files.list(Path.of("src/test/resources/consul"))) {
            List<Path> recordings = files.sorted().toList();
            assertThat(recordings).hasSize(28);
            for (Path file : recordings) {
                String number = file.getFileName().toString().substring(0, 2);
                prepare(agent, number);
                String[] exchange = Files.readString(file).replace("\r", "").split("\n=> ", 2);
                HttpResponse<String> response = send(agent, exchange[0]);
                // These two recordings contain responses that break their clients, so the registry must return 200
                // instead.
                boolean harmful = number.equals("21") || number.equals("28");
                assertThat(response.statusCode())
                        .as("%s: %s", file, response.body())
                        .hasToString(harmful ? "200" : exchange[1].substring(0, 3));
                if (!harmful) {
                    compare(response, exchange[1]);
                }
            }
        }
    }

    /** Performs the requests that the clients made between the recorded ones. */
    private static void prepare(ConsulApiFixture agent, String number) {
        if (number.equals("08")) {
            agent.register("'Name':'demo-spring-boot3-ttl','ID':'demo-spring-boot3-ttl-18204','Check':{'TTL':'9s'}");
            agent.register("'Name':'demo-python','ID':'demo-python-1','Check':{'TTL':'9s'}");
            List.of("ecwid-18205", "node-18207", "python-18208")
                    .forEach(id -> agent.put("agent/check/pass/service:demo-" + id));
        } else if (number.equals("28")) {
            agent.node.barrier = failedFuture(new NoQuorumException("alone"));
        }
    }

    private static HttpResponse<String> send(ConsulApiFixture agent, String recorded) throws Exception {
        String[] line = recorded.lines().findFirst().orElseThrow().split(" ", 2);
        var body = HttpRequest.BodyPublishers.ofString(body(recorded));
        boolean upgrades = recorded.contains("Upgrade: h2c");
        HttpRequest.Builder request = agent.http
                .request(line[1].replaceFirst("wait=\\d+s", "wait=1ms"))
                .version(upgrades ? HttpClient.Version.HTTP_2 : HttpClient.Version.HTTP_1_1)
                .method(line[0], recorded.contains("chunked") ? HttpRequest.BodyPublishers.fromPublisher(body) : body);
        headers(recorded).forEach(header -> request.header(header[0], header[1].strip()));
        // Use a new connection, so that this request is the one that carries the h2c upgrade.
        return HttpClient.newHttpClient().send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    private static void compare(HttpResponse<String> response, String recorded) throws IOException {
        assertThat(recorded)
                .contains("Content-Type: "
                        + response.headers().firstValue("content-type").orElseThrow() + '\n');
        String body = body(recorded);
        if (body.isEmpty() || response.statusCode() != 200) {
            assertThat(response.body()).isEqualTo(body);
            return;
        }
        JsonNode json = ConsulApiFixture.JSON.readTree(body);
        assertShape("", ConsulApiFixture.JSON.readTree(response.body()), json);
        if (json.isContainerNode()) {
            headers(recorded)
                    .forEach(header ->
                            assertThat(response.headers().firstValue(header[0])).isPresent());
        }
    }

    private static void assertShape(String path, JsonNode actual, JsonNode recorded) {
        assertThat(actual.getNodeType()).as(path).isEqualTo(recorded.getNodeType());
        if (recorded.has(0)) {
            // The stub server left out serfHealth, which Consul lists first.
            boolean serfFirst = actual.path(0).path("CheckID").asText().equals("serfHealth");
            assertShape(path, actual.path(serfFirst ? 1 : 0), recorded.get(0));
        } else if (recorded.isValueNode() && path.matches("/(Service|Checks)/(?!Node|Type|.*Index).*")) {
            assertThat(actual).as(path).isEqualTo(recorded);
        } else if (!path.endsWith("Definition")) { // Consul itself leaves Definition empty
            recorded.properties()
                    .forEach(field ->
                            assertShape(path + '/' + field.getKey(), actual.path(field.getKey()), field.getValue()));
        }
    }

    private static Stream<String[]> headers(String message) {
        return message.lines()
                .skip(1)
                .takeWhile(line -> !line.isEmpty())
                .map(line -> line.split(":", 2))
                .filter(header -> !CONNECTION_HEADERS.matcher(header[0]).matches());
    }

    private static String body(String message) {
        return message.contains("\n\n")
                ? message.substring(message.indexOf("\n\n")).strip()
                : "";
    }
}
