package io.serviceregistry.node.core.catalog.state;

import static io.serviceregistry.node.testkit.Fixtures.TTL_MILLIS;
import static io.serviceregistry.node.testkit.Fixtures.deregister;
import static io.serviceregistry.node.testkit.Fixtures.key;
import static io.serviceregistry.node.testkit.Fixtures.override;
import static io.serviceregistry.node.testkit.Fixtures.register;
import static io.serviceregistry.node.testkit.Fixtures.service;
import static io.serviceregistry.node.testkit.Fixtures.spec;
import static io.serviceregistry.node.testkit.Fixtures.updateStatus;
import static io.serviceregistry.node.testkit.Fixtures.zone;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.serviceregistry.node.core.catalog.ChangeReason;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.EffectiveStatus;
import io.serviceregistry.node.core.catalog.InstanceChange;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.StatusOverride;
import io.serviceregistry.node.core.catalog.command.ClearOverride;
import io.serviceregistry.node.core.catalog.command.RegisterInstance;
import io.serviceregistry.node.core.catalog.command.SetOverride;
import io.serviceregistry.node.core.cluster.RaiseFeatureLevel;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.lease.LeaseExpiryCandidate;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.testkit.StateMachineDriver;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/** Tests status overrides on a whole service or zone. */
class ServiceAndZoneOverrideTest {
    private static final OverrideScope PAYMENTS = OverrideScope.of(service("payments"));
    private static final OverrideScope ZONE_A = zone("zone-a");

    private final StateMachineDriver registry = StateMachineDriver.startedAt(FeatureLevel.FIRST);
    private final LeaseExpiryCandidate first = registry.register(registration("payments/i-1", "zone-a"));

    ServiceAndZoneOverrideTest() {
        registry.register(registration("payments/i-2", "zone-b"));
        registry.register(registration("orders/i-1", "zone-a"));
        registry.register(registration("orders/i-2", ""));
    }

    @Nested
    class BelowItsFeatureLevel {
        @Test
        void isRejectedForAnyScopeAndChangesNothing() {
            long digest = registry.digest();
            for (OverrideScope scope : new OverrideScope[] {PAYMENTS, ZONE_A}) {
                assertThat(registry.apply(override(scope, DeclaredInstanceStatus.DOWN)))
                        .isEqualTo(new CommandOutcome.Rejected(RejectionReason.FEATURE_LEVEL_TOO_LOW, 2));
                assertThat(registry.apply(new ClearOverride(scope)))
                        .isEqualTo(new CommandOutcome.Rejected(RejectionReason.FEATURE_LEVEL_TOO_LOW, 2));
            }
            assertThat(registry.digest()).isEqualTo(digest);
        }

        @Test
        void isAppliedDirectlyAfterTheLevelRose() {
            assertThat(registry.applyTogether(
                            new RaiseFeatureLevel(registry.term(), FeatureLevel.WIDE_OVERRIDES),
                            override(PAYMENTS, DeclaredInstanceStatus.DOWN)))
                    .containsExactly(CommandOutcome.DONE, CommandOutcome.DONE);
            assertThat(registry.status("payments/i-1")).isEqualTo(EffectiveStatus.DOWN);
        }
    }

    @Nested
    class AtItsFeatureLevel {
        @BeforeEach
        void raise() {
            registry.apply(new RaiseFeatureLevel(registry.term(), FeatureLevel.WIDE_OVERRIDES));
        }

        @Test
        void appliesToAllInstancesOfTheServiceInOneRevision() {
            long before = registry.revision();
            registry.apply(override(PAYMENTS, DeclaredInstanceStatus.DRAINING));
            assertThat(registry.revision()).isEqualTo(before + 1);
            assertThat(registry.lastChanges())
                    .extracting(InstanceChange::key, InstanceChange::reason)
                    .containsExactly(
                            tuple(key("payments/i-1"), ChangeReason.OVERRIDDEN),
                            tuple(key("payments/i-2"), ChangeReason.OVERRIDDEN));
            assertThat(registry.healthy("payments")).isEmpty();
            assertThat(registry.healthy("orders")).containsExactly("i-1", "i-2");
        }

        @Test
        void appliesToAllServicesInTheZone() {
            registry.apply(override(ZONE_A, DeclaredInstanceStatus.DRAINING));
            assertThat(registry.healthy("payments")).containsExactly("i-2");
            assertThat(registry.healthy("orders")).containsExactly("i-2");
            assertThat(registry.lastChanges())
                    .extracting(InstanceChange::key)
                    .containsExactly(key("orders/i-1"), key("payments/i-1"));
        }

