package io.serviceregistry.node.jvm;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HeapFreeRatiosTest {
    /** Repeats the resizing that G1 does when marking ends, in a heap that is always equally full at that point. */
    @ParameterizedTest
    @CsvSource({"200, 0.75", "200, 0.85", "200, 0.99", "4000, 0.75", "4000, 0.85"})
    void theHeapSettlesNearTwiceTheRetainedData(long initial, double occupancy) {
        long retained = 160;
        long heap = initial;
        for (int cycle = 0; cycle < 100; cycle++) {
            HeapFreeRatios ratios = HeapFreeRatios.towardsTarget(heap, retained, 32);
            assertThat(ratios.min()).isBetween(0, ratios.max());
            long usedPercent = (long) (100 * occupancy * heap);
            heap = Math.max(usedPercent / (100 - ratios.min()), Math.min(heap, usedPercent / (100 - ratios.max())));
        }

        assertThat((double) heap / retained).isBetween(1.4, 2.3);
    }

    @Test
    void aSmallHeapGrowsNoFasterThanWithTheLaunchersRatios() {
        assertThat(HeapFreeRatios.towardsTarget(48, 25, 128)).isEqualTo(HeapFreeRatios.INITIAL);
    }
}
