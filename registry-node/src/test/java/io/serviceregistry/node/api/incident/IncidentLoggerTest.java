package io.serviceregistry.node.api.incident;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.catalog.command.ExtendHold;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.StateMachineDriver;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class IncidentLoggerTest {
    private final OutageFixture outage = new OutageFixture();
    private final StateMachineDriver registry = outage.registry;
    private final List<String> lines = new ArrayList<>();
    private IncidentLogger logger = new IncidentLogger(lines::add);

    @BeforeEach
    void loseAZone() {
        logger.tick(outage::view, 0);
        for (int i = 0; i < 5; i++) {
            outage.register("pay/p" + i, "c", 1_000, 0);
        }
        outage.runSeconds(1);
        tick(1);
    }

    @Test
    void logsAMassExpiryOnceAndNotAgainAfterARestart() {
        tick(2 * IncidentLogger.MAX_PENDING_TICKS);
        logger = new IncidentLogger(lines::add);
        tick(2 * IncidentLogger.MAX_PENDING_TICKS);

        assertThat(lines).hasSize(3);
        assertThat(lines.get(1)).startsWith("Mass expiry: 5 leases expired in c for default/pay, from 1970-");
        assertThat(lines.get(2)).startsWith("Self-preservation continues for default/pay");
    }

    @Test
    void logsTheStartAnExtensionAndTheEndAtTheExtendedLimit() {
        registry.apply(new ExtendHold(Fixtures.service("pay"), 610_000));
        registry.apply(new ExtendHold(Fixtures.service("pay"), 1_000));
        registry.restart();
        registry.advance(609_000);
        registry.endDue();
        tick(1);
        registry.advance(1_000);
        registry.endDue();
        tick(1);

        assertThat(lines)
                .containsExactly(
                        "Self-preservation started for default/pay: 5 retained in the zones [c], 0 live, at most 600 s left",
                        "Self-preservation extended for default/pay: 5 retained in the zones [c], 0 live, at most 1 s left",
                        "Self-preservation ended for default/pay: its time limit has passed");
    }

    @Test
    void logsARecoveryDespiteAnExtension() {
        registry.apply(new ExtendHold(Fixtures.service("pay"), 3_600_000));
        List.of("pay/p0", "pay/p1", "pay/p2").forEach(path -> outage.registerLive(path, "c"));
        tick(1);

        assertThat(lines).endsWith("Self-preservation ended for default/pay: 3 of its instances are live");
    }

    private void tick(int times) {
        for (int i = 0; i < times; i++) {
            logger.tick(outage::view, 5);
        }
    }
}
