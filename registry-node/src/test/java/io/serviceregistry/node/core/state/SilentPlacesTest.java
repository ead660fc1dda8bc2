package io.serviceregistry.node.core.state;

import static io.serviceregistry.node.testkit.Fixtures.REMOVE_AFTER_MILLIS;
import static io.serviceregistry.node.testkit.Fixtures.TTL_MILLIS;
import static io.serviceregistry.node.testkit.Fixtures.deregister;
import static io.serviceregistry.node.testkit.Fixtures.inZone;
import static io.serviceregistry.node.testkit.Fixtures.register;
import static io.serviceregistry.node.testkit.Fixtures.service;
import static io.serviceregistry.node.testkit.Fixtures.spec;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.command.RaiseFeatureLevel;
import io.serviceregistry.node.core.command.ReleaseHold;
import io.serviceregistry.node.core.model.ClusterSettings;
import io.serviceregistry.node.core.model.FeatureLevel;
import io.serviceregistry.node.core.model.InstanceSpec;
import io.serviceregistry.node.core.model.LeaseRef;
import io.serviceregistry.node.testkit.LoggedRegistry;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/** Tests that, from feature level 3, self-preservation distinguishes a partitioned zone from the failure of one service. */
class SilentPlacesTest {
    private static final long MAX_HOLD = ClusterSettings.DEFAULT.maxHoldMillis();

    private final LoggedRegistry registry = LoggedRegistry.started();

    /** The leases that keep being renewed as time advances. */
    private final List<LeaseRef> heard = new ArrayList<>();

    SilentPlacesTest() {
        raise();
    }

    @Nested
    class AnOrdinaryDay {
        private final List<LeaseRef> payments = in("zone-a", "payments", 8);

        AnOrdinaryDay() {
            heard.addAll(in("zone-a", "orders", 3));
            heard.addAll(in("zone-a", "users", 1));
        }

        @Test
        void holdsNothingWhenEightAreKilledAndFiveNewOnesRegister() {
            pass(1_000);
            for (int i = 0; i < 5; i++) {
                heard.add(registry.register("payments/new-" + i));
            }
            passAndExpire(TTL_MILLIS);
            assertThat(registry.holds("payments")).isFalse();
            assertThat(registry.healthy("payments")).containsExactly("new-0", "new-1", "new-2", "new-3", "new-4");
            passAndExpire(REMOVE_AFTER_MILLIS);
            assertThat(registry.image().instances())
                    .as("the dead left at their time")
                    .isEqualTo(5 + 4);
        }

        @Test
        void holdsNothingWhenEightBecomeTwo() {
            heard.addAll(payments.subList(0, 2));
            passAndExpire(TTL_MILLIS);
            assertThat(registry.holds("payments")).isFalse();
            assertThat(registry.healthy("payments")).containsExactly("i-0", "i-1");
            passAndExpire(REMOVE_AFTER_MILLIS);
            assertThat(registry.image().instances()).isEqualTo(2 + 4);
        }

        @Test
        void holdsNothingWhenTwoServicesOfThreeAreCutDownAtOnce() {
            heard.remove(0);
            heard.remove(0);
            heard.remove(0);
            passAndExpire(TTL_MILLIS);
            assertThat(registry.image().holds()).isEmpty();
        }

        @Test
        void holdsNothingWhenManySmallServicesEndBesideALargeOne() {
            heard.clear();
            heard.addAll(in("zone-a", "large", 30));
            passAndExpire(TTL_MILLIS);
            assertThat(registry.image().holds())
                    .as("three of four services, and 12 instances of 42")
                    .isEmpty();
        }
    }

    @Nested
    class AZoneThatIsCutOff {
        private final List<LeaseRef> cut = new ArrayList<>();

        AZoneThatIsCutOff() {
            for (String service : List.of("payments", "orders", "users")) {
                cut.addAll(in("zone-a", service, 2));
            }
            heard.addAll(in("zone-b", "mail", 6));
            heard.addAll(in("zone-b", "search", 6));
            heard.addAll(in("zone-b", "stock", 6));
            heard.addAll(in("zone-b", "web", 6));
        }

        @Test
        void hasItsServicesHeldHoweverSmall() {
            passAndExpire(TTL_MILLIS);
            assertThat(registry.image().holds().keySet())
                    .containsExactly(service("orders"), service("payments"), service("users"));
            assertThat(registry.healthy("payments")).hasSize(2);
            passAndExpire(REMOVE_AFTER_MILLIS);
            assertThat(registry.image().instances()).as("nobody is removed").isEqualTo(6 + 24);
        }

