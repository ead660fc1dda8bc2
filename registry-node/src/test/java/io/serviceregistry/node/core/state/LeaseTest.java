package io.serviceregistry.node.core.state;

import static io.serviceregistry.node.testkit.Fixtures.REMOVE_AFTER_MILLIS;
import static io.serviceregistry.node.testkit.Fixtures.TTL_MILLIS;
import static io.serviceregistry.node.testkit.Fixtures.deregister;
import static io.serviceregistry.node.testkit.Fixtures.register;
import static io.serviceregistry.node.testkit.Fixtures.renew;
import static io.serviceregistry.node.testkit.Fixtures.spec;
import static io.serviceregistry.node.testkit.Fixtures.updateStatus;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.catalog.ChangeReason;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.EffectiveStatus;
import io.serviceregistry.node.core.catalog.InstanceChange;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.common.ClusterSettings;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.lease.BeginTerm;
import io.serviceregistry.node.core.lease.ExpireLeases;
import io.serviceregistry.node.core.lease.LeaseExpiryCandidate;
import io.serviceregistry.node.testkit.StateMachineDriver;
import java.util.List;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/** Tests lease expiry, renewal, the grace period after a leader change, and the removal of expired instances. */
class LeaseTest {
    private static final String INSTANCE = "payments/i-3";

    private final StateMachineDriver registry = StateMachineDriver.startedAt(FeatureLevel.FIRST);

    @Nested
    class Deadlines {
        private final LeaseExpiryCandidate lease = registry.register(INSTANCE);

        @Test
        void aLeaseExpiresExactlyOneTtlAfterItWasGranted() {
            registry.advance(TTL_MILLIS - 1);
            registry.expire(lease);
            assertThat(registry.status(INSTANCE)).isEqualTo(EffectiveStatus.UP);
            registry.advance(1);
            registry.expire(lease);
            assertThat(registry.status(INSTANCE)).isEqualTo(EffectiveStatus.LAPSED);
        }

        @Test
        void aRenewalExtendsTheLeaseByOneTtlFromItsLogEntry() {
            registry.advance(TTL_MILLIS - 1);
            registry.renew(lease);
            registry.advance(TTL_MILLIS - 1);
            registry.expireAll();
            assertThat(registry.status(INSTANCE)).isEqualTo(EffectiveStatus.UP);
            registry.advance(1);
            registry.expireAll();
            assertThat(registry.status(INSTANCE)).isEqualTo(EffectiveStatus.LAPSED);
        }

        @Test
        void aLeaseDoesNotExpireWithoutACommand() {
            registry.advance(10 * TTL_MILLIS);
            assertThat(registry.status(INSTANCE)).isEqualTo(EffectiveStatus.UP);
        }

        @Test
        void anUpdateDoesNotExtendALease() {
            registry.advance(TTL_MILLIS - 1);
            registry.apply(updateStatus(INSTANCE, lease.id(), DeclaredInstanceStatus.DRAINING));
            registry.advance(1);
            registry.expire(lease);
            assertThat(registry.status(INSTANCE)).isEqualTo(EffectiveStatus.LAPSED);
        }

        @Test
        void aRenewalEarlierInTheLogWins() {
            registry.advance(TTL_MILLIS); // overdue: the leader decides to expire the lease
            registry.renew(lease); // the renewal is logged before the expiry
            registry.expire(lease);
            assertThat(registry.status(INSTANCE)).isEqualTo(EffectiveStatus.UP);
        }

        @Test
        void aRenewalEarlierInTheSameEntryWins() {
            registry.advance(TTL_MILLIS);
            registry.applyTogether(renew(lease.id()), new ExpireLeases(registry.term(), List.of(lease)));
            assertThat(registry.status(INSTANCE)).isEqualTo(EffectiveStatus.UP);
            assertThat(registry.lastChanges()).isEmpty();
        }

