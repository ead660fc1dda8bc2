package io.serviceregistry.cli.agent.docker;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.util.List;
import org.junit.jupiter.api.Test;

class IncarnationsTest {
    private final Incarnations incarnations = new Incarnations();

    @Test
    void growingUptimeIsOneIncarnation() {
        List<String> uptimes = List.of(
                "Less than a second",
                "1 second",
                "59 seconds (health: starting)",
                "About a minute (healthy)",
                "59 minutes",
                "About an hour",
                "47 hours",
                "2 days",
                "13 days",
                "2 weeks",
                "8 weeks",
                "2 months",
                "24 months",
                "2 years");

        assertThat(uptimes.stream().map(this::listedUp).distinct()).hasSize(1);
    }

    @Test
    void shorterUptimeIsARestart() {
        long before = listedUp("2 minutes (unhealthy)");

        assertThat(listedUp("1 second")).isNotEqualTo(before);
    }

    @Test
    void deathOrAbsenceIsARestartWhateverTheUptime() {
        long first = listedUp("1 second");
        incarnations.died("a");
        long second = listedUp("1 second");
        incarnations.update(JsonNodeFactory.instance.arrayNode());

        assertThat(List.of(first, second, listedUp("1 second"))).doesNotHaveDuplicates();
    }

    private long listedUp(String uptime) {
        ArrayNode list = JsonNodeFactory.instance.arrayNode();
        list.addObject().put("Id", "a").put("State", "running").put("Status", "Up " + uptime);
        incarnations.update(list);
        return incarnations.of("a");
    }
}