        @Test
        void hasThoseHeldWhoLapsedFirst() {
            registry.advance(TTL_MILLIS);
            for (LeaseRef lease : cut) {
                registry.renew(heard.toArray(LeaseRef[]::new));
                registry.expire(lease);
            }
            assertThat(registry.image().holds()).hasSize(3);
            assertThat(registry.healthy("payments")).hasSize(2);
        }

        @Test
        void hasTheOneHeldWhoseTtlIsShort() {
            cut.add(registry.register(register(inZone("zone-a", spec("quick/i-0", 3_000, REMOVE_AFTER_MILLIS)))));
            passAndExpire(3_000);
            assertThat(registry.healthy("quick")).isEmpty();
            passAndExpire(TTL_MILLIS - 3_000);
            assertThat(registry.healthy("quick")).containsExactly("i-0");
        }

        @Test
        void doesNotHaveAServiceHeldThatGoesOnElsewhere() {
            for (int i = 0; i < 2; i++) {
                heard.add(registry.register(register(inZone("zone-b", spec("orders/far-" + i)))));
            }
            passAndExpire(TTL_MILLIS);
            assertThat(registry.holds("payments")).isTrue();
            assertThat(registry.holds("orders")).as("half of it is alive").isFalse();
            assertThat(registry.healthy("orders")).containsExactly("far-0", "far-1");
        }

        @Test
        void isHeldNoLongerWhenItComesBack() {
            passAndExpire(TTL_MILLIS);
            registry.renew(cut.toArray(LeaseRef[]::new));
            assertThat(registry.image().holds()).isEmpty();
            assertThat(registry.image().lapses()).isEmpty();
            assertThat(registry.healthy("payments")).hasSize(2);
        }

        @Test
        void leavesTheNextOneToBeJudgedForItself() {
            passAndExpire(TTL_MILLIS);
            heard.subList(0, 6).clear(); // the mail service stops; the others keep renewing
            passAndExpire(TTL_MILLIS);
            assertThat(registry.image().holds()).as("zone-b is not silent").hasSize(3);
            heard.clear();
            passAndExpire(TTL_MILLIS);
            assertThat(registry.image().holds()).as("a cut that rolls on").hasSize(7);
        }
    }

    @Nested
    class TheRegistryCutOff {
        @Test
        void holdsAllServicesWhateverTheirZones() {
            in("zone-a", "payments", 1);
            in("zone-b", "orders", 1);
            in("", "users", 3);
            passAndExpire(TTL_MILLIS);
            assertThat(registry.image().holds()).hasSize(3);
            assertThat(registry.healthy("users")).hasSize(3);
        }

        @Test
        void isNotDisprovedByWhoNeverLapses() {
            in("", "payments", 3);
            in("", "orders", 3);
            registry.registerMany("printers", 20, InstanceSpec.NO_TTL, REMOVE_AFTER_MILLIS);
            passAndExpire(TTL_MILLIS);
            assertThat(registry.image().holds()).hasSize(2);
        }

        @Test
        void isNotBelievedForFewerThanTheLeastLapses() {
            in("", "payments", 2);
            in("", "orders", 2);
            passAndExpire(TTL_MILLIS);
            assertThat(registry.image().holds()).isEmpty();
        }

        @Test
        void isNotBelievedWhereTheGovernorIsOff() {
            LoggedRegistry bold =
                    LoggedRegistry.started(new ClusterSettings(5_000, 600_000, 1_000, 100, 1_000, 100, 1, MAX_HOLD));
            bold.apply(new RaiseFeatureLevel(bold.term(), FeatureLevel.SILENT_PLACES));
            bold.registerMany("payments", 9, TTL_MILLIS, 0);
            bold.advance(TTL_MILLIS);
            bold.expireAll();
            assertThat(bold.image().services()).isEmpty();
        }
    }

    @Nested
    class ARegistryOfOneService {
        private final List<LeaseRef> payments = in("", "payments", 8);

        @Test
        void believesInACutWhereItCannotTell() {
            heard.addAll(payments.subList(0, 2));
            passAndExpire(TTL_MILLIS);
            assertThat(registry.holds("payments")).isTrue();
            assertThat(registry.healthy("payments")).hasSize(8);
        }

