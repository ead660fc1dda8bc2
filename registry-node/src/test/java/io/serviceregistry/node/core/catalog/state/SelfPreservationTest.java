package io.serviceregistry.node.core.catalog.state;

import static io.serviceregistry.node.testkit.Fixtures.REMOVE_AFTER_MILLIS;
import static io.serviceregistry.node.testkit.Fixtures.TTL_MILLIS;
import static io.serviceregistry.node.testkit.Fixtures.check;
import static io.serviceregistry.node.testkit.Fixtures.deregister;
import static io.serviceregistry.node.testkit.Fixtures.override;
import static io.serviceregistry.node.testkit.Fixtures.service;
import static io.serviceregistry.node.testkit.Fixtures.updateChecks;
import static io.serviceregistry.node.testkit.Fixtures.updateStatus;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.serviceregistry.node.core.catalog.ChangeReason;
import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.EffectiveStatus;
import io.serviceregistry.node.core.catalog.InstanceChange;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.command.ReleaseHold;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.EndDue;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.common.ClusterSettings;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.lease.LeaseExpiryCandidate;
import io.serviceregistry.node.testkit.StateMachineDriver;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/** Tests per-service self-preservation, which retains expired instances if too many leases expire at once. */
class SelfPreservationTest {
    private static final long MAX_PRESERVATION = ClusterSettings.DEFAULT.maxPreservationMillis();

    private final StateMachineDriver registry = StateMachineDriver.startedAt(FeatureLevel.FIRST);

    @Nested
    class AMassExpiry {
        @Test
        void isMoreThanHalfOfAServiceAndAtLeastFive() {
            expireFirst(instances(9), 5);
            assertThat(registry.holds("payments")).isTrue();
        }

        @Test
        void isNotExactlyHalf() {
            expireFirst(instances(10), 5);
            assertThat(registry.holds("payments")).isFalse();
            assertThat(registry.healthy("payments")).hasSize(5);
        }

        @Test
        void isNotFourOfFive() {
            expireFirst(instances(5), 4);
            assertThat(registry.holds("payments")).isFalse();
        }

        @Test
        void isCountedForEachServiceAlone() {
            expireFirst(instances(6), 4);
            expireFirst(registry.registerMany("orders", 6, TTL_MILLIS, REMOVE_AFTER_MILLIS), 4);
            assertThat(registry.image().preserved()).isEmpty();
        }

        @Test
        void countsExpiriesOfSeveralCommandsWithinOneTtl() {
            List<LeaseExpiryCandidate> leases = instances(9);
            expireFirst(leases.subList(0, 3), 3);
            registry.advance(TTL_MILLIS - 1);
            registry.restart();
            registry.expire(leases.subList(3, 5));
            assertThat(registry.holds("payments")).isTrue();
        }

        @Test
        void doesNotCountExpiriesOlderThanOneTtl() {
            List<LeaseExpiryCandidate> leases = instances(9);
            expireFirst(leases.subList(0, 3), 3);
            registry.advance(TTL_MILLIS);
            registry.expire(leases.subList(3, 5));
            assertThat(registry.holds("payments")).isFalse();
        }

        @Test
        void doesNotCountRenewedDeregisteredOrReplacedLeases() {
            List<LeaseExpiryCandidate> leases = instances(9);
            expireFirst(leases.subList(0, 4), 4);
            registry.renew(leases.get(0));
            registry.apply(deregister("payments/i-1", leases.get(1).id()));
            registry.register("payments/i-2");
            registry.expire(leases.subList(4, 7));
            assertThat(registry.holds("payments")).as("four of eight").isFalse();
            registry.expire(leases.subList(7, 8));
            assertThat(registry.holds("payments")).isTrue();
            // all remaining instances, including the two that recovered
            assertThat(registry.healthy("payments")).hasSize(8);
        }

        @Test
        void countsInstancesThatWereRemovedImmediately() {
            List<LeaseExpiryCandidate> leases = registry.registerMany("payments", 9, TTL_MILLIS, 0);
            expireFirst(leases.subList(0, 4), 4);
            assertThat(registry.image().instances()).isEqualTo(5);
            registry.restart();
            registry.expire(leases.subList(4, 5));
            assertThat(registry.holds("payments")).isTrue();
            assertThat(registry.image().instances()).as("the fifth stays").isEqualTo(5);
            assertThat(registry.healthy("payments")).hasSize(5);
        }

