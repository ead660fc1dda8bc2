package io.serviceregistry.node.protocol.consul;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.testkit.Fixtures;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConsulTrafficRuleTest {
    @Test
    void preservedInstancesAreCriticalWhileAnotherIsAlive() throws Exception {
        try (ConsulApiFixture consul = new ConsulApiFixture()) {
            consul.node.log.change(registry -> registry.registerMany("web", 6, 30_000, 30_000));
            consul.advanceAndExpire(Duration.ofSeconds(30));
            assertChecks(consul, 0, 6);
            consul.add(ConsulApiFixture.nonConsulInstance("web", "y"));
            assertChecks(consul, 6, 1);
            consul.node.applyAsOperator(Fixtures.deregister("web/y", 0));
            assertChecks(consul, 0, 6);
        }
    }

    private static void assertChecks(ConsulApiFixture consul, int critical, int passing) throws IOException {
        for (String path : List.of("health/service/web", "health/checks/web", "health/state/any")) {
            assertThat(consul.findValues("Status", path))
                    .as(path)
                    .filteredOn("critical"::equals)
                    .hasSize(critical);
        }
        assertThat(consul.get("health/service/web?passing")).hasSize(passing);
    }
}