        @Test
        void aRenewalLaterInTheSameEntryRevives() {
            registry.advance(TTL_MILLIS);
            assertThat(registry.applyTogether(new ExpireLeases(registry.term(), List.of(lease)), renew(lease.id())))
                    .endsWith(new CommandOutcome.Renewed(List.of(lease.id()), List.of(), List.of()));
            assertThat(registry.lastChanges())
                    .extracting(InstanceChange::reason)
                    .containsExactly(ChangeReason.LAPSED, ChangeReason.RECOVERED);
        }

        @Test
        void anExpiryWithAStaleRenewalCountIsIgnored() {
            registry.advance(1_000);
            registry.renew(lease);
            registry.advance(10 * TTL_MILLIS);
            registry.expire(lease); // overdue, but the command has a stale renewal count
            assertThat(registry.status(INSTANCE)).isEqualTo(EffectiveStatus.UP);
        }

        @Test
        void aNewRegistrationSurvivesTheExpiryOfThePreviousOne() {
            registry.apply(deregister(INSTANCE, lease.id()));
            registry.register(INSTANCE);
            registry.advance(TTL_MILLIS);
            registry.expire(lease); // proposed before the second registration, logged after it
            assertThat(registry.status(INSTANCE)).isEqualTo(EffectiveStatus.UP);
        }

        @Test
        void anInstanceWithoutATtlStaysWithoutHeartbeats() {
            LeaseExpiryCandidate forEver = registry.register(register(spec("dns/i-1", InstanceSpec.NO_TTL, 0)));
            registry.advance(100_000);
            registry.expireAll();
            registry.renew(forEver);
            registry.advance(100_000);
            registry.expireAll();
            assertThat(registry.status("dns/i-1")).isEqualTo(EffectiveStatus.UP);
            registry.apply(deregister("dns/i-1", forEver.id()));
            assertThat(registry.find("dns/i-1")).isNull();
        }
    }

    @Nested
    class TheLeader {
        private final LeaseExpiryCandidate lease = registry.register(INSTANCE);

        @Test
        void expiresNothingInATermThatIsNotItsOwn() {
            registry.advance(TTL_MILLIS);
            registry.apply(new ExpireLeases(registry.term() - 1, List.of(lease)));
            registry.apply(new ExpireLeases(registry.term() + 1, List.of(lease)));
            assertThat(registry.status(INSTANCE)).isEqualTo(EffectiveStatus.UP);
        }

        @Test
        void expiresNothingBeforeBeginTermIsApplied() {
            registry.advance(3 * TTL_MILLIS);
            registry.electLeaderOnly();
            registry.expire(lease);
            assertThat(registry.status(INSTANCE)).isEqualTo(EffectiveStatus.UP);
            registry.applyTogether(
                    new ExpireLeases(registry.term(), List.of(lease)),
                    new BeginTerm(registry.term()),
                    new ExpireLeases(registry.term(), List.of(lease)));
            assertThat(registry.status(INSTANCE)).isEqualTo(EffectiveStatus.LAPSED);
        }

        @Test
        void expiresNothingAfterAStaleBeginTerm() {
            registry.advance(TTL_MILLIS);
            registry.electLeaderOnly();
            registry.apply(new BeginTerm(registry.term() - 1));
            registry.expire(lease);
            assertThat(registry.status(INSTANCE)).isEqualTo(EffectiveStatus.UP);
        }
    }

    @Nested
    class GracePeriod {
        private final long grace = ClusterSettings.DEFAULT.graceMillis();
        private final LeaseExpiryCandidate lease = registry.register(INSTANCE);

        @Test
        void noLeaseExpiresDuringTheGracePeriod() {
            registry.advance(TTL_MILLIS - 1);
            registry.changeLeader(); // the client could not renew while there was no leader
            registry.advance(grace - 1);
            registry.expire(lease);
            assertThat(registry.status(INSTANCE)).isEqualTo(EffectiveStatus.UP);
            registry.advance(1);
            registry.expire(lease);
            assertThat(registry.status(INSTANCE)).isEqualTo(EffectiveStatus.LAPSED);
        }

