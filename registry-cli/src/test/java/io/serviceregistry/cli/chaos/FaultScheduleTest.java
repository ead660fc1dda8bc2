package io.serviceregistry.cli.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.cli.chaos.application.ApplicationContainers;
import io.serviceregistry.cli.chaos.application.FaultScope;
import io.serviceregistry.cli.chaos.application.OutageEvent;
import io.serviceregistry.cli.compose.ComposeContainer;
import io.serviceregistry.cli.compose.ContainerFault;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FaultScheduleTest {
    private static final List<ContainerFault> KINDS = List.of(
            ContainerFault.PAUSE,
            ContainerFault.QUORUM,
            ContainerFault.OUTAGE,
            ContainerFault.APP_KILL,
            ContainerFault.APP_STOP,
            ContainerFault.APP_PAUSE,
            ContainerFault.APP_ISOLATE);

    @ParameterizedTest
    @CsvSource({"2, 7", "3, 7", "5, 9"})
    void everySeedInterruptsEveryContainer(int replicas, int faults) {
        List<ComposeContainer> stock = containers("stock", replicas);
        for (int seed = 0; seed < 200; seed++) {
            assertThat(schedule(stock, seed).cover(List.of(stock)))
                    .as("seed %d", seed)
                    .hasSize(faults)
                    .filteredOn(entry -> entry.kind() != ContainerFault.APP_ISOLATE)
                    .flatMap(entry -> entry.group().containers())
                    .containsAll(stock);
        }
    }

    @Test
    void aWorkerTakesNoKindOfFaultAwayFromAService() {
        List<ComposeContainer> stock = containers("stock", 2);
        List<ComposeContainer> all =
                Stream.concat(stock.stream(), containers("worker", 3).stream()).toList();
        for (int seed = 0; seed < 200; seed++) {
            assertThat(schedule(all, seed).cover(List.of(stock)))
                    .as("seed %d", seed)
                    .filteredOn(entry -> entry.group().name().startsWith("stock"))
                    .map(FaultSchedule.Entry::kind)
                    .containsAll(KINDS.stream()
                            .filter(ContainerFault::hitsApplication)
                            .toList());
        }
    }

    @Test
    void aPauseThatNoCallNoticesReachesEveryReplicaOfItsServiceOnce() {
        List<ComposeContainer> stock = containers("stock", 5);
        List<ComposeContainer> payments = containers("payments", 2);
        List<ComposeContainer> all =
                Stream.concat(payments.stream(), stock.stream()).toList();
        List<List<ComposeContainer>> services = List.of(payments, stock);
        for (int seed = 0; seed < 200; seed++) {
            FaultSchedule schedule = schedule(all, seed);
            List<FaultSchedule.Entry> faults = new ArrayList<>(schedule.cover(services));
            faults.removeIf(entry -> !entry.group().name().startsWith("stock"));
            int planned = faults.size();
            for (int i = 0; i < faults.size(); i++) {
                schedule.findRepetition(faults.get(i), services).ifPresent(faults::add);
            }
            assertThat(faults)
                    .as("seed %d", seed)
                    .hasSize(planned + 4)
                    .filteredOn(entry -> entry.kind() == ContainerFault.APP_PAUSE)
                    .flatMap(entry -> entry.group().containers())
                    .containsExactlyInAnyOrderElementsOf(stock);
        }
    }

    @Test
    void anExplicitNumberOfFaultsIsKeptAndASeedRepeatsThem() {
        List<ComposeContainer> stock = containers("stock", 9);
        assertThat(schedule(stock, 7).draw(4))
                .hasSize(4)
                .isEqualTo(schedule(stock, 7).draw(4));
    }

    private static FaultSchedule schedule(List<ComposeContainer> containers, int seed) {
        List<ApplicationContainers.Group> groups = containers.stream()
                .map(one -> new ApplicationContainers.Group(one.name(), List.of(one)))
                .toList();
        return new FaultSchedule(
                KINDS,
                List.of(FaultScope.REPLICA),
                List.of(OutageEvent.NOTHING),
                scope -> groups,
                new SplittableRandom(seed));
    }

    private static List<ComposeContainer> containers(String service, int replicas) {
        return IntStream.range(0, replicas)
                .mapToObj(i -> new ComposeContainer(
                        service + i, service + i, "shop", service, "running", Set.of(), Set.of(), "", Set.of(), 0, 0))
                .toList();
    }
}
