package io.serviceregistry.node.core.state;

import static io.serviceregistry.node.testkit.Fixtures.check;
import static io.serviceregistry.node.testkit.Fixtures.key;
import static io.serviceregistry.node.testkit.Fixtures.metadata;
import static io.serviceregistry.node.testkit.Fixtures.spec;
import static io.serviceregistry.node.testkit.Fixtures.updateStatus;
import static io.serviceregistry.node.testkit.Fixtures.updateWeight;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.catalog.ChangeReason;
import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.EffectiveStatus;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.command.UpdateInstance;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.lease.LeaseExpiryCandidate;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.StateMachineDriver;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Tests updates of a registered instance, including compare-and-set on its revision. */
class UpdateInstanceTest {
    private static final String INSTANCE = "payments/i-3";

    private final StateMachineDriver registry = StateMachineDriver.startedAt(FeatureLevel.FIRST);
    private final LeaseExpiryCandidate lease = registry.register(INSTANCE);
    private final long registered = registry.revision();

    @Test
    void changesOnlyTheGivenFields() {
        registry.apply(updateStatus(INSTANCE, lease.id(), DeclaredInstanceStatus.DRAINING));
        assertThat(registeredSpec()).isEqualTo(spec(INSTANCE).withStatus(DeclaredInstanceStatus.DRAINING));
        registry.apply(updateWeight(INSTANCE, lease.id(), 7));
        assertThat(registeredSpec())
                .isEqualTo(spec(INSTANCE)
                        .withStatus(DeclaredInstanceStatus.DRAINING)
                        .withWeight(7));
        assertThat(registry.instance(INSTANCE).instance().reason()).isEqualTo(ChangeReason.UPDATED);
    }

    @Test
    void replacesMetadataAndChecksAsAWhole() {
        registry.apply(new UpdateInstance(
                key(INSTANCE),
                lease.id(),
                UpdateInstance.ANY,
                null,
                metadata("region", "north"),
                List.of(check("disk", CheckStatus.CRITICAL)),
                UpdateInstance.KEEP_WEIGHT));
        assertThat(registeredSpec())
                .isEqualTo(spec(INSTANCE)
                        .withMetadata(metadata("region", "north"))
                        .withChecks(List.of(check("disk", CheckStatus.CRITICAL))));
        assertThat(registry.status(INSTANCE)).isEqualTo(EffectiveStatus.DOWN);
        registry.apply(
                new UpdateInstance(key(INSTANCE), lease.id(), UpdateInstance.ANY, null, new TreeMap<>(), List.of(), 0));
        assertThat(registeredSpec().metadata()).isEmpty();
        assertThat(registry.status(INSTANCE)).isEqualTo(EffectiveStatus.UP);
    }

    @Test
    void advancesTheRevision() {
        assertThat(registry.apply(updateWeight(INSTANCE, lease.id(), 7)))
                .isEqualTo(new CommandOutcome.Updated(registered + 1));
        assertThat(registry.instance(INSTANCE).instance().modifiedRevision()).isEqualTo(registered + 1);
        assertThat(registry.instance(INSTANCE).instance().registeredRevision()).isEqualTo(registered);
    }

    @Test
    void aNoOpUpdateKeepsTheRevision() {
        registry.register("orders/i-1");
        assertThat(registry.apply(updateStatus(INSTANCE, lease.id(), DeclaredInstanceStatus.UP)))
                .isEqualTo(new CommandOutcome.Updated(registered));
        assertThat(registry.lastChanges()).isEmpty();
        assertThat(registry.revision()).isEqualTo(registered + 1);
    }

    @Test
    void comparesAndSets() {
        assertThat(registry.apply(updateAt(registered, 7))).isEqualTo(new CommandOutcome.Updated(registered + 1));
        assertThat(registry.apply(updateAt(registered, 8)))
                .isEqualTo(new CommandOutcome.Rejected(RejectionReason.REVISION_MISMATCH, registered + 1));
        assertThat(registry.apply(updateAt(registered + 2, 8)))
                .isEqualTo(new CommandOutcome.Rejected(RejectionReason.REVISION_MISMATCH, registered + 1));
        assertThat(registeredSpec().weight()).isEqualTo(7);
    }

    @Test
    void comparesWithTheInstancesOwnRevision() {
        registry.register("orders/i-1"); // advances the registry's revision, not the instance's
        assertThat(registry.apply(updateAt(registered, 7))).isEqualTo(new CommandOutcome.Updated(registered + 2));
    }

    @Test
    void comparesAlsoWhenItWouldChangeNothing() {
        registry.apply(updateAt(registered, 7));
        assertThat(registry.apply(updateAt(registered, 7)))
                .isEqualTo(new CommandOutcome.Rejected(RejectionReason.REVISION_MISMATCH, registered + 1));
    }

    @Test
    void aRenewalDoesNotInvalidateTheExpectedRevision() {
        registry.renew(lease);
        assertThat(registry.apply(updateAt(registered, 7))).isInstanceOf(CommandOutcome.Updated.class);
    }

    @Test
    void checksTheLeaseBeforeTheRevision() {
        LeaseExpiryCandidate newer = registry.register(INSTANCE);
        assertThat(registry.apply(updateAt(registered, 7)))
                .isEqualTo(new CommandOutcome.Rejected(RejectionReason.LEASE_REPLACED, newer.id()));
    }

    @Test
    void doesNotReviveAnExpiredInstance() {
        registry.advance(Fixtures.TTL_MILLIS);
        registry.expireAll();
        registry.apply(updateWeight(INSTANCE, lease.id(), 7));
        assertThat(registry.status(INSTANCE)).isEqualTo(EffectiveStatus.LAPSED);
        assertThat(registeredSpec().weight()).isEqualTo(7);
    }

    private UpdateInstance updateAt(long revision, int weight) {
        return new UpdateInstance(key(INSTANCE), lease.id(), revision, null, null, null, weight);
    }

    private InstanceSpec registeredSpec() {
        return registry.instance(INSTANCE).instance().spec();
    }
}
