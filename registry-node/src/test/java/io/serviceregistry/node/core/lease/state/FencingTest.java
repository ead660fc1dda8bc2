package io.serviceregistry.node.core.lease.state;

import static io.serviceregistry.node.testkit.Fixtures.deregister;
import static io.serviceregistry.node.testkit.Fixtures.registerAgain;
import static io.serviceregistry.node.testkit.Fixtures.registerIfAbsent;
import static io.serviceregistry.node.testkit.Fixtures.updateStatus;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.catalog.ChangeReason;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.EffectiveStatus;
import io.serviceregistry.node.core.catalog.command.UpdateInstance;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.lease.LeaseExpiryCandidate;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.StateMachineDriver;
import java.util.List;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/** Tests lease fencing: which lease owns an instance, and how requests with any other lease are rejected. */
class FencingTest {
    private static final String INSTANCE = "payments/i-3";

    private final StateMachineDriver registry = StateMachineDriver.startedAt(FeatureLevel.FIRST);

    @Nested
    class WhenAnInstanceIsRegisteredAgain {
        private final LeaseExpiryCandidate previous = registry.register(INSTANCE);
        private final LeaseExpiryCandidate newer = registry.register(INSTANCE);

        @Test
        void theNewerLeaseOwnsIt() {
            assertThat(newer.id()).isGreaterThan(previous.id());
            assertThat(registry.instance(INSTANCE).instance().leaseId()).isEqualTo(newer.id());
            assertThat(registry.instance(INSTANCE).instance().reason()).isEqualTo(ChangeReason.REPLACED);
            assertThat(registry.image().leases()).containsOnlyKeys(newer.id());
        }

        @Test
        void theOldLeaseCanNoLongerChangeIt() {
            registry.apply(updateStatus(INSTANCE, previous.id(), DeclaredInstanceStatus.DOWN));
            registry.apply(deregister(INSTANCE, previous.id()));
            registry.renew(previous);
            registry.expire(previous);
            assertThat(registry.status(INSTANCE)).isEqualTo(EffectiveStatus.UP);
            assertThat(registry.revision()).isEqualTo(2);
        }

        @Test
        void theOldLeaseIsReportedAsReplaced() {
            assertThat(registry.renew(previous).replaced()).containsExactly(previous.id());
            assertThat(registry.apply(updateStatus(INSTANCE, previous.id(), DeclaredInstanceStatus.DOWN)))
                    .isEqualTo(new CommandOutcome.Rejected(RejectionReason.LEASE_REPLACED, newer.id()));
            assertThat(registry.apply(deregister(INSTANCE, previous.id())))
                    .isEqualTo(new CommandOutcome.Rejected(RejectionReason.LEASE_REPLACED, newer.id()));
            assertThat(registry.apply(registerAgain(INSTANCE, previous.id())))
                    .isEqualTo(new CommandOutcome.Rejected(RejectionReason.LEASE_REPLACED, newer.id()));
        }

        @Test
        void theOldLeaseIsReportedAsReplacedEvenAfterDeregistration() {
            registry.apply(deregister(INSTANCE, newer.id()));
            registry.restart();
            assertThat(registry.renew(previous).replaced()).containsExactly(previous.id());
            assertThat(registry.apply(updateStatus(INSTANCE, previous.id(), DeclaredInstanceStatus.DOWN)))
                    .isEqualTo(CommandOutcome.rejected(RejectionReason.LEASE_REPLACED));
            assertThat(registry.apply(deregister(INSTANCE, previous.id())))
                    .isEqualTo(CommandOutcome.rejected(RejectionReason.LEASE_REPLACED));
            assertThat(registry.apply(registerAgain(INSTANCE, previous.id())))
                    .isEqualTo(CommandOutcome.rejected(RejectionReason.LEASE_REPLACED));
            assertThat(registry.find(INSTANCE)).isNull();
        }

        @Test
        void expiringTheOldLeaseDoesNotAffectTheNewOne() {
            registry.advance(Fixtures.TTL_MILLIS); // both leases were granted at the same registry time
            registry.renew(newer);
            registry.expire(previous, newer);
            assertThat(registry.status(INSTANCE)).isEqualTo(EffectiveStatus.UP);
        }
    }

