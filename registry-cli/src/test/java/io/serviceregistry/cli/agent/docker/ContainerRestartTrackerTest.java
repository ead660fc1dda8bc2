package io.serviceregistry.cli.agent.docker;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.util.List;
import org.junit.jupiter.api.Test;

class ContainerRestartTrackerTest {
    private final ContainerRestartTracker incarnations = new ContainerRestartTracker();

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

        assertThat(uptimes.stream().map(this::incarnationAtUptime).distinct()).hasSize(1);
    }

    @Test
    void shorterUptimeIsARestart() {
        long before = incarnationAtUptime("2 minutes (unhealthy)");

        assertThat(incarnationAtUptime("1 second")).isNotEqualTo(before);
    }

    @Test
    void dieEventOrAbsenceIsARestartRegardlessOfUptime() {
        long first = incarnationAtUptime("1 second");
        incarnations.onDeath("a");
        long second = incarnationAtUptime("1 second");
        incarnations.update(JsonNodeFactory.instance.arrayNode());

        assertThat(List.of(first, second, incarnationAtUptime("1 second"))).doesNotHaveDuplicates();
    }

    private long incarnationAtUptime(String uptime) {
        ArrayNode list = JsonNodeFactory.instance.arrayNode();
        list.addObject().put("Id", "a").put("State", "running").put("Status", "Up " + uptime);
        incarnations.update(list);
        return incarnations.incarnationOf("a");
    }
}
