package io.serviceregistry.node.core.state;

import static io.serviceregistry.node.testkit.Fixtures.TTL_MILLIS;
import static io.serviceregistry.node.testkit.Fixtures.deregister;
import static io.serviceregistry.node.testkit.Fixtures.key;
import static io.serviceregistry.node.testkit.Fixtures.override;
import static io.serviceregistry.node.testkit.Fixtures.updateStatus;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.catalog.ChangeReason;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.EffectiveStatus;
import io.serviceregistry.node.core.catalog.InstanceChange;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.command.ClearOverride;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.EndDue;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.common.ClusterSettings;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.lease.LeaseExpiryCandidate;
import io.serviceregistry.node.testkit.StateMachineDriver;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/** Tests status overrides on single instances. */
class InstanceOverrideTest {
    private static final String INSTANCE = "payments/i-3";

    private final StateMachineDriver registry = StateMachineDriver.startedAt(FeatureLevel.FIRST);
    private final LeaseExpiryCandidate lease = registry.register(INSTANCE);

    @Test
    void makesTheStatusWorse() {
        registry.apply(override(INSTANCE, DeclaredInstanceStatus.OUT_OF_SERVICE));
        assertThat(registry.status(INSTANCE)).isEqualTo(EffectiveStatus.OUT_OF_SERVICE);
        assertThat(registry.instance(INSTANCE).instance().reason()).isEqualTo(ChangeReason.OVERRIDDEN);
        assertThat(registry.healthy("payments")).isEmpty();
    }

    @Test
    void neverImprovesTheStatus() {
        registry.apply(updateStatus(INSTANCE, lease.id(), DeclaredInstanceStatus.DOWN));
        registry.apply(override(INSTANCE, DeclaredInstanceStatus.UP));
        assertThat(registry.status(INSTANCE)).isEqualTo(EffectiveStatus.DOWN);
        registry.apply(override(INSTANCE, DeclaredInstanceStatus.DRAINING));
        assertThat(registry.status(INSTANCE)).isEqualTo(EffectiveStatus.DOWN);
    }

    @Test
    void neverHidesLeaseExpiry() {
        registry.apply(override(INSTANCE, DeclaredInstanceStatus.DRAINING));
        registry.advance(TTL_MILLIS);
        registry.expireAll();
        assertThat(registry.status(INSTANCE)).isEqualTo(EffectiveStatus.LAPSED);
    }

    @Test
    void survivesUpdatesExpiryAndReregistration() {
        registry.apply(override(INSTANCE, DeclaredInstanceStatus.OUT_OF_SERVICE));
        registry.apply(updateStatus(INSTANCE, lease.id(), DeclaredInstanceStatus.UP));
        assertThat(registry.status(INSTANCE)).isEqualTo(EffectiveStatus.OUT_OF_SERVICE);
        registry.advance(TTL_MILLIS);
        registry.expireAll();
        registry.renew(lease);
        assertThat(registry.status(INSTANCE)).isEqualTo(EffectiveStatus.OUT_OF_SERVICE);
        registry.register(INSTANCE);
        assertThat(registry.status(INSTANCE)).isEqualTo(EffectiveStatus.OUT_OF_SERVICE);
    }

    @Test
    void survivesDeregistrationAndAppliesToTheNextRegistration() {
        registry.apply(override(INSTANCE, DeclaredInstanceStatus.OUT_OF_SERVICE));
        registry.apply(deregister(INSTANCE, lease.id()));
        registry.restart();
        registry.register(INSTANCE);
        assertThat(registry.status(INSTANCE)).isEqualTo(EffectiveStatus.OUT_OF_SERVICE);
    }

    @Test
    void canBeSetBeforeTheInstanceRegisters() {
        registry.apply(override("orders/i-1", DeclaredInstanceStatus.DOWN));
        assertThat(registry.lastChanges()).isEmpty();
        registry.register("orders/i-1");
        assertThat(registry.status("orders/i-1")).isEqualTo(EffectiveStatus.DOWN);
    }

    @Test
    void isIdempotent() {
        registry.apply(override(INSTANCE, DeclaredInstanceStatus.DOWN));
        long digest = registry.digest();
        assertThat(registry.apply(override(INSTANCE, DeclaredInstanceStatus.DOWN)))
                .isEqualTo(CommandOutcome.DONE);
        assertThat(registry.lastChanges()).isEmpty();
        assertThat(registry.digest()).isEqualTo(digest);
    }

