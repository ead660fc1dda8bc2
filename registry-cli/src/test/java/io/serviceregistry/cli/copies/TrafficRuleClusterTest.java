package io.serviceregistry.cli.copies;

import static io.serviceregistry.node.boot.SharedFederation.EAST;
import static io.serviceregistry.node.boot.SharedFederation.WEST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.client.Check;
import io.serviceregistry.client.CheckStatus;
import io.serviceregistry.client.ClusterChoice;
import io.serviceregistry.client.EffectiveStatus;
import io.serviceregistry.client.InstanceFilter;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.ReportedStatus;
import io.serviceregistry.client.ServiceQuery;
import io.serviceregistry.node.boot.SharedFederation;
import io.serviceregistry.node.testkit.Shared;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks one table of instance states against every way to read a service: locally, with failover, and in a fresh and a stale mirror. */
class TrafficRuleClusterTest {
    /**
     * A service whose instances are numbered from 1.
     *
     * @param states one letter for each instance: Up, Warning, Critical, Drained, eXpired or Gone
     * @param traffic the instances that get traffic
     */
    private record Row(String name, String states, Set<Integer> traffic) {
        String service(String cluster) {
            return "traffic-" + cluster + '-' + name;
        }

        Set<Integer> expectedIn(String reader) {
            if (reader.startsWith(TrafficReader.PASSING)) {
                return traffic.stream()
                        .filter(number -> states.charAt(number - 1) == 'U')
                        .collect(Collectors.toSet());
            }
            return switch (reader) {
                case ServiceLookups.CONSUL_PASSING ->
                    traffic.stream()
                            .filter(number -> states.charAt(number - 1) != 'W')
                            .collect(Collectors.toSet());
                default -> traffic;
            };
        }
    }

    private static final List<Row> TABLE = List.of(
            new Row("up", "UU", first(2)),
            new Row("warning", "UW", first(2)),
            new Row("critical", "UC", first(1)),
            new Row("drained", "UD", first(1)),
            new Row("expired", "UUX", first(2)),
            new Row("few-alive", "UXXXXX", first(1)),
            new Row("none-alive", "XXXXX", first(5)),
            new Row("last-critical", "C", first(0)),
            new Row("last-drained", "D", first(0)),
            new Row("last-gone", "G", first(0)));

    /** Readers of the services that are registered in a cluster. */
    private record Column(String cluster, ClusterChoice choice, Map<String, TrafficReader> readers) {}

    @Test
    void everyReaderSelectsTheSameInstances(@Shared SharedFederation clusters, @TempDir Path directory)
            throws Exception {
        try (ServiceCopies copies = new ServiceCopies(directory, List.of(clusters.address(EAST)), null);
                RegistryClient west = RegistryClient.builder()
                        .addresses(clusters.address(WEST))
                        .build()) {
            Map<String, RegistryClient> clients = Map.of(EAST, copies.client(), WEST, west);
            ServiceLookups lookups = new ServiceLookups(copies.client(), clusters.http(EAST), clusters.dnsPort());
            List<Row> allUp = TABLE.stream()
                    .map(row -> new Row(
                            row.name(),
                            "U".repeat(row.states().length()),
                            first(row.states().length())))
                    .toList();
            enter(clients, allUp);
            List<Column> columns = new ArrayList<>();
            for (String cluster : List.of(EAST, WEST)) {
                for (ClusterChoice choice : List.of(
                        cluster.equals(EAST) ? ClusterChoice.DEFAULT : ClusterChoice.named(WEST),
                        ClusterChoice.failover(1))) {
                    Map<String, TrafficReader> readers = copies.follow(
                            choice,
                            TABLE.stream().map(row -> row.service(cluster)).toList());
                    readers.putAll(copies.followPassing(
                            choice,
                            TABLE.stream().map(row -> row.service(cluster)).toList()));
                    readers.putAll(lookups.of(choice));
                    columns.add(new Column(cluster, choice, readers));
                }
            }
            awaitTable(columns, allUp);

            enter(clients, TABLE);
            awaitTable(columns, TABLE);

            clusters.freeze(WEST);
            clusters.awaitStale(WEST);
            awaitTable(columns, TABLE);

            clusters.resume(WEST);
            enter(clients, allUp);
            awaitTable(columns, allUp);
        }
    }

    private static void enter(Map<String, RegistryClient> clients, List<Row> rows) {
        clients.forEach((cluster, client) -> rows.forEach(row -> {
            for (int number = 1; number <= row.states().length(); number++) {
                // Each service has its own zone, so that its expiries alone decide on self-preservation.
                InstanceSpec up =
                        TrafficReader.instance(row.service(cluster), number).withZone(row.name());
                switch (row.states().charAt(number - 1)) {
                    case 'W' -> client.register(up.withChecks(List.of(new Check("c", CheckStatus.WARNING))));
                    case 'C' -> client.register(up.withChecks(List.of(new Check("c", CheckStatus.CRITICAL))));
                    case 'D' -> client.register(up.withStatus(ReportedStatus.DRAINING));
                    case 'X' -> client.register(up.withLease(LeasePolicy.ofTtl(Duration.ofSeconds(2))));
                    case 'G' -> client.deregister(up.key());
                    default -> client.register(up.withLease(LeasePolicy.ofTtl(Duration.ofHours(1))));
                }
            }
        }));
        clients.forEach((cluster, client) -> rows.forEach(row -> eventually()
                .untilAsserted(() -> assertThat(client.allInstances(
                                ServiceQuery.of(row.service(cluster)).withFilter(InstanceFilter.ALL)))
                        .filteredOn(instance -> instance.status() == EffectiveStatus.LAPSED)
                        .hasSize(row.states().replaceAll("[^X]", "").length()))));
    }

    private static void awaitTable(List<Column> columns, List<Row> rows) {
        eventually().untilAsserted(() -> {
            List<String> differences = new ArrayList<>();
            columns.forEach(column -> rows.forEach(row -> TrafficReader.differences(
                            column.readers(), row.service(column.cluster()), row::expectedIn)
                    .forEach((cell, result) -> differences.add(
                            cell + (column.choice().isFailover() ? " with failover: " : ": ") + result))));
            assertThat(differences).isEmpty();
        });
    }

    private static ConditionFactory eventually() {
        return await().pollInSameThread().pollDelay(Duration.ZERO).atMost(Duration.ofMinutes(1));
    }

    private static Set<Integer> first(int count) {
        return IntStream.rangeClosed(1, count).boxed().collect(Collectors.toSet());
    }
}
