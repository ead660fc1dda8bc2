package io.serviceregistry.node.protocol.eureka;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.node.protocol.eureka.EurekaTestClient.Response;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Replays requests that real clients sent to a real Eureka server, and compares the responses with the recorded ones in
 * {@code resources/eureka}.
 */
class EurekaRecordedRequestsTest {
    @AutoClose
    private final EurekaApiFixture api = new EurekaApiFixture();

    private final EurekaTestClient client = api.client;

    private record Recording(
            String method, String path, Map<String, String> headers, String body, int status, String response) {
        static Recording of(int number) throws IOException {
            try (Stream<Path> files = Files.list(Path.of("src/test/resources/eureka"))) {
                Path file = files.filter(each -> each.getFileName().toString().startsWith("%02d".formatted(number)))
                        .findAny()
                        .orElseThrow();
                String[] halves = (Files.readString(file).replace("\r", "") + "\n\n").split("=> ", 2);
                String[] request = halves[0].split("\n\n", 2);
                String[] first = request[0].split("\\s", 3);
                Map<String, String> headers = first[2].lines()
                        .map(line -> line.split(": ", 2))
                        .filter(header -> !header[0].equalsIgnoreCase("content-length"))
                        .collect(Collectors.toMap(header -> header[0], header -> header[1]));
                return new Recording(
                        first[0],
                        first[1],
                        headers,
                        request[1].strip(),
                        Integer.parseInt(halves[1].substring(0, 3)),
                        halves[1].split("\n\n", 3)[1].strip());
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"2 5 11 5 12 13 2 5 16", "3 6 14 6 20", "4 7 17", "18"})
    void eachClientRequestGetsTheRecordedStatusAndNoBody(String numbers) throws IOException {
        for (String number : numbers.split(" ", -1)) {
            assertThat(replay(Integer.parseInt(number)).body()).isEmpty();
        }
    }

    @Test
    void springStopsWithARegistrationAHeartbeatAndACancel() throws IOException {
        replay(2);
        ObjectNode instance =
                (ObjectNode) EurekaTestClient.parse(Recording.of(2).body()).path("instance");
        client.register(instance.put("status", "DOWN").put("lastDirtyTimestamp", 1797631244283L));
        replay(15);
        assertThat(client.get("/apps").hash()).isEqualTo("DOWN_1_");
        replay(16);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 8, 9, 19, 22, 23})
    void jsonMatchesTheRealServer(int number) throws IOException {
        registerRecordedInstances(number);
        assertThat(normalize(replay(number).body()))
                .isEqualTo(normalize(Recording.of(number).response()));
    }

    @ParameterizedTest
    @CsvSource({"10, 1", "21, 22"})
    void xmlMatchesTheRealServer(int number, int sameAsJson) throws IOException {
        registerRecordedInstances(sameAsJson);
        Response response = replay(number);
        assertThat(response.headers()).containsEntry("content-type", List.of("application/xml"));
        assertThat(tags(response.body()))
                .containsExactlyInAnyOrderElementsOf(tags(Recording.of(number).response()));
    }

    @Test
    void anXmlRegistrationMatchesItsRecordedJson() throws IOException {
        String xml = Recording.of(21).response().replaceAll("(?s).*(<instance>.*</instance>).*", "$1");
        assertThat(client.send("POST", "/apps/KEYS", xml).status()).isEqualTo(204);
        assertThat(normalize(replay(22).body()))
                .isEqualTo(normalize(Recording.of(22).response()));
    }

    @Test
    void avoidsResponsesThatBrokeClients() throws IOException {
        assertThat(replay(26).body()).contains("\"apps__hashcode\":\"\",\"application\":[]");
        registerRecordedInstances(24);
        client.register("ODD/gone", "");
        client.status("DELETE", "/apps/ODD/gone");
        assertThat(replay(24).body()).contains("CANARY-2").doesNotContain("foo");
        assertThat(replay(25).body()).doesNotContain("null", "ODD");
        assertThat(replay(27).hash()).isEqualTo("UP_1_");
    }

    private Response replay(int number) throws IOException {
        Recording recorded = Recording.of(number);
        Response response = new EurekaTestClient(api.origin(), recorded.headers())
                .send(recorded.method(), recorded.path(), recorded.body());
        assertThat(response.status())
                .as("recording %s: %s", number, response.body())
                .isEqualTo(recorded.status());
        return response;
    }

    private void registerRecordedInstances(int number) throws IOException {
        for (JsonNode instance :
                EurekaTestClient.parse(Recording.of(number).response()).findParents("instanceId")) {
            client.register(instance);
            String path = "/apps/" + instance.path("app").asText() + '/'
                    + instance.path("instanceId").asText();
            String action = instance.path("actionType").asText();
            if (action.equals("DELETED")) {
                client.status("DELETE", path);
            } else if (action.equals("MODIFIED")) {
                client.status("PUT", path + "/status?value=DOWN");
                client.status("DELETE", path + "/status?value=UP");
            }
        }
    }

    /** Parses a response for comparison, ignoring server-assigned timestamps and versions, and the order of applications. */
    private static JsonNode normalize(String text) {
        JsonNode json = EurekaTestClient.parse(text.replace("\"@class\": \"java.util.Collections$EmptyMap\"", "")
                .replaceAll("((?<!Dirty)Timestamp|versions__delta)\": ?(\"?)\\d+", "$1\":$2" + "0"));
        if (json.path("applications") instanceof ObjectNode root) {
            root.remove("application").forEach(app -> root.set(app.path("name").asText(), app));
        }
        return json;
    }

    private static List<String> tags(String xml) {
        return List.of(xml.replace("k:v", "k_.003av") // the real server's spelling breaks namespace-aware parsers
                .replaceAll("(<metadata class=[^>]*)/>", "$1></metadata>")
                .replaceAll("((?<!Dirty)Timestamp|versions__delta)>\\d+", "$1>")
                .split("\\s*<", -1));
    }
}
