package io.serviceregistry.node.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.command.AdoptSettings;
import io.serviceregistry.node.core.command.Barrier;
import io.serviceregistry.node.core.command.BeginTerm;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.EntryHeader;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.command.Outcome;
import io.serviceregistry.node.core.command.RaiseFeatureLevel;
import io.serviceregistry.node.core.model.ClusterSettings;
import io.serviceregistry.node.core.model.FeatureLevel;
import io.serviceregistry.node.core.model.InstanceKey;
import io.serviceregistry.node.core.model.InstanceView;
import io.serviceregistry.node.core.model.ServiceKey;
import io.serviceregistry.node.core.state.RegistryState;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.Seeds;
import io.serviceregistry.node.testkit.StateInvariants;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/**
 * Simulates services of many sizes, zones and TTLs with renewing clients and one leader. Checks that self-preservation starts after a
 * partition, but not in normal operation. A second state, restarted frequently, must keep the same digest as the leader's.
 */
class StormSimulation {
    private static final int SEEDS = 40;
    private static final long STEP_MILLIS = 250;
    private static final long[] TTLS = {3_000, 10_000, 15_000, 30_000};
    private static final long LONGEST_TTL = 30_000;
    private static final int RESTART_EVERY = 16; // log entries

    /** Margin for an expiry to be applied. It is small because the leader checks at every step and its grace period is over. */
    private static final long SLACK_MILLIS = 2_000;

    private static final long REMOVE_AFTER_MILLIS = Fixtures.REMOVE_AFTER_MILLIS;

    @Test
    void aZoneThatIsCutOffKeepsTheServicesThatLiveThereAndComesBackWhole() {
        Seeds.check(StormSimulation.class, SEEDS, seed -> {
            Town town = new Town(seed);
            town.populate(0);
            town.cutAndHealed(holder -> holder.zone.equals("zone-0"));
        });
    }

    @Test
    void aRegistryThatIsCutOffKeepsAllServicesAndTheyComeBackWhole() {
        Seeds.check(StormSimulation.class, SEEDS, seed -> {
            Town town = new Town(seed);
            town.populate(1);
            town.cutAndHealed(holder -> true);
        });
    }

    @Test
    void aServiceIsRedeployedOrMadeSmallerByKillingAndNothingIsHeld() {
        Seeds.check(StormSimulation.class, SEEDS, seed -> {
            Town town = new Town(seed);
            town.populate(1);
            int service = town.random.nextInt(Town.SERVICES);
            town.holders.removeIf(holder -> holder.service == service && town.random.nextInt(8) > 0);
            town.live(town.random.nextLong(20_000));
            for (int i = town.random.nextInt(6); i > 0; i--) {
                town.add(service, "new-" + i, "zone-" + i % Town.ZONES);
            }
            town.live(LONGEST_TTL + REMOVE_AFTER_MILLIS + SLACK_MILLIS);
            assertThat(town.everHeld).isFalse();
            assertThat(town.image().instances())
                    .as("the dead left at their time")
                    .isEqualTo(town.holders.size());
        });
    }

    @Test
    void theOnlyServiceIsHeldUntilAsManyAreAliveAsHalfOfWhatThereWas() {
        Seeds.check(StormSimulation.class, SEEDS, seed -> {
            Town town = new Town(seed);
            int had = 6 + town.random.nextInt(20);
            for (int i = 0; i < had; i++) {
                town.add(0, "old-" + i, "zone-" + i % Town.ZONES);
            }
            town.live(LONGEST_TTL);
            town.holders.clear();
            town.live(LONGEST_TTL);

            for (int alive = 0; 2 * alive < had; alive++) {
                assertThat(town.image().holds())
                        .as("%s alive of %s", alive, had)
                        .hasSize(1);
                town.add(0, "new-" + alive, "zone-0");
                town.live(town.random.nextLong(2_000));
            }

            assertThat(town.image().holds()).isEmpty();
            town.live(REMOVE_AFTER_MILLIS + SLACK_MILLIS);
            assertThat(town.image().instances()).isEqualTo(town.holders.size());
        });
    }

    /** A client that renews its lease every third of the TTL. */
    private static final class Holder {
        private final int service;
        private final String zone;
        private final InstanceKey key;
        private final long ttlMillis;
        private final long leaseId;
        private long renewsAtMillis;

        private Holder(int service, String zone, InstanceKey key, long ttlMillis, long leaseId, long renewsAtMillis) {
            this.service = service;
            this.zone = zone;
            this.key = key;
            this.ttlMillis = ttlMillis;
            this.leaseId = leaseId;
            this.renewsAtMillis = renewsAtMillis;
        }
    }

    private static final class Town {
        static final int SERVICES = 6;
        static final int ZONES = 3;

        private final SplittableRandom random;
        private final RegistryState state = new RegistryState(StateImage.empty());
        private RegistryState restarting = new RegistryState(StateImage.empty());
        private final LeaseExpirer expirer = new LeaseExpirer();
        private final DueEnder ender = new DueEnder();
        private final List<Holder> holders = new ArrayList<>();
        private Predicate<Holder> silent = holder -> false;
        private long nowMillis = 1_000;
        private long logIndex;
        private boolean everHeld;