        @Test
        void holdsNothingWhenThoseWhoReplaceTheDeadAreThere() {
            pass(1_000);
            for (int i = 0; i < 5; i++) {
                heard.add(registry.register("payments/new-" + i));
            }
            passAndExpire(TTL_MILLIS);
            assertThat(registry.holds("payments")).isFalse();
            assertThat(registry.healthy("payments")).hasSize(5);
        }

        @Test
        void countsThoseWhoWereThereBeforeAsPartOfWhatThereWas() {
            heard.addAll(in("", "payments", 5, "old-"));
            pass(2 * TTL_MILLIS / 3);
            registry.renew(payments.toArray(LeaseRef[]::new));
            pass(2 * TTL_MILLIS / 3);
            passAndExpire(TTL_MILLIS);
            assertThat(registry.holds("payments")).as("five of thirteen").isTrue();
        }

        @Test
        void endsTheHoldWhenAsManyAreAliveAsHalfOfWhatThereWas() {
            passAndExpire(TTL_MILLIS);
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
        void givesThoseWhoAreStillToComeBackTheirTime() {
            passAndExpire(TTL_MILLIS);
            passAndExpire(2 * REMOVE_AFTER_MILLIS);
            registry.renew(payments.subList(0, 4).toArray(LeaseRef[]::new));
            heard.addAll(payments.subList(0, 4));
            assertThat(registry.holds("payments")).isFalse();
            passAndExpire(REMOVE_AFTER_MILLIS - 1);
            assertThat(registry.image().instances()).isEqualTo(8);
            passAndExpire(1);
            assertThat(registry.image().instances()).isEqualTo(4);
        }

        @Test
        void isNotHeldAgainByTheSameLapses() {
            passAndExpire(TTL_MILLIS);
            registry.apply(new ReleaseHold(service("payments")));
            registry.expireAll();
            assertThat(registry.holds("payments")).isFalse();
            assertThat(registry.healthy("payments")).isEmpty();
        }
    }

    @Nested
    class WhenTheLevelRises {
        private final LoggedRegistry older = LoggedRegistry.started();

        @Test
        void aHoldThatBeganBeforeEndsAsItWasTo() {
            List<LeaseRef> leases = older.registerMany("payments", 8, TTL_MILLIS, REMOVE_AFTER_MILLIS);
            older.registerMany("orders", 1, InstanceSpec.NO_TTL, REMOVE_AFTER_MILLIS);
            older.advance(TTL_MILLIS);
            older.expire(leases);
            older.apply(new RaiseFeatureLevel(older.term(), FeatureLevel.SILENT_PLACES));
            older.restart();
            older.renew(leases.subList(0, 7).toArray(LeaseRef[]::new));
            assertThat(older.holds("payments")).isTrue();
            older.renew(leases.get(7));
            assertThat(older.holds("payments")).isFalse();
        }

        @Test
        void lapsesOfBeforeCountForTheWholeRegistry() {
            List<LeaseRef> leases = older.registerMany("payments", 8, TTL_MILLIS, 0);
            older.advance(TTL_MILLIS);
            older.expire(leases.subList(0, 4));
            older.apply(new RaiseFeatureLevel(older.term(), FeatureLevel.SILENT_PLACES));
            older.expire(leases.subList(4, 5));
            assertThat(older.holds("payments")).isTrue();
        }
    }

    @Test
    void whoLeavesInGoodOrderIsNoLapse() {
        List<LeaseRef> payments = in("", "payments", 8);
        for (int i = 0; i < 6; i++) {
            registry.apply(deregister("payments/i-" + i, payments.get(i).id()));
        }
        passAndExpire(TTL_MILLIS);
        assertThat(registry.image().holds()).as("two lapses are no storm").isEmpty();
    }

    private void raise() {
        registry.apply(new RaiseFeatureLevel(registry.term(), FeatureLevel.SILENT_PLACES));
    }

    private List<LeaseRef> in(String zone, String service, int count) {
        return in(zone, service, count, "i-");
    }

    private List<LeaseRef> in(String zone, String service, int count, String prefix) {
        List<LeaseRef> leases = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            leases.add(registry.register(register(inZone(zone, spec(service + '/' + prefix + i)))));
        }
        return leases;
    }

    /** Advances time, renewing only the leases in {@code heard}. */
    private void pass(long millis) {
        for (long left = millis; left > 0; left -= 1_000) {
            registry.advance(Math.min(left, 1_000));
            registry.renew(heard.toArray(LeaseRef[]::new));
        }
    }

    private void passAndExpire(long millis) {
        pass(millis);
        registry.expireAll();
    }
}