        @Test
        void appliesOnlyToItsNamespace() {
            InstanceSpec elsewhere = spec("payments/i-1").toBuilder()
                    .key(InstanceKey.of("other", "payments", "i-1"))
                    .removeAfterMillis(0)
                    .build();
            registry.register(register(elsewhere));
            registry.apply(override(PAYMENTS, DeclaredInstanceStatus.DOWN));
            registry.apply(override(ZONE_A, DeclaredInstanceStatus.DOWN));
            assertThat(new CatalogView(registry.image()).find(elsewhere.key()))
                    .hasValueSatisfying(
                            view -> assertThat(view.instance().reason()).isEqualTo(ChangeReason.REGISTERED));
        }

        @Test
        void appliesToInstancesThatRegisterLater() {
            registry.apply(override(PAYMENTS, DeclaredInstanceStatus.DRAINING));
            registry.apply(override(ZONE_A, DeclaredInstanceStatus.DOWN));
            registry.register(registration("payments/i-9", "zone-b"));
            registry.register(registration("carts/i-1", "zone-a"));
            assertThat(registry.status("payments/i-9")).isEqualTo(EffectiveStatus.DRAINING);
            assertThat(registry.status("carts/i-1")).isEqualTo(EffectiveStatus.DOWN);
        }

        @Test
        void theWorstStatusWinsThenTheNarrowestScope() {
            registry.apply(override(ZONE_A, DeclaredInstanceStatus.DRAINING));
            assertThat(effectiveScope("payments/i-1")).isEqualTo(ZONE_A);
            registry.apply(override(PAYMENTS, DeclaredInstanceStatus.DRAINING));
            assertThat(effectiveScope("payments/i-1")).isEqualTo(PAYMENTS);
            registry.apply(override("payments/i-1", DeclaredInstanceStatus.DRAINING));
            assertThat(effectiveScope("payments/i-1")).isEqualTo(OverrideScope.of(key("payments/i-1")));
            registry.apply(override(ZONE_A, DeclaredInstanceStatus.OUT_OF_SERVICE));
            assertThat(effectiveScope("payments/i-1")).isEqualTo(ZONE_A);
            registry.apply(override(PAYMENTS, DeclaredInstanceStatus.DOWN));
            assertThat(effectiveScope("payments/i-1")).isEqualTo(PAYMENTS);
            assertThat(registry.status("payments/i-1")).isEqualTo(EffectiveStatus.DOWN);
        }

        @Test
        void doesNotChangeInstancesWithAWorseOverride() {
            registry.apply(override("payments/i-1", DeclaredInstanceStatus.DOWN));
            registry.apply(override(PAYMENTS, DeclaredInstanceStatus.DRAINING));
            assertThat(registry.lastChanges()).extracting(InstanceChange::key).containsExactly(key("payments/i-2"));
            long revision = registry.revision();
            registry.apply(override(
                    ZONE_A, DeclaredInstanceStatus.UP)); // takes effect only for orders, which has no other override
            registry.apply(new ClearOverride(OverrideScope.of(key("payments/i-1"))));
            assertThat(effectiveScope("payments/i-1")).isEqualTo(PAYMENTS);
            assertThat(registry.revision()).isEqualTo(revision + 2);
        }

        @Test
        void clearingItActivatesTheNextOverride() {
            registry.apply(override(PAYMENTS, DeclaredInstanceStatus.DOWN));
            registry.apply(override(ZONE_A, DeclaredInstanceStatus.DRAINING));
            assertThat(registry.apply(new ClearOverride(PAYMENTS))).isEqualTo(CommandOutcome.DONE);
            assertThat(registry.status("payments/i-1")).isEqualTo(EffectiveStatus.DRAINING);
            assertThat(registry.status("payments/i-2")).isEqualTo(EffectiveStatus.UP);
            registry.apply(new ClearOverride(ZONE_A));
            assertThat(registry.status("payments/i-1")).isEqualTo(EffectiveStatus.UP);
            assertThat(registry.apply(new ClearOverride(ZONE_A)))
                    .isEqualTo(CommandOutcome.rejected(RejectionReason.OVERRIDE_NOT_FOUND));
        }

        @Test
        void neverImprovesTheStatusOrHidesLeaseExpiry() {
            registry.apply(updateStatus("payments/i-1", first.id(), DeclaredInstanceStatus.DOWN));
            registry.apply(override(PAYMENTS, DeclaredInstanceStatus.DRAINING));
            assertThat(registry.status("payments/i-1")).isEqualTo(EffectiveStatus.DOWN);
            registry.advance(TTL_MILLIS);
            registry.expireAll();
            assertThat(registry.status("payments/i-1")).isEqualTo(EffectiveStatus.LAPSED);
            assertThat(registry.status("payments/i-2")).isEqualTo(EffectiveStatus.LAPSED);
            registry.renew(first);
            registry.apply(updateStatus("payments/i-1", first.id(), DeclaredInstanceStatus.UP));
            assertThat(registry.status("payments/i-1")).isEqualTo(EffectiveStatus.DRAINING);
        }

