package io.serviceregistry.node.storage.disk;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DiskBacklogTrackerTest {
    private final DiskBacklogTracker backlog = new DiskBacklogTracker();

    @Test
    void ageIsZeroWhileNothingIsPending() {
        backlog.observe(0, 5, 5);
        backlog.observe(100, 9, 9);

        assertThat(backlog.ageNanos(100)).isZero();
    }

    @Test
    void ageCountsFromTheFirstPollOfTheOldestOperation() {
        backlog.observe(0, 5, 5);
        backlog.observe(100, 6, 5);
        backlog.observe(200, 9, 5);

        assertThat(backlog.ageNanos(250)).isEqualTo(150);
        assertThat(backlog.awaited()).isEqualTo(6);
    }

    @Test
    void ageRestartsWhenTheOldestOperationCompletes() {
        backlog.observe(0, 6, 5);
        backlog.observe(100, 9, 6);

        assertThat(backlog.ageNanos(150)).isEqualTo(50);
        assertThat(backlog.awaited()).isEqualTo(9);
    }

    @Test
    void ignoresAbandonedOperations() {
        backlog.observe(0, 10, 5); // entries 8 to 10 are truncated afterwards
        backlog.observe(100, 7, 7);

        assertThat(backlog.ageNanos(100)).isZero();
    }
}
