package io.serviceregistry.node.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.cluster.AdoptSettings;
import io.serviceregistry.node.core.cluster.RaiseFeatureLevel;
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
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/**
 * Simulates three zones in which batch jobs, spot instances and crash loops stop without deregistering. Checks that self-preservation stays
 * off for a day, starts if zones are then cut off, and ends after a mass expiry although the turnover continues.
 */
class TurnoverSimulation {
    private static final List<String> ZONES = List.of("a", "b", "c");
    private static final int LOCAL_SERVICES = 8;
    private static final long TTL_MILLIS = 15_000;
    private static final long LONG_TTL_MILLIS = 180_000;
    private static final long FOREVER = Long.MAX_VALUE;

    @Test
    void aDayOfTurnoverStartsNothingButAPartitionThatSpreadsDoes() {
        SeededProperty.check(TurnoverSimulation.class, 1, seed -> {
            Fleet fleet = new Fleet(seed);
            fleet.runFor(Duration.ofDays(1));
            assertThat(fleet.everPreserved).isEmpty();
            assertThat(fleet.stopped).as("instances that stopped").isGreaterThan(5_000);

            fleet.unreachable = zone -> zone.equals("a");
            fleet.runFor(Duration.ofSeconds(20));
            fleet.assertAllOffered("a-local-");
            fleet.runFor(Duration.ofMinutes(3));
            fleet.assertAllOffered("a-");
            assertThat(fleet.everPreserved).contains("a-slow").noneMatch(name -> name.matches("[bc]-.*"));

            fleet.unreachable = zone -> !zone.equals("c");
            fleet.runFor(Duration.ofSeconds(200));
            fleet.assertAllOffered("a-");
            fleet.assertAllOffered("b-");
            assertThat(fleet.everPreserved).contains("b-slow").noneMatch(name -> name.startsWith("c-local"));

            fleet.unreachable = zone -> false;
            fleet.runFor(Duration.ofSeconds(70));
            assertThat(fleet.image().preserved().keySet())
                    .noneMatch(key -> key.service().matches(".-(local-.*|slow)"));
            fleet.runFor(Duration.ofMinutes(10));
            assertThat(fleet.image().preserved()).isEmpty();
        });
    }

    @Test
    void turnoverDoesNotProlongAMassExpiry() {
        SeededProperty.check(TurnoverSimulation.class, 5, seed -> {
            Fleet fleet = new Fleet(seed);
            fleet.runFor(Duration.ofMinutes(2));
            for (int job = 0; job < 300; job++) {
                fleet.start("burst-" + job, "only", ZONES.get(job % ZONES.size()), TTL_MILLIS, 0);
            }
            fleet.runFor(Duration.ofMinutes(1));
            Set<String> preserved = Set.copyOf(fleet.everPreserved);
            assertThat(preserved).contains("burst-0");

            fleet.clients.removeIf(client -> client.service.equals("a-local-0"));
            fleet.runFor(Duration.ofSeconds(17));
            assertThat(fleet.offered("a-local-0")).isZero();
            fleet.runFor(Duration.ofMinutes(10));
            assertThat(fleet.everPreserved).isEqualTo(preserved);
            assertThat(fleet.image().preserved()).isEmpty();
        });
    }

    /** A client that renews its lease every third of the TTL, until it stops. */
    private static final class Client {
        private final String service;
        private final String zone;
        private final long ttlMillis;
        private final long leaseId;
        private final long stopsAtMillis;
        private long renewsAtMillis;

        private Client(String service, String zone, long ttlMillis, long leaseId, long stopsAtMillis) {
            this.service = service;
            this.zone = zone;
            this.ttlMillis = ttlMillis;
            this.leaseId = leaseId;
            this.stopsAtMillis = stopsAtMillis;
        }
    }

    private static final class Fleet {
        private final SplittableRandom random;
        private final RegistryState state = new RegistryState(StateImage.empty());
        private final LeaseExpirer expirer = new LeaseExpirer();
        private final OverrideAndGrantExpirer timedExpirer = new OverrideAndGrantExpirer();
        private final List<Client> clients = new ArrayList<>();
        private final Set<String> everPreserved = new TreeSet<>();
        private Predicate<String> unreachable = zone -> false;
        private long nowMillis = 1_000;
        private long logIndex;
        private int started;
        private int stopped;

