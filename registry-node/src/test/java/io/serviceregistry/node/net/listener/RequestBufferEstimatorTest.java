package io.serviceregistry.node.net.listener;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RequestBufferEstimatorTest {
    private final RequestBufferEstimator fragments = new RequestBufferEstimator();

    @Test
    void oneByteRetainsItsWholeFragment() {
        add(3, 2_000);

        assertThat(fragments.retainLast(2_001)).isEqualTo(4_000);
        assertThat(fragments.retainLast(1)).isEqualTo(2_000);
        assertThat(fragments.retainLast(0)).isZero();
    }

    @Test
    void oneByteRetainsTheSmallFragmentsThatGrpcMayHaveCoalesced() {
        add(1_000, 1_000);
        assertThat(fragments.retainLast(1)).isEqualTo(1_000_000);

        add(10_000, 1_000);
        assertThat(fragments.retainLast(1)).as("but no more than it joins").isLessThan(1 << 20);
    }

    @Test
    void smallFragmentsAreDroppedIfNothingIsRetainedOrALargeOneFollows() {
        add(10, 1_000);
        assertThat(fragments.retainLast(0)).isZero();
        add(1, 1_000);
        assertThat(fragments.retainLast(1)).isEqualTo(1_000);

        add(1, 2_000);
        assertThat(fragments.retainLast(1)).isEqualTo(2_000);
        add(1, 1_000);
        assertThat(fragments.retainLast(1)).isEqualTo(1_000);
    }

    private void add(int count, int size) {
        for (int i = 0; i < count; i++) {
            fragments.add(size);
        }
    }
}