        Town(long seed) {
            random = new SplittableRandom(seed);
            apply(new AdoptSettings(ClusterSettings.DEFAULT));
            apply(new RaiseFeatureLevel(1, FeatureLevel.SILENT_PLACES));
            apply(new BeginTerm(1));
            expirer.beginTerm(1, this::view);
            ender.beginTerm(1, this::view);
        }

        /**
         * Registers services of random sizes, with at least {@code atLeast} instances in every zone. Some services are concentrated in one
         * zone.
         */
        void populate(int atLeast) {
            for (int service = 0; service < SERVICES; service++) {
                int home = random.nextInt(2 * ZONES);
                for (int zone = 0; zone < ZONES; zone++) {
                    int more = home == zone ? 3 + random.nextInt(8) : home < ZONES ? 0 : random.nextInt(4);
                    for (int i = 0; i < atLeast + more; i++) {
                        add(service, zone + "-" + i, "zone-" + zone);
                    }
                }
            }
            // filler, so that each zone has enough instances and services to detect a mass expiry
            for (int i = 0; i < 5; i++) {
                add(SERVICES, "z-" + i, "zone-0");
                add(SERVICES + 1, "z-" + i, "zone-1");
            }
            live(2 * LONGEST_TTL);
        }

        void add(int service, String id, String zone) {
            long ttlMillis = TTLS[service % TTLS.length];
            InstanceKey key = Fixtures.key("s" + service + "/" + id);
            Outcome outcome = apply(Fixtures.register(
                    Fixtures.inZone(zone, Fixtures.spec("s" + service + "/" + id, ttlMillis, REMOVE_AFTER_MILLIS))));
            long leaseId = ((Outcome.Registered) outcome).leaseId();
            holders.add(new Holder(service, zone, key, ttlMillis, leaseId, nowMillis + random.nextLong(ttlMillis / 3)));
        }

        /**
         * Partitions the given clients, checks that exactly the services that lost a majority of instances enter self-preservation, then
         * heals the partition and checks that all instances recover.
         */
        void cutAndHealed(Predicate<Holder> cut) {
            int instances = holders.size();
            silent = cut;
            live(LONGEST_TTL + SLACK_MILLIS);
            for (ServiceKey service : image().services().keySet()) {
                List<Holder> all = holders.stream()
                        .filter(holder -> holder.key.service().equals(service))
                        .toList();
                long lost = all.stream().filter(cut).count();
                boolean needed = 2 * lost > all.size();
                assertThat(view().holds(service))
                        .as("%s lost %s of %s", service, lost, all.size())
                        .isEqualTo(needed);
                assertThat(view().instancesOf(service).stream().filter(InstanceView::answersAsHealthy))
                        .hasSize((int) (needed ? all.size() : all.size() - lost));
            }
            live(random.nextLong(REMOVE_AFTER_MILLIS - LONGEST_TTL - 2 * SLACK_MILLIS));
            silent = holder -> false;
            live(LONGEST_TTL / 3 + SLACK_MILLIS);
            assertThat(image().holds()).isEmpty();
            assertThat(image().instances()).isEqualTo(instances);
            assertThat(image().services().values()).allMatch(service -> service.lapsed() == 0);
        }

        void live(long millis) {
            for (long end = nowMillis + millis; nowMillis < end; ) {
                nowMillis += STEP_MILLIS;
                List<Command> commands = new ArrayList<>();
                long[] renewing = holders.stream()
                        .filter(holder -> holder.renewsAtMillis <= nowMillis && !silent.test(holder))
                        .peek(holder -> holder.renewsAtMillis = nowMillis + holder.ttlMillis / 3)
                        .mapToLong(holder -> holder.leaseId)
                        .toArray();
                if (renewing.length > 0) {
                    commands.add(Fixtures.renew(renewing));
                }
                commands.addAll(expirer.due(view(), nowMillis));
                commands.addAll(ender.due(view(), nowMillis));
                if (commands.isEmpty()) {
                    commands.add(new Barrier()); // advances registry time, as a real leader would
                }
                commands.forEach(this::apply);
                everHeld |= !image().holds().isEmpty();
            }
            StateInvariants.check(image());
        }

        private Outcome apply(Command command) {
            EntryHeader header = new EntryHeader(1, ++logIndex, 1, nowMillis);
            LoggedCommand logged = LoggedCommand.internal(command);
            if (logIndex % RESTART_EVERY == 0) {
                restarting = new RegistryState(restarting.image());
            }
            restarting.beginEntry(header);
            restarting.apply(logged);
            state.beginEntry(header);
            RegistryState.Applied applied = state.apply(logged);
            if (applied.changes() != null) {
                expirer.changed(applied.changes());
            }
            assertThat(restarting.digest()).as("the digest after a restart").isEqualTo(state.digest());
            return applied.result().outcome();
        }

        private StateImage image() {
            return state.image();
        }

        private CatalogView view() {
            return new CatalogView(state.image());
        }
    }
}
