package io.serviceregistry.node.core.state;

import static io.serviceregistry.node.testkit.Fixtures.REMOVE_AFTER_MILLIS;
import static io.serviceregistry.node.testkit.Fixtures.TTL_MILLIS;
import static io.serviceregistry.node.testkit.Fixtures.deregister;
import static io.serviceregistry.node.testkit.Fixtures.inZone;
import static io.serviceregistry.node.testkit.Fixtures.register;
import static io.serviceregistry.node.testkit.Fixtures.service;
import static io.serviceregistry.node.testkit.Fixtures.spec;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.command.ReleaseHold;
import io.serviceregistry.node.core.cluster.RaiseFeatureLevel;
import io.serviceregistry.node.core.common.ClusterSettings;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.lease.LeaseExpiryCandidate;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.StateMachineDriver;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/** Tests that, from feature level 3, self-preservation distinguishes a partitioned zone from the failure of one service. */
class PartitionDetectionTest {
    private static final long MAX_PRESERVATION = ClusterSettings.DEFAULT.maxPreservationMillis();

    private final StateMachineDriver registry = StateMachineDriver.startedAt(FeatureLevel.FIRST);

    /** The leases that keep being renewed as time advances. */
    private final List<LeaseExpiryCandidate> renewing = new ArrayList<>();

    PartitionDetectionTest() {
        raise();
    }

    @Nested
    class WithoutAPartition {
        private final List<LeaseExpiryCandidate> payments = registerIn("zone-a", "payments", 8);

        WithoutAPartition() {
            renewing.addAll(registerIn("zone-a", "orders", 3));
            renewing.addAll(registerIn("zone-a", "users", 1));
        }

        @Test
        void preservesNothingWhenEightAreKilledAndFiveRegister() {
            advance(1_000);
            for (int i = 0; i < 5; i++) {
                renewing.add(registry.register("payments/new-" + i));
            }
            advanceAndExpire(TTL_MILLIS);
            assertThat(registry.holds("payments")).isFalse();
            assertThat(registry.healthy("payments")).containsExactly("new-0", "new-1", "new-2", "new-3", "new-4");
            advanceAndExpire(REMOVE_AFTER_MILLIS);
            assertThat(registry.image().instances())
                    .as("the dead left at their time")
                    .isEqualTo(5 + 4);
        }

        @Test
        void preservesNothingWhenAServiceShrinksFromEightToTwo() {
            renewing.addAll(payments.subList(0, 2));
            advanceAndExpire(TTL_MILLIS);
            assertThat(registry.holds("payments")).isFalse();
            assertThat(registry.healthy("payments")).containsExactly("i-0", "i-1");
            advanceAndExpire(REMOVE_AFTER_MILLIS);
            assertThat(registry.image().instances()).isEqualTo(2 + 4);
        }

        @Test
        void preservesNothingWhenTwoOfThreeServicesStopAtOnce() {
            renewing.remove(0);
            renewing.remove(0);
            renewing.remove(0);
            advanceAndExpire(TTL_MILLIS);
            assertThat(registry.image().preserved()).isEmpty();
        }

        @Test
        void preservesNothingWhenSmallServicesStopAndALargeOneRenews() {
            renewing.clear();
            renewing.addAll(registerIn("zone-a", "large", 30));
            advanceAndExpire(TTL_MILLIS);
            assertThat(registry.image().preserved())
                    .as("three of four services, and 12 instances of 42")
                    .isEmpty();
        }
    }

    @Nested
    class APartitionedZone {
        private final List<LeaseExpiryCandidate> partitioned = new ArrayList<>();

        APartitionedZone() {
            for (String service : List.of("payments", "orders", "users")) {
                partitioned.addAll(registerIn("zone-a", service, 2));
            }
            renewing.addAll(registerIn("zone-b", "mail", 6));
            renewing.addAll(registerIn("zone-b", "search", 6));
            renewing.addAll(registerIn("zone-b", "stock", 6));
            renewing.addAll(registerIn("zone-b", "web", 6));
        }

        @Test
        void preservesEvenSmallServices() {
            advanceAndExpire(TTL_MILLIS);
            assertThat(registry.image().preserved().keySet())
                    .containsExactly(service("orders"), service("payments"), service("users"));
            assertThat(registry.healthy("payments")).hasSize(2);
            advanceAndExpire(REMOVE_AFTER_MILLIS);
            assertThat(registry.image().instances()).as("nobody is removed").isEqualTo(6 + 24);
        }

