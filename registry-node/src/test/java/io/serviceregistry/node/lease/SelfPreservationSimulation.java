package io.serviceregistry.node.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.cluster.AdoptSettings;
import io.serviceregistry.node.core.cluster.RaiseFeatureLevel;
import io.serviceregistry.node.core.command.Barrier;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.LogEntryHeader;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.common.ClusterSettings;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.lease.BeginTerm;
import io.serviceregistry.node.core.state.RegistryState;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.SeededProperty;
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
class SelfPreservationSimulation {
    private static final int SEEDS = 40;
    private static final long STEP_MILLIS = 250;
    private static final long[] TTLS = {3_000, 10_000, 15_000, 30_000};
    private static final long LONGEST_TTL = 30_000;
    private static final int RESTART_EVERY = 16; // log entries

    /** Margin for an expiry to be applied. It is small because the leader checks at every step and its grace period is over. */
    private static final long SLACK_MILLIS = 2_000;

    private static final long REMOVE_AFTER_MILLIS = Fixtures.REMOVE_AFTER_MILLIS;

    @Test
    void preservesTheServicesOfAPartitionedZoneUntilItRecovers() {
        SeededProperty.check(SelfPreservationSimulation.class, SEEDS, seed -> {
            Fleet fleet = new Fleet(seed);
            fleet.populate(0);
            fleet.partitionAndHeal(client -> client.zone.equals("zone-0"));
        });
    }

    @Test
    void preservesAllServicesWhileTheRegistryIsPartitioned() {
        SeededProperty.check(SelfPreservationSimulation.class, SEEDS, seed -> {
            Fleet fleet = new Fleet(seed);
            fleet.populate(1);
            fleet.partitionAndHeal(client -> true);
        });
    }

    @Test
    void preservesAllServicesIfTheirTtlsDifferWidely() {
        SeededProperty.check(SelfPreservationSimulation.class, SEEDS / 4, seed -> {
            Fleet fleet = new Fleet(seed, FeatureLevel.NEWEST, 15_000, 90_000);
            fleet.populate(1);
            fleet.unreachable = client -> true;

            fleet.runFor(15_000 + SLACK_MILLIS);
            assertThat(fleet.image().preserved()).hasSize(4);

            fleet.runFor(90_000);
            assertThat(fleet.image().preserved()).hasSize(8);
            assertThat(fleet.image().instances()).isEqualTo(fleet.clients.size());
        });
    }

    @Test
    void killingInstancesOfOneServiceTriggersNoSelfPreservation() {
        SeededProperty.check(SelfPreservationSimulation.class, SEEDS, seed -> {
            Fleet fleet = new Fleet(seed);
            fleet.populate(1);
            int service = fleet.random.nextInt(Fleet.SERVICES);
            fleet.clients.removeIf(client -> client.service == service && fleet.random.nextInt(8) > 0);
            fleet.runFor(fleet.random.nextLong(20_000));
            for (int i = fleet.random.nextInt(6); i > 0; i--) {
                fleet.add(service, "new-" + i, "zone-" + i % Fleet.ZONES);
            }
            fleet.runFor(LONGEST_TTL + REMOVE_AFTER_MILLIS + SLACK_MILLIS);
            assertThat(fleet.everPreserved).isFalse();
            assertThat(fleet.image().instances())
                    .as("the dead left at their time")
                    .isEqualTo(fleet.clients.size());
        });
    }

    @Test
    void preservesTheOnlyServiceUntilHalfOfItsInstancesAreReplaced() {
        SeededProperty.check(SelfPreservationSimulation.class, SEEDS, seed -> {
            Fleet fleet = new Fleet(seed);
            int initial = 6 + fleet.random.nextInt(20);
            for (int i = 0; i < initial; i++) {
                fleet.add(0, "old-" + i, "zone-" + i % Fleet.ZONES);
            }
            fleet.runFor(LONGEST_TTL);
            fleet.clients.clear();
            fleet.runFor(LONGEST_TTL);

            for (int alive = 0; 2 * alive < initial; alive++) {
                assertThat(fleet.image().preserved())
                        .as("%s alive of %s", alive, initial)
                        .hasSize(1);
                fleet.add(0, "new-" + alive, "zone-0");
                fleet.runFor(fleet.random.nextLong(2_000));
            }

            assertThat(fleet.image().preserved()).isEmpty();
            fleet.runFor(REMOVE_AFTER_MILLIS + SLACK_MILLIS);
            assertThat(fleet.image().instances()).isEqualTo(fleet.clients.size());
        });
    }

    /** A client that renews its lease every third of the TTL. */
    private static final class Client {
        private final int service;
        private final String zone;
        private final InstanceKey key;
        private final long ttlMillis;
        private final long leaseId;
        private long renewsAtMillis;

        private Client(int service, String zone, InstanceKey key, long ttlMillis, long leaseId, long renewsAtMillis) {
            this.service = service;
            this.zone = zone;
            this.key = key;
            this.ttlMillis = ttlMillis;
            this.leaseId = leaseId;
            this.renewsAtMillis = renewsAtMillis;
        }
    }

