package io.serviceregistry.node.core.state;

import static io.serviceregistry.node.testkit.Fixtures.spec;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.catalog.command.RegisterInstance;
import io.serviceregistry.node.core.catalog.command.RegisterInstance.Condition;
import io.serviceregistry.node.core.cluster.RaiseFeatureLevel;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.CommandResult;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.command.RequestId;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.testkit.StateMachineDriver;
import org.junit.jupiter.api.Test;

/** Tests registration with an expected revision, which the read-modify-write calls of the Consul and Eureka APIs use. */
class ConditionalRegistrationTest {
    private static final String INSTANCE = "payments/i-1";

    private final StateMachineDriver registry = StateMachineDriver.startedAt(FeatureLevel.FIRST);

    @Test
    void onlyTheFirstOfTwoWritersThatReadTheSameRevisionSucceeds() {
        raiseTo(FeatureLevel.CONDITIONAL_REGISTRATION);
        registry.register(INSTANCE);
        long read = registry.revision();

        assertThat(registry.apply(registerAt(read, 7))).isInstanceOf(CommandOutcome.Registered.class);
        assertThat(registry.apply(registerAt(read, 8)))
                .isEqualTo(new CommandOutcome.Rejected(RejectionReason.REVISION_MISMATCH, read + 1));
        assertThat(registry.instance(INSTANCE).instance().spec().weight()).isEqualTo(7);
    }

    @Test
    void doesNotRecreateARemovedInstance() {
        raiseTo(FeatureLevel.CONDITIONAL_REGISTRATION);

        assertThat(registry.apply(registerAt(1, 7)))
                .isEqualTo(CommandOutcome.rejected(RejectionReason.INSTANCE_NOT_FOUND));
    }

    /** Released nodes at level 5 ignored the expected revision, and their logs must replay to the same state. */
    @Test
    void level5IgnoresTheExpectedRevision() {
        raiseTo(FeatureLevel.PROBES);

        assertThat(registry.apply(registerAt(99, 7))).isInstanceOf(CommandOutcome.Registered.class);
        assertThat(registry.apply(registerAt(99, 8))).isInstanceOf(CommandOutcome.Registered.class);
        assertThat(registry.instance(INSTANCE).instance().spec().weight()).isEqualTo(8);
    }

    @Test
    void aRetryAfterTheLevelWasRaisedGetsTheFirstOutcome() {
        raiseTo(FeatureLevel.PROBES);
        RequestId request = new RequestId("client", 1, 1, RequestId.ISSUED_UNKNOWN);
        CommandResult first = registry.request(request, registerAt(99, 7)).result();
        raiseTo(FeatureLevel.CONDITIONAL_REGISTRATION);

        assertThat(first.outcome()).isInstanceOf(CommandOutcome.Registered.class);
        assertThat(registry.request(request, registerAt(99, 7)).result()).isEqualTo(first);
    }

    private void raiseTo(int level) {
        registry.apply(new RaiseFeatureLevel(registry.term(), level));
    }

    private static RegisterInstance registerAt(long revision, int weight) {
        return new RegisterInstance(spec(INSTANCE).withWeight(weight), Condition.NONE, 0, revision);
    }
}
