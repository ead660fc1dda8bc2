package io.serviceregistry.node.core.state;

import static io.serviceregistry.node.testkit.Fixtures.TTL_MILLIS;
import static io.serviceregistry.node.testkit.Fixtures.deregister;
import static io.serviceregistry.node.testkit.Fixtures.register;
import static io.serviceregistry.node.testkit.Fixtures.renew;
import static io.serviceregistry.node.testkit.Fixtures.service;
import static io.serviceregistry.node.testkit.Fixtures.updateWeight;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.catalog.ChangeReason;
import io.serviceregistry.node.core.catalog.InstanceChange;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.cluster.AdoptSettings;
import io.serviceregistry.node.core.command.Barrier;
import io.serviceregistry.node.core.command.CommandPosition;
import io.serviceregistry.node.core.command.CommandResult;
import io.serviceregistry.node.core.command.EndDue;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.common.ClusterSettings;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.lease.BeginTerm;
import io.serviceregistry.node.core.lease.LeaseExpiryCandidate;
import io.serviceregistry.node.core.state.RegistryState.ApplyResult;
import io.serviceregistry.node.testkit.StateMachineDriver;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Tests the revision counter, and the log position in a command's result. */
class RevisionTest {
    private final StateMachineDriver registry = StateMachineDriver.startedAt(FeatureLevel.FIRST);

    @Test
    void incrementsForEachCommandThatChangesTheCatalog() {
        LeaseExpiryCandidate lease = registry.register("payments/i-1");
        assertThat(registry.revision()).isEqualTo(1);
        registry.apply(updateWeight("payments/i-1", lease.id(), 7));
        assertThat(registry.revision()).isEqualTo(2);
        registry.apply(deregister("payments/i-1", lease.id()));
        assertThat(registry.revision()).isEqualTo(3);
    }

    @Test
    void incrementsOncePerCommandForManyInstances() {
        registry.registerMany("payments", 3, TTL_MILLIS, 0);
        registry.advance(TTL_MILLIS);
        registry.expireAll();
        assertThat(registry.revision()).isEqualTo(4);
        assertThat(registry.lastChanges())
                .extracting(InstanceChange::key)
                .extracting(InstanceKey::instanceId)
                .containsExactly("i-0", "i-1", "i-2");
    }

    @Test
    void isUnchangedByCommandsThatDoNotChangeTheCatalog() {
        LeaseExpiryCandidate lease = registry.register("payments/i-1");
        registry.apply(renew(lease.id()));
        registry.apply(new BeginTerm(registry.term()));
        registry.apply(new AdoptSettings(ClusterSettings.DEFAULT));
        registry.apply(new EndDue(registry.term()));
        registry.apply(new Barrier());
        registry.expireAll();
        registry.apply(deregister("orders/i-1", lease.id()));
        registry.advance(1_000);
        assertThat(registry.revision()).isEqualTo(1);
    }

    @Test
    void aServiceHasTheRevisionOfItsLastChangeOrRemoval() {
        LeaseExpiryCandidate first = registry.register("payments/i-1");
        registry.register("payments/i-2");
        registry.register("orders/i-1");
        registry.apply(deregister("payments/i-1", first.id()));
        assertThat(modifiedRevision("payments")).isEqualTo(4);
        assertThat(modifiedRevision("orders")).isEqualTo(3);
    }

    @Test
    void aResultIncludesTheRevisionAndLogPosition() {
        long index = registry.image().logIndex() + 1;
        List<ApplyResult> applied = registry.apply(
                registry.nextHeader(registry.timeMillis() + 10),
                List.of(
                        LoggedCommand.internal(register("payments/i-1")),
                        LoggedCommand.internal(new Barrier()),
                        LoggedCommand.internal(register("payments/i-2"))));
        long now = registry.timeMillis();
        assertThat(applied)
                .extracting(ApplyResult::result)
                .extracting(CommandResult::position)
                .containsExactly(
                        new CommandPosition(1, index, 0, now),
                        new CommandPosition(1, index, 1, now),
                        new CommandPosition(2, index, 2, now));
    }

    @Test
    void reregistrationUpdatesTheRegisteredRevision() {
        registry.register("payments/i-1");
        registry.register("payments/i-1");
        assertThat(registry.instance("payments/i-1").instance().registeredRevision())
                .isEqualTo(2);
        assertThat(registry.lastChanges()).extracting(InstanceChange::reason).containsExactly(ChangeReason.REPLACED);
    }

    private long modifiedRevision(String name) {
        return Objects.requireNonNull(registry.image().services().get(service(name)))
                .modifiedRevision();
    }
}
