package io.serviceregistry.node.core.state;

import static io.serviceregistry.node.testkit.Fixtures.deregister;
import static io.serviceregistry.node.testkit.Fixtures.register;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.cluster.AdoptSettings;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.common.ClusterSettings;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.lease.LeaseExpiryCandidate;
import io.serviceregistry.node.testkit.StateMachineDriver;
import org.junit.jupiter.api.Test;

/** Tests that a registration beyond an instance limit is rejected, and that the rejection includes the limit. */
class InstanceLimitsTest {
    private static final ClusterSettings TWO_PER_SERVICE_THREE_IN_ALL =
            new ClusterSettings(5_000, 600_000, 1_000, 2, 3, 50, 5, 600_000);

    private final StateMachineDriver registry =
            StateMachineDriver.startedAt(FeatureLevel.FIRST, TWO_PER_SERVICE_THREE_IN_ALL);

    @Test
    void limitsTheInstancesPerService() {
        LeaseExpiryCandidate first = registry.register("a/1");
        registry.register("a/2");
        assertThat(registry.apply(register("a/3")))
                .isEqualTo(new CommandOutcome.Rejected(RejectionReason.TOO_MANY_INSTANCES, 2));
        registry.apply(deregister("a/1", first.id()));
        assertThat(registry.apply(register("a/3"))).isInstanceOf(CommandOutcome.Registered.class);
    }

    @Test
    void limitsTheTotalNumberOfInstances() {
        registry.register("a/1");
        registry.register("b/1");
        registry.register("c/1");
        assertThat(registry.apply(register("a/2")))
                .isEqualTo(new CommandOutcome.Rejected(RejectionReason.REGISTRY_FULL, 3));
    }

    @Test
    void anExistingInstanceCanAlwaysReregister() {
        registry.register("a/1");
        registry.register("a/2");
        registry.register("b/1");
        assertThat(registry.apply(register("a/1"))).isInstanceOf(CommandOutcome.Registered.class);
        assertThat(registry.apply(register("b/1"))).isInstanceOf(CommandOutcome.Registered.class);
    }

    @Test
    void limitsComeFromTheLogAndSurviveARestart() {
        registry.register("a/1");
        registry.restart();
        registry.apply(new AdoptSettings(new ClusterSettings(5_000, 600_000, 1_000, 1, 3, 50, 5, 600_000)));
        registry.restart();
        assertThat(registry.apply(register("a/2")))
                .isEqualTo(new CommandOutcome.Rejected(RejectionReason.TOO_MANY_INSTANCES, 1));
        assertThat(registry.find("a/1")).isNotNull();
    }
}