        @Test
        void includesRemovedInstancesInTheServiceSize() {
            List<LeaseExpiryCandidate> leases = registry.registerMany("payments", 10, TTL_MILLIS, 0);
            expireFirst(leases.subList(0, 4), 4);
            registry.expire(leases.subList(4, 5)); // five of originally ten instances
            assertThat(registry.holds("payments")).isFalse();
            assertThat(registry.image().instances()).isEqualTo(5);
        }

        @Test
        void retainsInstancesWithAZeroRemovalDelay() {
            expireFirst(registry.registerMany("payments", 6, TTL_MILLIS, 0), 6);
            assertThat(registry.image().instances()).isEqualTo(6);
            assertThat(registry.healthy("payments")).hasSize(6);
        }

        @Test
        void canBeTurnedOff() {
            StateMachineDriver disabled = StateMachineDriver.startedAt(
                    FeatureLevel.FIRST,
                    new ClusterSettings(5_000, 600_000, 1_000, 100, 1_000, 100, 1, MAX_PRESERVATION));
            disabled.registerMany("payments", 9, TTL_MILLIS, 0);
            disabled.advance(TTL_MILLIS);
            disabled.expireAll();
            assertThat(disabled.image().services()).isEmpty();
        }
    }

    @Nested
    class APreservedService {
        private final List<LeaseExpiryCandidate> leases = instances(9);

        APreservedService() {
            expireFirst(leases, 5);
        }

        @Test
        void stillReturnsItsExpiredInstancesMarkedAsPreserved() {
            assertThat(registry.healthy("payments")).hasSize(9);
            assertThat(registry.instance("payments/i-0").preserved()).isTrue();
            assertThat(registry.status("payments/i-0")).isEqualTo(EffectiveStatus.LAPSED);
            assertThat(registry.instance("payments/i-8").preserved()).isFalse();
        }

        @Test
        void marksTheExpiryEventsAsPreserved() {
            assertThat(registry.lastChanges())
                    .hasSize(5)
                    .extracting(
                            InstanceChange::reason,
                            change -> Objects.requireNonNull(change.after()).preserved())
                    .containsOnly(tuple(ChangeReason.LAPSED, true));
        }

        @Test
        void doesNotReturnPreviouslyUnhealthyInstancesAsHealthy() {
            List<LeaseExpiryCandidate> orders = registry.registerMany("orders", 6, TTL_MILLIS, REMOVE_AFTER_MILLIS);
            registry.apply(override("orders/i-0", DeclaredInstanceStatus.OUT_OF_SERVICE));
            registry.apply(updateStatus("orders/i-1", orders.get(1).id(), DeclaredInstanceStatus.DRAINING));
            registry.apply(updateChecks("orders/i-2", check("disk", CheckStatus.CRITICAL)));
            registry.apply(updateChecks("orders/i-3", check("disk", CheckStatus.WARNING)));
            expireFirst(orders, 6);
            assertThat(registry.holds("orders")).isTrue();
            assertThat(registry.healthy("orders")).containsExactly("i-3", "i-4", "i-5");
            registry.apply(override(
                    "orders/i-4", DeclaredInstanceStatus.DOWN)); // an operator can still exclude a preserved instance
            assertThat(registry.healthy("orders")).containsExactly("i-3", "i-5");
        }

        @Test
        void removesNoInstances() {
            registry.advance(REMOVE_AFTER_MILLIS);
            registry.expireAll();
            assertThat(registry.image().instances()).isEqualTo(9);
        }

        @Test
        void alsoRetainsInstancesThatExpireLater() {
            registry.expire(leases.subList(5, 7));
            assertThat(registry.healthy("payments")).hasSize(9);
        }

        @Test
        void staysPreservedAcrossRestartsAndLeaderChanges() {
            registry.restart();
            registry.changeLeader();
            registry.advance(REMOVE_AFTER_MILLIS);
            registry.expireAll();
            assertThat(registry.holds("payments")).isTrue();
            assertThat(registry.image().instances()).isEqualTo(9);
        }

        @Test
        void isReleasedWhenAllInstancesRecover() {
            registry.renew(leases.get(0), leases.get(1), leases.get(2));
            registry.register("payments/i-3");
            assertThat(registry.holds("payments")).isTrue();
            registry.renew(leases.get(4));
            assertThat(registry.holds("payments")).isFalse();
            assertThat(registry.image().expiries()).isEmpty();
        }

        @Test
        void isReleasedWhenTheLastExpiredInstanceDeregisters() {
            for (int i = 0; i < 5; i++) {
                assertThat(registry.holds("payments")).isTrue();
                registry.apply(deregister("payments/i-" + i, leases.get(i).id()));
            }
            assertThat(registry.holds("payments")).isFalse();
        }