        @Test
        void preservesTheServicesThatExpiredFirst() {
            registry.advance(TTL_MILLIS);
            for (LeaseExpiryCandidate lease : partitioned) {
                registry.renew(renewing.toArray(LeaseExpiryCandidate[]::new));
                registry.expire(lease);
            }
            assertThat(registry.image().preserved()).hasSize(3);
            assertThat(registry.healthy("payments")).hasSize(2);
        }

        @Test
        void preservesAServiceWithAShortTtl() {
            partitioned.add(
                    registry.register(register(inZone("zone-a", spec("quick/i-0", 3_000, REMOVE_AFTER_MILLIS)))));
            advanceAndExpire(3_000);
            assertThat(registry.healthy("quick")).isEmpty();
            advanceAndExpire(TTL_MILLIS - 3_000);
            assertThat(registry.healthy("quick")).containsExactly("i-0");
        }

        @Test
        void doesNotPreserveAServiceThatIsLiveInAnotherZone() {
            for (int i = 0; i < 2; i++) {
                renewing.add(registry.register(register(inZone("zone-b", spec("orders/far-" + i)))));
            }
            advanceAndExpire(TTL_MILLIS);
            assertThat(registry.holds("payments")).isTrue();
            assertThat(registry.holds("orders")).as("half of it is alive").isFalse();
            assertThat(registry.healthy("orders")).containsExactly("far-0", "far-1");
        }

        @Test
        void leavesSelfPreservationWhenItRecovers() {
            advanceAndExpire(TTL_MILLIS);
            registry.renew(partitioned.toArray(LeaseExpiryCandidate[]::new));
            assertThat(registry.image().preserved()).isEmpty();
            assertThat(registry.image().expiries()).isEmpty();
            assertThat(registry.healthy("payments")).hasSize(2);
        }

        @Test
        void doesNotAffectTheDecisionForOtherZones() {
            advanceAndExpire(TTL_MILLIS);
            renewing.subList(0, 6).clear(); // the mail service stops; the others keep renewing
            advanceAndExpire(TTL_MILLIS);
            assertThat(registry.image().preserved()).as("zone-b is not silent").hasSize(3);
            renewing.clear();
            advanceAndExpire(TTL_MILLIS);
            assertThat(registry.image().preserved()).as("a cut that rolls on").hasSize(7);
        }
    }

    @Nested
    class APartitionedRegistry {
        @Test
        void preservesServicesInAllZones() {
            registerIn("zone-a", "payments", 1);
            registerIn("zone-b", "orders", 1);
            registerIn("", "users", 3);
            advanceAndExpire(TTL_MILLIS);
            assertThat(registry.image().preserved()).hasSize(3);
            assertThat(registry.healthy("users")).hasSize(3);
        }

        @Test
        void isDetectedDespiteInstancesWithoutATtl() {
            registerIn("", "payments", 3);
            registerIn("", "orders", 3);
            registry.registerMany("printers", 20, InstanceSpec.NO_TTL, REMOVE_AFTER_MILLIS);
            advanceAndExpire(TTL_MILLIS);
            assertThat(registry.image().preserved()).hasSize(2);
        }

        @Test
        void isNotDetectedBelowTheMinimumNumberOfExpiries() {
            registerIn("", "payments", 2);
            registerIn("", "orders", 2);
            advanceAndExpire(TTL_MILLIS);
            assertThat(registry.image().preserved()).isEmpty();
        }

        @Test
        void preservesNothingIfSelfPreservationIsDisabled() {
            StateMachineDriver disabled = StateMachineDriver.startedAt(
                    FeatureLevel.FIRST,
                    new ClusterSettings(5_000, 600_000, 1_000, 100, 1_000, 100, 1, MAX_PRESERVATION));
            disabled.apply(new RaiseFeatureLevel(disabled.term(), FeatureLevel.PARTITION_DETECTION));
            disabled.registerMany("payments", 9, TTL_MILLIS, 0);
            disabled.advance(TTL_MILLIS);
            disabled.expireAll();
            assertThat(disabled.image().services()).isEmpty();
        }
    }

    @Nested
    class ARegistryOfOneService {
        private final List<LeaseExpiryCandidate> payments = registerIn("", "payments", 8);