    @Test
    void isReplacedByTheNextOne() {
        registry.apply(override(INSTANCE, DeclaredInstanceStatus.DOWN));
        registry.apply(override(INSTANCE, DeclaredInstanceStatus.DRAINING));
        assertThat(registry.status(INSTANCE)).isEqualTo(EffectiveStatus.DRAINING);
    }

    @Test
    void canBeCleared() {
        registry.apply(override(INSTANCE, DeclaredInstanceStatus.DOWN));
        assertThat(registry.apply(new ClearOverride(OverrideScope.of(key(INSTANCE)))))
                .isEqualTo(CommandOutcome.DONE);
        assertThat(registry.status(INSTANCE)).isEqualTo(EffectiveStatus.UP);
        assertThat(registry.lastChanges()).extracting(InstanceChange::reason).containsExactly(ChangeReason.OVERRIDDEN);
        assertThat(registry.apply(new ClearOverride(OverrideScope.of(key(INSTANCE)))))
                .isEqualTo(CommandOutcome.rejected(RejectionReason.OVERRIDE_NOT_FOUND));
    }

    @Test
    void isRejectedAtTheLimit() {
        StateMachineDriver small = StateMachineDriver.startedAt(
                FeatureLevel.FIRST, new ClusterSettings(0, 600_000, 100, 10, 2, 50, 5, 600_000));
        small.apply(override("a/1", DeclaredInstanceStatus.DOWN));
        small.apply(override("a/2", DeclaredInstanceStatus.DOWN));
        assertThat(small.apply(override("a/3", DeclaredInstanceStatus.DOWN)))
                .isEqualTo(new CommandOutcome.Rejected(RejectionReason.REGISTRY_FULL, 2));
        assertThat(small.apply(override("a/2", DeclaredInstanceStatus.DRAINING)))
                .isEqualTo(CommandOutcome.DONE);
    }

    @Nested
    class ThatExpires {
        @Test
        void isRemovedByTheLeaderWhenItExpires() {
            registry.apply(override(INSTANCE, DeclaredInstanceStatus.DOWN, 3_000));
            registry.advance(2_999);
            registry.endDue();
            assertThat(registry.status(INSTANCE)).isEqualTo(EffectiveStatus.DOWN);
            registry.advance(1);
            assertThat(registry.status(INSTANCE)).isEqualTo(EffectiveStatus.DOWN); // expiry requires a command
            registry.endDue();
            assertThat(registry.status(INSTANCE)).isEqualTo(EffectiveStatus.UP);
            assertThat(registry.lastChanges())
                    .extracting(InstanceChange::reason)
                    .containsExactly(ChangeReason.OVERRIDDEN);
        }

        @Test
        void isNotRemovedByALeaderOfAnotherTerm() {
            registry.apply(override(INSTANCE, DeclaredInstanceStatus.DOWN, 3_000));
            registry.advance(3_000);
            registry.apply(new EndDue(registry.term() - 1));
            assertThat(registry.status(INSTANCE)).isEqualTo(EffectiveStatus.DOWN);
        }

        @Test
        void isExtendedWhenSetAgain() {
            registry.apply(override(INSTANCE, DeclaredInstanceStatus.DOWN, 3_000));
            registry.advance(2_000);
            registry.apply(override(INSTANCE, DeclaredInstanceStatus.DOWN, 3_000));
            registry.advance(2_000);
            registry.endDue();
            assertThat(registry.status(INSTANCE)).isEqualTo(EffectiveStatus.DOWN);
        }

        @Test
        void expiresEvenIfItsInstanceWasRemoved() {
            registry.apply(override(INSTANCE, DeclaredInstanceStatus.DOWN, 3_000));
            registry.apply(deregister(INSTANCE, lease.id()));
            registry.advance(3_000);
            registry.endDue();
            assertThat(registry.image().overrides()).isEmpty();
            assertThat(registry.lastChanges()).isEmpty();
        }

        @Test
        void doesNotAffectOverridesWithoutExpiry() {
            registry.apply(override(INSTANCE, DeclaredInstanceStatus.DOWN));
            registry.advance(700_000);
            registry.endDue();
            assertThat(registry.status(INSTANCE)).isEqualTo(EffectiveStatus.DOWN);
        }
    }
}
