package io.serviceregistry.cli.chaos.application;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.serviceregistry.cli.chaos.probe.ProbeCall;
import io.serviceregistry.cli.chaos.probe.ProbePeriod;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Judges the faults that tests/chaos/run has recorded on a Docker engine. Other probe rates are approximated by sampling the recorded
 * calls, which ignores that the application would also eject instances at other times.
 */
class RecordedFaultsTest {
    private static final int RECORDED_RATE = 10;
    private static final int SEEDS = 20;

    static List<Path> recordings() throws IOException {
        try (Stream<Path> files = Files.list(Path.of("src/test/resources/chaos-recordings"))) {
            return files.sorted().toList();
        }
    }

    @ParameterizedTest
    @MethodSource("recordings")
    void theCulpritDoesNotDependOnTheProbeRate(Path file) throws IOException {
        List<FaultEvidence> faults = List.of(new ObjectMapper().readValue(file.toFile(), FaultEvidence[].class));
        List<String> expected = Files.readAllLines(Path.of("../tests/chaos/app/weaknesses.tsv")).stream()
                .map(line -> line.split("\t", -1))
                .filter(row -> file.getFileName().toString().startsWith(row[0] + '.'))
                .map(row -> row[2])
                .toList();
        assertThat(culprits(faults, RECORDED_RATE)).isEqualTo(expected);
        for (int rate : List.of(1, 2, 5, 50)) {
            for (int seed = 0; seed < SEEDS; seed++) {
                SplittableRandom random = new SplittableRandom(seed);
                List<FaultEvidence> sampled = faults.stream()
                        .map(fault -> sample(fault, rate, random))
                        .toList();
                // A sample of a few failed calls may contain none.
                if (hasFailedCalls(sampled) == hasFailedCalls(faults)) {
                    assertThat(culprits(sampled, rate))
                            .as("rate %d, seed %d", rate, seed)
                            .isEqualTo(expected);
                }
            }
        }
    }

    private static boolean hasFailedCalls(List<FaultEvidence> faults) {
        return faults.stream().anyMatch(fault -> fault.probe().summary().failed() > 0);
    }

    private static List<String> culprits(List<FaultEvidence> faults, int rate) {
        ChaosThresholds defaults = new ChaosThresholds(
                CallLimit.parse("", "0"),
                ChaosThresholds.defaultFailedInCrash(rate),
                false,
                CallLimit.parse("", "25%"),
                Duration.ofSeconds(5),
                Duration.ofSeconds(60));
        return faults.stream()
                .flatMap(fault -> FaultJudge.judge(fault, defaults).stream())
                .map(finding -> finding.remedy().culprit())
                .distinct()
                .toList();
    }

    /** Draws the calls of each second from those that were recorded in that second. */
    private static FaultEvidence sample(FaultEvidence fault, int rate, SplittableRandom random) {
        List<ProbeCall> calls = new ArrayList<>();
        fault.probe().calls().stream()
                .collect(Collectors.groupingBy(call -> call.startMillis() / 1000, TreeMap::new, Collectors.toList()))
                .values()
                .forEach(second -> random.ints(rate, 0, second.size())
                        .mapToObj(second::get)
                        .forEach(calls::add));
        return new FaultEvidence(
                fault.kind(),
                fault.meanwhile(),
                fault.wholeService(),
                fault.hitMillis(),
                fault.leftMillis(),
                fault.revertMillis(),
                fault.exits(),
                fault.shortfalls(),
                fault.callsRecovered(),
                fault.probeTimeoutMillis(),
                new ProbePeriod(fault.probe().fromMillis(), fault.probe().toMillis(), calls));
    }
}
