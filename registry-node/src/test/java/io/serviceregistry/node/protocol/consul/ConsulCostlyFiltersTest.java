package io.serviceregistry.node.protocol.consul;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.URLEncoder;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ConsulCostlyFiltersTest {
    private static final String COSTLY = "(a?){200}b";

    @Test
    void aFilterThatMovesToTheCostlyThreadSelectsTheSameInstances() throws Exception {
        try (ConsulApiFixture consul = new ConsulApiFixture()) {
            for (String id : List.of("b", "c")) {
                consul.register("'Name': 'web', 'ID': '%s', 'Meta': {'k': '%s'}".formatted(id, "a".repeat(500) + id));
            }
            String filter = "?filter="
                    + encode("any %s as k, v { v matches \"" + COSTLY + "\" }").replace("%25s", "MAP");

            assertThat(consul.serviceIds("health/service/web" + filter.replace("MAP", "Service.Meta")))
                    .containsExactly("b");
            assertThat(consul.findValues("ID", "agent/services" + filter.replace("MAP", "Meta")))
                    .containsExactly("b");
        }
    }

    @Test
    void costlyEventFiltersSelectTheSameEvents() throws Exception {
        try (ConsulApiFixture consul = new ConsulApiFixture(Optional.empty(), true)) {
            String tags = IntStream.range(0, 10)
                    .mapToObj(i -> "'" + "a".repeat(100) + i + "'")
                    .collect(Collectors.joining(","));
            consul.register("'Name': 'web', 'Tags': [" + tags + ']');
            for (String end : List.of("9", "x")) {
                assertThat(consul.send("PUT event/fire/e" + end + "?service=web&tag=" + encode("(a?){200}" + end)))
                        .startsWith("200");
            }

            assertThat(consul.findValues("Name", "event/list")).containsExactly("e9");
        }
    }

    @Test
    void limitsTheUnicodeClassesOfAFilter() throws Exception {
        try (ConsulApiFixture consul = new ConsulApiFixture()) {
            String path = "GET catalog/nodes?filter=";

            assertThat(consul.send(path + encode("Node matches `[\\pL\\pN]+-\\p{Greek}`")))
                    .startsWith("200");
            assertThat(consul.send(path + encode("Node matches `[" + "\\pL".repeat(80) + "]`")))
                    .startsWith("400");
        }
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, UTF_8);
    }
}