    @Nested
    class WhenALeaseIsUnknown {
        private final LeaseExpiryCandidate removed = registry.register(INSTANCE);

        @Test
        void aRemovedInstanceCanReregister() {
            registry.apply(deregister(INSTANCE, removed.id()));
            assertThat(registry.renew(removed).unknown()).containsExactly(removed.id());
            assertThat(registry.apply(registerAgain(INSTANCE, removed.id())))
                    .isInstanceOf(CommandOutcome.Registered.class);
        }

        @Test
        void reregistrationIsRejectedIfANewerLeaseExists() {
            registry.apply(deregister(INSTANCE, removed.id()));
            LeaseExpiryCandidate newer = registry.register(INSTANCE);
            assertThat(registry.renew(removed).unknown()).containsExactly(removed.id());
            assertThat(registry.apply(registerAgain(INSTANCE, removed.id())))
                    .isEqualTo(new CommandOutcome.Rejected(RejectionReason.LEASE_REPLACED, newer.id()));
        }

        @Test
        void updateAndDeregisterReturnLeaseUnknown() {
            registry.apply(deregister(INSTANCE, removed.id()));
            assertThat(registry.apply(updateStatus(INSTANCE, removed.id(), DeclaredInstanceStatus.DOWN)))
                    .isEqualTo(CommandOutcome.rejected(RejectionReason.LEASE_UNKNOWN));
            assertThat(registry.apply(deregister(INSTANCE, removed.id())))
                    .isEqualTo(CommandOutcome.rejected(RejectionReason.LEASE_UNKNOWN));
        }

        @Test
        void aLeaseThatWasNeverGrantedIsUnknown() {
            LeaseExpiryCandidate future = new LeaseExpiryCandidate(removed.id() + 1, 0);
            assertThat(registry.renew(future).unknown()).containsExactly(future.id());
            assertThat(registry.apply(deregister(INSTANCE, future.id())))
                    .isEqualTo(CommandOutcome.rejected(RejectionReason.LEASE_UNKNOWN));
            assertThat(registry.find(INSTANCE)).isNotNull();
        }

        @Test
        void renewalsInOneBatchGetSeparateResults() {
            LeaseExpiryCandidate replaced = registry.register("orders/i-1");
            LeaseExpiryCandidate alive = registry.register("orders/i-1");
            registry.apply(deregister(INSTANCE, removed.id()));
            assertThat(registry.renew(removed, replaced, alive))
                    .isEqualTo(new CommandOutcome.Renewed(List.of(), List.of(replaced.id()), List.of(removed.id())));
            assertThat(registry.lease(alive).renewals()).isEqualTo(1);
        }
    }

    @Nested
    class ConditionalRegistration {
        @Test
        void ifAbsentSucceedsForANewInstance() {
            assertThat(registry.apply(registerIfAbsent(INSTANCE))).isInstanceOf(CommandOutcome.Registered.class);
        }

        @Test
        void ifAbsentIsRejectedWithTheCurrentLeaseId() {
            LeaseExpiryCandidate current = registry.register(INSTANCE);
            assertThat(registry.apply(registerIfAbsent(INSTANCE)))
                    .isEqualTo(new CommandOutcome.Rejected(RejectionReason.INSTANCE_EXISTS, current.id()));
            assertThat(registry.lastChanges()).isEmpty();
        }

        @Test
        void ifAbsentIsRejectedEvenIfTheInstanceHasExpired() {
            LeaseExpiryCandidate current = registry.register(INSTANCE);
            registry.advance(Fixtures.TTL_MILLIS);
            registry.expireAll();
            assertThat(registry.status(INSTANCE)).isEqualTo(EffectiveStatus.LAPSED);
            assertThat(registry.apply(registerIfAbsent(INSTANCE)))
                    .isEqualTo(new CommandOutcome.Rejected(RejectionReason.INSTANCE_EXISTS, current.id()));
        }

        @Test
        void aClientCanReplaceItsOwnLease() {
            LeaseExpiryCandidate current = registry.register(INSTANCE);
            assertThat(registry.apply(registerAgain(INSTANCE, current.id())))
                    .isInstanceOf(CommandOutcome.Registered.class);
            assertThat(registry.renew(current).replaced()).containsExactly(current.id());
        }