        @Test
        void isReleasedAfterTheMaximumDuration() {
            registry.advance(MAX_PRESERVATION - 1);
            registry.endDue();
            assertThat(registry.holds("payments")).isTrue();
            registry.advance(1);
            registry.apply(new EndDue(registry.term() - 1));
            assertThat(registry.holds("payments")).isTrue();
            registry.endDue();
            assertThat(registry.holds("payments")).isFalse();
            assertThat(registry.healthy("payments")).hasSize(4);
            assertThat(registry.lastChanges())
                    .hasSize(5)
                    .extracting(InstanceChange::reason)
                    .containsOnly(ChangeReason.HELD);
            registry.expireAll(); // the four live leases have expired by now too
            assertThat(registry.image().instances()).isEqualTo(4);
        }

        @Test
        void isReleasedByAnOperator() {
            assertThat(registry.apply(new ReleaseHold(service("payments")))).isEqualTo(CommandOutcome.DONE);
            assertThat(registry.healthy("payments")).hasSize(4);
            assertThat(registry.lastChanges())
                    .hasSize(5)
                    .extracting(InstanceChange::reason)
                    .containsOnly(ChangeReason.HELD);
            registry.advance(REMOVE_AFTER_MILLIS);
            registry.expire(leases.subList(0, 5));
            assertThat(registry.image().instances()).isEqualTo(4);
        }

        @Test
        void isNotPreservedAgainForTheSameExpiries() {
            registry.apply(new ReleaseHold(service("payments")));
            registry.expire(leases.subList(0, 6)); // one more lease expires
            assertThat(registry.holds("payments")).isFalse();
            registry.restart();
            registry.expire(leases.subList(6, 8));
            assertThat(registry.holds("payments")).isFalse();
        }

        @Test
        void canBeReleasedOnlyWhilePreserved() {
            assertThat(registry.apply(new ReleaseHold(service("orders"))))
                    .isEqualTo(CommandOutcome.rejected(RejectionReason.SERVICE_NOT_HELD));
            registry.apply(new ReleaseHold(service("payments")));
            assertThat(registry.apply(new ReleaseHold(service("payments"))))
                    .isEqualTo(CommandOutcome.rejected(RejectionReason.SERVICE_NOT_HELD));
        }
    }

    @Nested
    class InstancesThatExpiredLongBefore {
        private final List<LeaseExpiryCandidate> leases =
                registry.registerMany("payments", 9, TTL_MILLIS, InstanceSpec.NEVER_REMOVE);

        InstancesThatExpiredLongBefore() {
            registry.advance(TTL_MILLIS);
            registry.expire(leases.subList(0, 2));
            registry.advance(TTL_MILLIS);
            registry.expire(leases.subList(2, 7));
        }

        @Test
        void areNotReturnedAsHealthy() {
            assertThat(registry.holds("payments")).isTrue();
            assertThat(registry.healthy("payments")).containsExactly("i-2", "i-3", "i-4", "i-5", "i-6", "i-7", "i-8");
            assertThat(registry.instance("payments/i-0").preserved()).isFalse();
        }

        @Test
        void doNotProlongSelfPreservation() {
            registry.renew(leases.subList(2, 7).toArray(LeaseExpiryCandidate[]::new));
            assertThat(registry.holds("payments")).isFalse();
            assertThat(registry.healthy("payments")).hasSize(7);
        }
    }

    @Test
    void retainsInstancesForLongerThanOneTtl() {
        expireFirst(instances(6), 6);
        registry.advance(10 * TTL_MILLIS);
        registry.expireAll();
        registry.restart();
        registry.expireAll();
        assertThat(registry.healthy("payments")).hasSize(6);
    }

    @Test
    void emitsChangesForInstancesThatExpiredEarlier() {
        List<LeaseExpiryCandidate> leases = instances(9);
        expireFirst(leases.subList(0, 4), 4);
        registry.expire(leases.subList(4, 5));
        assertThat(registry.lastChanges())
                .extracting(InstanceChange::reason)
                .containsExactly(
                        ChangeReason.HELD,
                        ChangeReason.HELD,
                        ChangeReason.HELD,
                        ChangeReason.HELD,
                        ChangeReason.LAPSED);
    }

    private List<LeaseExpiryCandidate> instances(int count) {
        return registry.registerMany("payments", count, TTL_MILLIS, REMOVE_AFTER_MILLIS);
    }

    /** Advances time by one TTL, and expires the first {@code count} leases. */
    private void expireFirst(List<LeaseExpiryCandidate> leases, int count) {
        registry.advance(TTL_MILLIS);
        registry.expire(leases.subList(0, count));
    }
}
