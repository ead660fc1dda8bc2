package io.serviceregistry.bench.soak;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntToDoubleFunction;
import org.junit.jupiter.api.Test;

class SoakVerdictTest {
    private final List<String> printed = new ArrayList<>();
    private final SoakVerdict verdict = new SoakVerdict(printed::add);

    @Test
    void failsIfANodeHasMoreConnectionsThanTheFleetCanAccountFor() {
        verdict.checkFleetConnections("n1", 602, 300);
        assertThat(verdict.conclude()).isEqualTo(SoakVerdict.UNDECIDED);

        verdict.checkFleetConnections("n1", 603, 300);
        assertThat(verdict.conclude()).isEqualTo(SoakVerdict.FAILED);
    }

    @Test
    void steadyLeakFails() {
        assertThat(judgeHeap(60, minute -> 100 + 0.25 * minute)).isEqualTo(SoakVerdict.FAILED);
        assertThat(printed).contains("FAILURE: sustained growth of n1 heap MiB: 106 / 109 / 112");
    }

    @Test
    void leakBelowALargerSawtoothFails() {
        assertThat(judgeHeap(60, minute -> 100 + 0.5 * minute + 20 * (minute % 7)))
                .isEqualTo(SoakVerdict.FAILED);
    }

    @Test
    void oneLeakedThreadForEachFaultFails() {
        sample("n1", NodeResource.THREADS, 60, minute -> 50 + Math.floorDiv(minute, 3));
        assertThat(verdict.conclude()).isEqualTo(SoakVerdict.FAILED);
    }

    @Test
    void bufferThatFillsDuringTheWarmUpIsFlat() {
        assertThat(judgeHeap(60, minute -> 30 + 4 * Math.min(minute, 22))).isEqualTo(SoakVerdict.PASSED);
        assertThat(printed.get(0)).contains("118 / 118 / 118", "flat");
    }

    @Test
    void bufferThatFillsAfterTheWarmUpAndStaysFlatPasses() {
        assertThat(judgeHeap(60, minute -> 30 + 4 * Math.min(minute, 35))).isEqualTo(SoakVerdict.PASSED);
        assertThat(printed.get(0)).contains("rose once");
    }

    @Test
    void sawtoothWithRisingSpikesPasses() {
        assertThat(judgeHeap(60, minute -> 100 + minute * (minute % 10))).isEqualTo(SoakVerdict.PASSED);
    }

    @Test
    void insignificantDriftPasses() {
        assertThat(judgeHeap(60, minute -> 100 + 0.1 * minute)).isEqualTo(SoakVerdict.PASSED);
    }

    @Test
    void longerRunDetectsTheSameDrift() {
        assertThat(judgeHeap(240, minute -> 100 + 0.1 * minute)).isEqualTo(SoakVerdict.FAILED);
    }

    @Test
    void shortRunSaysThatItCannotJudge() {
        assertThat(judgeHeap(49, minute -> 100 + minute)).isEqualTo(SoakVerdict.UNDECIDED);
        assertThat(printed.get(1)).startsWith("UNDECIDED").contains("too short to judge growth", "50 minutes");
    }

    @Test
    void runWithTooFewSamplesIsUndecided() {
        assertThat(verdict.conclude()).isEqualTo(SoakVerdict.UNDECIDED);
        verdict.add("n1", NodeResource.HEAP, Duration.ofHours(1), 100);
        assertThat(verdict.conclude()).isEqualTo(SoakVerdict.UNDECIDED);
    }

    @Test
    void lostWriteFailsEvenAShortRun() {
        verdict.fail("lost write");
        assertThat(judgeHeap(2, minute -> 100)).isEqualTo(SoakVerdict.FAILED);
    }

    @Test
    void onlyTheDiskOfARestartedNodeIsJudged() {
        sample("n2", NodeResource.HEAP, 60, minute -> minute);
        assertThat(judgeHeap(60, minute -> 100)).isEqualTo(SoakVerdict.PASSED);
        sample("n2", NodeResource.DISK, 60, minute -> minute);
        assertThat(verdict.conclude()).isEqualTo(SoakVerdict.FAILED);
    }

    @Test
    void leakOnAReplicaFails() {
        sample("r1", NodeResource.HEAP, 60, minute -> 100 + 0.25 * minute);

        assertThat(judgeHeap(60, minute -> 100)).isEqualTo(SoakVerdict.FAILED);
        assertThat(printed).contains("FAILURE: sustained growth of r1 heap MiB: 106 / 109 / 112");
    }

    @Test
    void massExpiryDoesNotHideALostWrite() {
        for (int i = 0; i < 1_000; i++) {
            verdict.fail("expired live lease: " + i);
        }
        verdict.fail("lost write: key");
        assertThat(printed).hasSize(21).endsWith("FAILURE: lost write: key");
    }

    private int judgeHeap(int minutes, IntToDoubleFunction value) {
        sample("n1", NodeResource.HEAP, minutes, value);
        return verdict.conclude();
    }

    private void sample(String node, NodeResource resource, int minutes, IntToDoubleFunction value) {
        for (int minute = 0; minute <= minutes; minute++) {
            verdict.add(node, resource, Duration.ofMinutes(minute), value.applyAsDouble(minute));
        }
    }
}