        @Test
        void survivesDeregistrationAndARestart() {
            registry.apply(override(PAYMENTS, DeclaredInstanceStatus.OUT_OF_SERVICE));
            registry.apply(deregister("payments/i-1", first.id()));
            registry.restart();
            registry.register("payments/i-1");
            assertThat(registry.status("payments/i-1")).isEqualTo(EffectiveStatus.OUT_OF_SERVICE);
        }

        @Test
        void followsAnInstanceThatRegistersInAnotherZone() {
            registry.apply(override(ZONE_A, DeclaredInstanceStatus.DOWN));
            registry.register(registration("payments/i-1", "zone-b"));
            assertThat(registry.status("payments/i-1")).isEqualTo(EffectiveStatus.UP);
            registry.register(registration("payments/i-2", "zone-a"));
            assertThat(registry.status("payments/i-2")).isEqualTo(EffectiveStatus.DOWN);
            registry.register(registration("carts/i-1", "zone-b"));
            registry.register(registration("carts/i-1", "zone-a"));
            registry.apply(new ClearOverride(ZONE_A));
            assertThat(registry.lastChanges())
                    .extracting(InstanceChange::key)
                    .containsExactly(key("carts/i-1"), key("orders/i-1"), key("payments/i-2"));
            registry.restart();
            registry.apply(override(ZONE_A, DeclaredInstanceStatus.DOWN));
            assertThat(registry.lastChanges())
                    .extracting(InstanceChange::key)
                    .containsExactly(key("carts/i-1"), key("orders/i-1"), key("payments/i-2"));
        }

        @Test
        void expiresForAllInstancesAtOnce() {
            registry.apply(new SetOverride(ZONE_A, DeclaredInstanceStatus.DOWN, "power", "ana", 3_000));
            registry.advance(2_999);
            registry.endDue();
            assertThat(registry.status("orders/i-1")).isEqualTo(EffectiveStatus.DOWN);
            registry.advance(1);
            registry.endDue();
            assertThat(registry.status("orders/i-1")).isEqualTo(EffectiveStatus.UP);
            assertThat(registry.status("payments/i-1")).isEqualTo(EffectiveStatus.UP);
            assertThat(registry.lastChanges())
                    .hasSize(2)
                    .extracting(InstanceChange::reason)
                    .containsOnly(ChangeReason.OVERRIDDEN);
            assertThat(registry.image().overrides()).isEmpty();
        }

        @Test
        void isRejectedAtTheLimitButCanBeReplaced() {
            for (int i = 0; i < OverrideTable.MAX_WIDE; i++) {
                OverrideScope scope = i % 2 == 0 ? OverrideScope.of(service("s-" + i)) : zone("z-" + i);
                assertThat(registry.apply(override(scope, DeclaredInstanceStatus.DOWN)))
                        .isEqualTo(CommandOutcome.DONE);
            }
            assertThat(registry.apply(override(PAYMENTS, DeclaredInstanceStatus.DOWN)))
                    .isEqualTo(new CommandOutcome.Rejected(RejectionReason.TOO_MANY_OVERRIDES, OverrideTable.MAX_WIDE));
            registry.restart();
            assertThat(registry.apply(override(ZONE_A, DeclaredInstanceStatus.DOWN)))
                    .isEqualTo(new CommandOutcome.Rejected(RejectionReason.TOO_MANY_OVERRIDES, OverrideTable.MAX_WIDE));
            assertThat(registry.apply(override(zone("z-1"), DeclaredInstanceStatus.DRAINING)))
                    .isEqualTo(CommandOutcome.DONE);
            assertThat(registry.apply(override("payments/i-1", DeclaredInstanceStatus.DOWN)))
                    .isEqualTo(CommandOutcome.DONE);
            registry.apply(new ClearOverride(zone("z-1")));
            assertThat(registry.apply(override(PAYMENTS, DeclaredInstanceStatus.DOWN)))
                    .isEqualTo(CommandOutcome.DONE);
        }
    }

    private OverrideScope effectiveScope(String path) {
        StatusOverride override = registry.instance(path).override();
        return Objects.requireNonNull(override).scope();
    }

    private static RegisterInstance registration(String path, String zone) {
        InstanceSpec spec = spec(path);
        return register(spec.toBuilder().zone(zone).build());
    }
}