    private static final class Fleet {
        static final int SERVICES = 6;
        static final int ZONES = 3;

        private final SplittableRandom random;
        private final long[] ttls;
        private final RegistryState state = new RegistryState(StateImage.empty());
        private RegistryState restarting = new RegistryState(StateImage.empty());
        private final LeaseExpirer expirer = new LeaseExpirer();
        private final OverrideAndGrantExpirer timedExpirer = new OverrideAndGrantExpirer();
        private final List<Client> clients = new ArrayList<>();
        private Predicate<Client> unreachable = client -> false;
        private long nowMillis = 1_000;
        private long logIndex;
        private boolean everPreserved;

        Fleet(long seed) {
            this(seed, seed % 2 == 0 ? FeatureLevel.PARTITION_DETECTION : FeatureLevel.NEWEST, TTLS);
        }

        Fleet(long seed, int level, long... ttls) {
            this.ttls = ttls;
            random = new SplittableRandom(seed);
            apply(new AdoptSettings(ClusterSettings.DEFAULT));
            apply(new RaiseFeatureLevel(1, level));
            apply(new BeginTerm(1));
            expirer.beginTerm(1, this::view);
            timedExpirer.beginTerm(1, this::view);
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
            runFor(2 * LONGEST_TTL);
        }

        void add(int service, String id, String zone) {
            long ttlMillis = ttls[service % ttls.length];
            InstanceKey key = Fixtures.key("s" + service + "/" + id);
            CommandOutcome outcome = apply(Fixtures.register(
                    Fixtures.inZone(zone, Fixtures.spec("s" + service + "/" + id, ttlMillis, REMOVE_AFTER_MILLIS))));
            long leaseId = ((CommandOutcome.Registered) outcome).leaseId();
            clients.add(new Client(service, zone, key, ttlMillis, leaseId, nowMillis + random.nextLong(ttlMillis / 3)));
        }

        /**
         * Partitions the given clients, checks that exactly the services that lost a majority of instances enter self-preservation, then
         * heals the partition and checks that all instances recover.
         */
        void partitionAndHeal(Predicate<Client> partitioned) {
            int instances = clients.size();
            unreachable = partitioned;
            runFor(LONGEST_TTL + SLACK_MILLIS);
            for (ServiceKey service : image().services().keySet()) {
                List<Client> all = clients.stream()
                        .filter(client -> client.key.service().equals(service))
                        .toList();
                long lost = all.stream().filter(partitioned).count();
                boolean needed = 2 * lost > all.size();
                assertThat(view().isPreserved(service))
                        .as("%s lost %s of %s", service, lost, all.size())
                        .isEqualTo(needed);
                assertThat(view().instancesOf(service).stream().filter(InstanceView::isOffered))
                        .hasSize((int) (needed ? all.size() : all.size() - lost));
            }
            runFor(random.nextLong(REMOVE_AFTER_MILLIS - LONGEST_TTL - 2 * SLACK_MILLIS));
            unreachable = client -> false;
            runFor(LONGEST_TTL / 3 + SLACK_MILLIS);
            assertThat(image().preserved()).isEmpty();
            assertThat(image().instances()).isEqualTo(instances);
            assertThat(image().services().values()).allMatch(service -> service.lapsed() == 0);
        }

        void runFor(long millis) {
            for (long end = nowMillis + millis; nowMillis < end; ) {
                nowMillis += STEP_MILLIS;
                List<Command> commands = new ArrayList<>();
                long[] renewing = clients.stream()
                        .filter(client -> client.renewsAtMillis <= nowMillis && !unreachable.test(client))
                        .peek(client -> client.renewsAtMillis = nowMillis + client.ttlMillis / 3)
                        .mapToLong(client -> client.leaseId)
                        .toArray();
                if (renewing.length > 0) {
                    commands.add(Fixtures.renew(renewing));
                }
                commands.addAll(expirer.dueCommands(view(), nowMillis));
                commands.addAll(timedExpirer.dueCommands(view(), nowMillis));
                if (commands.isEmpty()) {
                    commands.add(new Barrier()); // advances registry time, as a real leader would
                }
                commands.forEach(this::apply);
                everPreserved |= !image().preserved().isEmpty();
            }
            StateInvariants.check(image());
        }

        private CommandOutcome apply(Command command) {
            LogEntryHeader header = new LogEntryHeader(1, ++logIndex, 1, nowMillis);
            LoggedCommand logged = LoggedCommand.internal(command);
            if (logIndex % RESTART_EVERY == 0) {
                restarting = new RegistryState(restarting.image());
            }
            restarting.beginEntry(header);
            restarting.apply(logged);
            state.beginEntry(header);
            RegistryState.ApplyResult applied = state.apply(logged);
            if (applied.changes() != null) {
                expirer.onChanges(List.of(applied.changes()), new CatalogView(state.image()));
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