        @Test
        void assumesAPartitionIfTheCauseIsAmbiguous() {
            renewing.addAll(payments.subList(0, 2));
            advanceAndExpire(TTL_MILLIS);
            assertThat(registry.holds("payments")).isTrue();
            assertThat(registry.healthy("payments")).hasSize(8);
        }

        @Test
        void preservesNothingIfReplacementsHaveRegistered() {
            advance(1_000);
            for (int i = 0; i < 5; i++) {
                renewing.add(registry.register("payments/new-" + i));
            }
            advanceAndExpire(TTL_MILLIS);
            assertThat(registry.holds("payments")).isFalse();
            assertThat(registry.healthy("payments")).hasSize(5);
        }

        @Test
        void doesNotCountOlderInstancesAsReplacements() {
            renewing.addAll(registerIn("", "payments", 5, "old-"));
            advance(2 * TTL_MILLIS / 3);
            registry.renew(payments.toArray(LeaseExpiryCandidate[]::new));
            advance(2 * TTL_MILLIS / 3);
            advanceAndExpire(TTL_MILLIS);
            assertThat(registry.holds("payments")).as("five of thirteen").isTrue();
        }

        @Test
        void endsSelfPreservationAtHalfOfTheOriginalSize() {
            advanceAndExpire(TTL_MILLIS);
            for (int i = 0; i < 3; i++) {
                registry.register("payments/new-" + i);
            }
            assertThat(registry.holds("payments")).isTrue();
            registry.restart();
            registry.register("payments/new-3");
            assertThat(registry.holds("payments")).isFalse();
            assertThat(registry.healthy("payments")).hasSize(4);
        }

        @Test
        void restartsTheRemovalDelayWhenSelfPreservationEnds() {
            advanceAndExpire(TTL_MILLIS);
            advanceAndExpire(2 * REMOVE_AFTER_MILLIS);
            registry.renew(payments.subList(0, 4).toArray(LeaseExpiryCandidate[]::new));
            renewing.addAll(payments.subList(0, 4));
            assertThat(registry.holds("payments")).isFalse();
            advanceAndExpire(REMOVE_AFTER_MILLIS - 1);
            assertThat(registry.image().instances()).isEqualTo(8);
            advanceAndExpire(1);
            assertThat(registry.image().instances()).isEqualTo(4);
        }

        @Test
        void isNotPreservedAgainForTheSameExpiries() {
            advanceAndExpire(TTL_MILLIS);
            registry.apply(new ReleaseHold(service("payments")));
            registry.expireAll();
            assertThat(registry.holds("payments")).isFalse();
            assertThat(registry.healthy("payments")).isEmpty();
        }
    }

    @Nested
    class WhenTheLevelRises {
        private final StateMachineDriver older = StateMachineDriver.startedAt(FeatureLevel.FIRST);

        @Test
        void earlierSelfPreservationKeepsItsEndCondition() {
            List<LeaseExpiryCandidate> leases = older.registerMany("payments", 8, TTL_MILLIS, REMOVE_AFTER_MILLIS);
            older.registerMany("orders", 1, InstanceSpec.NO_TTL, REMOVE_AFTER_MILLIS);
            older.advance(TTL_MILLIS);
            older.expire(leases);
            older.apply(new RaiseFeatureLevel(older.term(), FeatureLevel.PARTITION_DETECTION));
            older.restart();
            older.renew(leases.subList(0, 7).toArray(LeaseExpiryCandidate[]::new));
            assertThat(older.holds("payments")).isTrue();
            older.renew(leases.get(7));
            assertThat(older.holds("payments")).isFalse();
        }

        @Test
        void earlierExpiriesCountForTheWholeRegistry() {
            List<LeaseExpiryCandidate> leases = older.registerMany("payments", 8, TTL_MILLIS, 0);
            older.advance(TTL_MILLIS);
            older.expire(leases.subList(0, 4));
            older.apply(new RaiseFeatureLevel(older.term(), FeatureLevel.PARTITION_DETECTION));
            older.expire(leases.subList(4, 5));
            assertThat(older.holds("payments")).isTrue();
        }
    }