        @Test
        void aClientCanReplaceItsOwnExpiredLease() {
            LeaseExpiryCandidate current = registry.register(INSTANCE);
            registry.advance(Fixtures.TTL_MILLIS);
            registry.expireAll();
            LeaseExpiryCandidate newer = registry.register(registerAgain(INSTANCE, current.id()));
            assertThat(registry.status(INSTANCE)).isEqualTo(EffectiveStatus.UP);
            assertThat(registry.instance(INSTANCE).instance().expiryCount()).isZero();
            registry.expire(registry.seen(newer), current);
            assertThat(registry.status(INSTANCE)).isEqualTo(EffectiveStatus.UP);
        }

        @Test
        void rejectsTheSecondRegistrationWithTheSamePreviousLease() {
            LeaseExpiryCandidate previous = registry.register(INSTANCE);
            registry.apply(deregister(INSTANCE, previous.id()));
            assertThat(registry.applyTogether(
                            registerAgain(INSTANCE, previous.id()), registerAgain(INSTANCE, previous.id())))
                    .containsExactly(
                            new CommandOutcome.Registered(previous.id() + 1),
                            new CommandOutcome.Rejected(RejectionReason.LEASE_REPLACED, previous.id() + 1));
        }
    }

    @Nested
    class LeaseIds {
        @Test
        void areNeverUsedTwice() {
            LeaseExpiryCandidate first = registry.register(INSTANCE);
            registry.apply(deregister(INSTANCE, first.id()));
            registry.restart();
            LeaseExpiryCandidate second = registry.register(INSTANCE);
            registry.advance(Fixtures.TTL_MILLIS + Fixtures.REMOVE_AFTER_MILLIS);
            registry.expireAll();
            registry.advance(Fixtures.REMOVE_AFTER_MILLIS);
            registry.expireAll();
            assertThat(registry.find(INSTANCE)).isNull();
            registry.restart();
            LeaseExpiryCandidate third = registry.register("orders/i-1");
            assertThat(List.of(first.id(), second.id(), third.id())).isSorted().doesNotHaveDuplicates();
        }

        @Test
        void areNotConsumedByRejectedRegistrations() {
            LeaseExpiryCandidate first = registry.register(INSTANCE);
            registry.apply(registerIfAbsent(INSTANCE));
            assertThat(registry.register("orders/i-1").id()).isEqualTo(first.id() + 1);
        }

        @Test
        void ofReplacedLeasesAreEvictedLowestFirst() {
            LeaseTable table = new LeaseTable(
                    1, 0, StateImage.empty().leases(), StateImage.empty().replacedLeases());
            for (int i = 0; i <= LeaseTable.MAX_REPLACED; i++) {
                long id = table.grant(Fixtures.key(INSTANCE), Fixtures.TTL_MILLIS, 0)
                        .id();
                table.replace(id, Fixtures.key(INSTANCE), FeatureLevel.NEWEST);
            }
            assertThat(table.replaced()).hasSize(LeaseTable.MAX_REPLACED);
            assertThat(table.wasReplaced(1)).isFalse();
            assertThat(table.wasReplaced(2)).isTrue();
        }
    }

    @Nested
    class CallersWithoutALease {
        @Test
        void canUpdateAndDeregisterAnyInstance() {
            registry.register(INSTANCE);
            assertThat(registry.apply(updateStatus(INSTANCE, UpdateInstance.ANY, DeclaredInstanceStatus.DRAINING)))
                    .isEqualTo(new CommandOutcome.Updated(2));
            assertThat(registry.apply(deregister(INSTANCE, UpdateInstance.ANY))).isEqualTo(CommandOutcome.DONE);
            assertThat(registry.find(INSTANCE)).isNull();
        }

        @Test
        void getNotFoundForAMissingInstance() {
            assertThat(registry.apply(updateStatus(INSTANCE, UpdateInstance.ANY, DeclaredInstanceStatus.DRAINING)))
                    .isEqualTo(CommandOutcome.rejected(RejectionReason.INSTANCE_NOT_FOUND));
            assertThat(registry.apply(deregister(INSTANCE, UpdateInstance.ANY)))
                    .isEqualTo(CommandOutcome.rejected(RejectionReason.INSTANCE_NOT_FOUND));
        }
    }
}