        @Test
        void aDeadlineAfterTheGracePeriodIsNotExtended() {
            registry.changeLeader();
            registry.advance(TTL_MILLIS);
            registry.expire(lease);
            assertThat(registry.status(INSTANCE)).isEqualTo(EffectiveStatus.LAPSED);
        }

        @Test
        void aShortLeaseGetsOneMoreTtlAndNotMore() {
            LeaseExpiryCandidate brief =
                    registry.register(register(spec("payments/brief", 1_000, REMOVE_AFTER_MILLIS)));
            registry.changeLeader();
            registry.advance(1_999);
            registry.expireAll();
            assertThat(registry.status("payments/brief")).isEqualTo(EffectiveStatus.UP);
            registry.advance(1);
            registry.expire(brief);
            assertThat(registry.status("payments/brief")).isEqualTo(EffectiveStatus.LAPSED);
        }

        @Test
        void repeatedLeaderChangesDelayExpiryByAtMostOneTtl() {
            long granted = registry.timeMillis();
            for (int leader = 0; leader < 15; leader++) { // one leader change every 3 s, for 3 TTLs
                registry.changeLeader();
                for (int tick = 0; tick < 30; tick++) {
                    registry.advance(100);
                    registry.expireAll();
                }
            }
            assertThat(registry.instance(INSTANCE).instance().expiredAtMillis()).isEqualTo(granted + 2 * TTL_MILLIS);
        }

        @Test
        void survivesARestart() {
            registry.advance(TTL_MILLIS - 1);
            registry.changeLeader();
            registry.advance(1);
            registry.restart();
            registry.expire(lease);
            assertThat(registry.status(INSTANCE)).isEqualTo(EffectiveStatus.UP);
        }
    }

    @Nested
    class ExpiryThenRemoval {
        @Test
        void anUnrenewedInstanceExpiresFirstAndIsRemovedLater() {
            registry.register(INSTANCE);
            registry.advance(TTL_MILLIS);
            registry.expireAll();
            assertThat(registry.healthy("payments")).isEmpty();
            assertThat(registry.find(INSTANCE)).isNotNull();
            registry.advance(REMOVE_AFTER_MILLIS - 1);
            registry.expireAll();
            assertThat(registry.find(INSTANCE)).isNotNull();
            registry.advance(1);
            registry.expireAll();
            assertThat(registry.find(INSTANCE)).isNull();
            assertThat(registry.lastChanges())
                    .extracting(InstanceChange::reason)
                    .containsExactly(ChangeReason.EXPIRED);
        }

        @Test
        void theRemovalDelayStartsAtExpiryNotAtTheDeadline() {
            registry.register(INSTANCE);
            registry.advance(TTL_MILLIS + REMOVE_AFTER_MILLIS);
            registry.expireAll(); // the lease expires only now, long after its deadline
            assertThat(registry.find(INSTANCE)).isNotNull();
        }

        @Test
        void aZeroRemovalDelayRemovesAtExpiry() {
            registry.register(register(spec(INSTANCE, TTL_MILLIS, 0)));
            registry.advance(TTL_MILLIS);
            registry.expireAll();
            assertThat(registry.find(INSTANCE)).isNull();
            assertThat(registry.lastChanges())
                    .extracting(InstanceChange::reason)
                    .containsExactly(ChangeReason.EXPIRED);
        }

        @Test
        void neverRemoveRetainsAnExpiredInstance() {
            LeaseExpiryCandidate lease =
                    registry.register(register(spec(INSTANCE, TTL_MILLIS, InstanceSpec.NEVER_REMOVE)));
            registry.advance(TTL_MILLIS);
            registry.expireAll();
            registry.advance(1_000_000);
            registry.expireAll();
            assertThat(registry.status(INSTANCE)).isEqualTo(EffectiveStatus.LAPSED);
            assertThat(registry.renew(lease).recovered()).containsExactly(lease.id());
        }