        Fleet(long seed) {
            random = new SplittableRandom(seed);
            apply(new AdoptSettings(ClusterSettings.DEFAULT));
            apply(new RaiseFeatureLevel(1, FeatureLevel.NEWEST));
            apply(new BeginTerm(1));
            expirer.beginTerm(1, this::view);
            timedExpirer.beginTerm(1, this::view);
            for (String zone : ZONES) {
                for (int i = 0; i < 3 * LOCAL_SERVICES; i++) {
                    start(zone + "-local-" + i % LOCAL_SERVICES, "i-" + i, zone, TTL_MILLIS, FOREVER);
                }
                start(zone + "-slow", "i", zone, LONG_TTL_MILLIS, FOREVER);
            }
        }

        void runFor(Duration duration) {
            for (long end = nowMillis + duration.toMillis(); nowMillis < end; ) {
                nowMillis += 1_000;
                turnOver();
                renew();
                CatalogView view = view();
                expirer.dueCommands(view, nowMillis).forEach(this::apply);
                timedExpirer.dueCommands(view, nowMillis).forEach(this::apply);
                for (ServiceKey service : image().preserved().keySet()) {
                    everPreserved.add(service.service());
                }
            }
            StateInvariants.check(image());
        }

        private void turnOver() {
            long second = nowMillis / 1_000;
            String zone = ZONES.get(random.nextInt(ZONES.size()));
            if (random.nextInt(30) == 0) {
                start(zone + "-job-" + started, "only", zone, TTL_MILLIS, random.nextLong(60_000));
            }
            if (second % 600 == 0) { // parallel jobs that end together
                for (int job = random.nextInt(10); job >= 0; job--) {
                    start(zone + "-batch-" + started, "only", zone, TTL_MILLIS, 40_000);
                }
            }
            if (second % 900 == 300) { // a spot machine, which is reclaimed with all its instances
                long lifetimeMillis = random.nextLong(120_000, 240_000);
                for (int worker = 0; worker < 6; worker++) {
                    start(zone + "-worker-" + worker, "i-" + started, zone, TTL_MILLIS, lifetimeMillis);
                }
            }
            if (second % 40 == 0) { // crash loops that keep their instance id, and that get a new one
                start(zone + "-crashing", second % 80 == 0 ? "same" : "i-" + started, zone, TTL_MILLIS, 2_000);
            }
        }

        void start(String service, String id, String zone, long ttlMillis, long lifetimeMillis) {
            long stopsAtMillis = lifetimeMillis == FOREVER ? FOREVER : nowMillis + lifetimeMillis;
            if (unreachable.test(zone)) {
                return;
            }
            InstanceSpec spec = Fixtures.spec(service + "/" + id, ttlMillis, Fixtures.REMOVE_AFTER_MILLIS);
            CommandOutcome outcome = apply(
                    Fixtures.register(Fixtures.inZone(zone, Fixtures.atEndpoint("http://pod-" + started++, spec))));
            Client client = new Client(
                    service, zone, ttlMillis, ((CommandOutcome.Registered) outcome).leaseId(), stopsAtMillis);
            client.renewsAtMillis = nowMillis + random.nextLong(ttlMillis / 3);
            clients.add(client);
        }

        private void renew() {
            int running = clients.size();
            clients.removeIf(client -> client.stopsAtMillis <= nowMillis);
            stopped += running - clients.size();
            long[] leaseIds = new long[clients.size()];
            int count = 0;
            for (Client client : clients) {
                if (client.renewsAtMillis <= nowMillis && !unreachable.test(client.zone)) {
                    client.renewsAtMillis = nowMillis + client.ttlMillis / 3;
                    leaseIds[count++] = client.leaseId;
                }
            }
            apply(Fixtures.renew(Arrays.copyOf(leaseIds, count)));
        }

        /** Asserts that lookups return all instances of the permanent services whose names have the prefix. */
        void assertAllOffered(String prefix) {
            for (Client client : clients) {
                if (client.stopsAtMillis == FOREVER && client.service.startsWith(prefix)) {
                    assertThat(offered(client.service))
                            .as(client.service)
                            .isEqualTo(client.ttlMillis == LONG_TTL_MILLIS ? 1 : 3);
                }
            }
        }

        long offered(String service) {
            return view().instancesOf(Fixtures.service(service)).stream()
                    .filter(InstanceView::isOffered)
                    .count();
        }

        private CommandOutcome apply(Command command) {
            state.beginEntry(new LogEntryHeader(1, ++logIndex, 1, nowMillis));
            RegistryState.ApplyResult applied = state.apply(LoggedCommand.internal(command));
            if (applied.changes() != null) {
                expirer.onChanges(List.of(applied.changes()), view());
            }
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