    @Test
    void drainedSurvivorsDoNotPreventSelfPreservation() {
        registry.apply(new RaiseFeatureLevel(registry.term(), FeatureLevel.LIVE_INSTANCES_FIRST));
        List<LeaseExpiryCandidate> cutOff = cutOffBesideADrainedZone();

        assertThat(registry.healthy("payments")).hasSize(6).allMatch(id -> id.startsWith("i-"));

        registry.renew(cutOff.get(0), cutOff.get(1));
        assertThat(registry.holds("payments")).isTrue();
        registry.renew(cutOff.get(2));
        assertThat(registry.holds("payments")).isFalse();
    }

    @Test
    void drainedSurvivorsPreventSelfPreservationAtLevel12() {
        registry.apply(new RaiseFeatureLevel(registry.term(), FeatureLevel.TRAFFIC_CONTROL));
        cutOffBesideADrainedZone();

        assertThat(registry.holds("payments")).isFalse();
    }

    @Test
    void thePartitionOfAZoneSpreadsOnlyIfTheWholeRegistryIsSilent() {
        registry.apply(new RaiseFeatureLevel(registry.term(), FeatureLevel.LIVE_INSTANCES_FIRST));
        registerIn("zone-a", "payments", 6);
        registry.register(register(inZone("zone-b", spec("orders/i-0", 2 * TTL_MILLIS, REMOVE_AFTER_MILLIS))));
        renewing.addAll(registerIn("zone-b", "users", 2));
        advanceAndExpire(TTL_MILLIS);
        advanceAndExpire(TTL_MILLIS);
        assertThat(registry.holds("orders")).isFalse();

        renewing.clear();
        advanceAndExpire(TTL_MILLIS);

        assertThat(registry.healthy("users")).hasSize(2);
    }

    @Test
    void aPartitionDoesNotSpreadToAZoneWhoseNextRenewalsAreNotDueYet() {
        registry.apply(new RaiseFeatureLevel(registry.term(), FeatureLevel.LIVE_INSTANCES_FIRST));
        registerIn("zone-b", "orders", 1);
        renewing.addAll(registerIn("zone-b", "users", 10));
        registerIn("zone-a", "payments", 6);
        advance(100);
        registerIn("zone-a", "payments", 1, "late-");
        advance(TTL_MILLIS - 600);
        registry.advance(500);
        registry.expireAll();
        assertThat(registry.holds("payments")).isTrue();
        assertThat(registry.healthy("orders")).isEmpty();

        registry.advance(100);
        registry.expireAll();

        assertThat(registry.healthy("orders")).as("an unrelated crash").isEmpty();
    }

    @Test
    void deregistrationsDoNotCountAsExpiries() {
        List<LeaseExpiryCandidate> payments = registerIn("", "payments", 8);
        for (int i = 0; i < 6; i++) {
            registry.apply(deregister("payments/i-" + i, payments.get(i).id()));
        }
        advanceAndExpire(TTL_MILLIS);
        assertThat(registry.image().preserved()).as("two lapses are no storm").isEmpty();
    }

    private List<LeaseExpiryCandidate> cutOffBesideADrainedZone() {
        renewing.addAll(registerIn("zone-b", "payments", 6, "drained-"));
        registry.apply(Fixtures.override(Fixtures.zone("zone-b"), DeclaredInstanceStatus.DRAINING));
        List<LeaseExpiryCandidate> cutOff = registerIn("zone-a", "payments", 6);
        advanceAndExpire(TTL_MILLIS);
        return cutOff;
    }

    private void raise() {
        registry.apply(new RaiseFeatureLevel(registry.term(), FeatureLevel.PARTITION_DETECTION));
    }

    private List<LeaseExpiryCandidate> registerIn(String zone, String service, int count) {
        return registerIn(zone, service, count, "i-");
    }

    private List<LeaseExpiryCandidate> registerIn(String zone, String service, int count, String prefix) {
        List<LeaseExpiryCandidate> leases = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            leases.add(registry.register(register(inZone(zone, spec(service + '/' + prefix + i)))));
        }
        return leases;
    }

    /** Advances time, renewing only the leases in {@code renewing}. */
    private void advance(long millis) {
        for (long left = millis; left > 0; left -= 1_000) {
            registry.advance(Math.min(left, 1_000));
            registry.renew(renewing.toArray(LeaseExpiryCandidate[]::new));
        }
    }

    private void advanceAndExpire(long millis) {
        advance(millis);
        registry.expireAll();
    }
}