        @Test
        void theSameLeaseNamedTwiceExpiresOnce() {
            LeaseExpiryCandidate expiring = registry.register(INSTANCE);
            LeaseExpiryCandidate going = registry.register(register(spec("payments/i-4", TTL_MILLIS, 0)));
            registry.advance(TTL_MILLIS);
            registry.expire(expiring, going, expiring, going);
            assertThat(registry.instance(INSTANCE).instance().expiryCount()).isEqualTo(1);
            assertThat(registry.lastChanges()).hasSize(2);
        }

        @Test
        void expiringAnExpiredLeaseChangesNothing() {
            LeaseExpiryCandidate lease = registry.register(INSTANCE);
            registry.advance(TTL_MILLIS);
            registry.expire(lease);
            registry.advance(1_000);
            registry.expire(lease);
            assertThat(registry.lastChanges()).isEmpty();
        }

        @Test
        void aDeposedLeaderCannotRemoveAnInstance() {
            LeaseExpiryCandidate lease = registry.register(INSTANCE);
            registry.advance(TTL_MILLIS);
            registry.expire(lease);
            registry.advance(REMOVE_AFTER_MILLIS);
            registry.electLeaderOnly();
            registry.apply(new ExpireLeases(registry.term() - 1, List.of(lease)));
            assertThat(registry.find(INSTANCE)).isNotNull();
        }
    }

    @Nested
    class Revival {
        private final LeaseExpiryCandidate lease = registry.register(INSTANCE);

        @Test
        void aRenewalRevivesAnExpiredInstanceWithTheSameLease() {
            expireLease();
            assertThat(registry.renew(lease).recovered()).containsExactly(lease.id());
            assertThat(registry.status(INSTANCE)).isEqualTo(EffectiveStatus.UP);
            assertThat(registry.instance(INSTANCE).instance().leaseId()).isEqualTo(lease.id());
            assertThat(registry.instance(INSTANCE).instance().reason()).isEqualTo(ChangeReason.RECOVERED);
        }

        @Test
        void theExpiryCountSurvivesRevival() {
            expireLease();
            registry.renew(lease);
            expireLease();
            registry.renew(lease);
            assertThat(registry.instance(INSTANCE).instance().expiryCount()).isEqualTo(2);
        }

        @Test
        void aRevivedInstanceHasAFullTtlAgain() {
            expireLease();
            registry.advance(REMOVE_AFTER_MILLIS - 1);
            registry.renew(lease);
            registry.advance(TTL_MILLIS - 1);
            registry.expireAll();
            assertThat(registry.status(INSTANCE)).isEqualTo(EffectiveStatus.UP);
        }

        @Test
        void aRemovalDecidedBeforeTheRevivalDoesNothing() {
            expireLease();
            LeaseExpiryCandidate seen = registry.seen(lease);
            registry.advance(REMOVE_AFTER_MILLIS);
            registry.renew(lease);
            registry.expire(seen);
            assertThat(registry.status(INSTANCE)).isEqualTo(EffectiveStatus.UP);
        }

        @Test
        void aRemovalWithAStaleRenewalCountIsIgnored() {
            expireLease();
            LeaseExpiryCandidate seen = registry.seen(lease);
            registry.renew(lease);
            expireLease();
            registry.advance(REMOVE_AFTER_MILLIS);
            registry.expire(seen); // due for removal, but the command has a stale renewal count
            assertThat(registry.find(INSTANCE)).isNotNull();
            registry.expire(registry.seen(lease));
            assertThat(registry.find(INSTANCE)).isNull();
        }

        @Test
        void renewingALiveLeaseIsNotARecovery() {
            assertThat(registry.renew(lease)).isEqualTo(new CommandOutcome.Renewed(List.of(), List.of(), List.of()));
        }

        private void expireLease() {
            registry.advance(TTL_MILLIS);
            registry.expireAll();
            assertThat(registry.status(INSTANCE)).isEqualTo(EffectiveStatus.LAPSED);
        }
    }
}
