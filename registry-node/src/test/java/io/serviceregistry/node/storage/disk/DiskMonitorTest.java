package io.serviceregistry.node.storage.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.fault.FaultKind;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.ManualDisk;
import io.serviceregistry.node.testkit.RecordingFaultHandler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DiskMonitorTest {
    private static final Duration SLOW = Duration.ofSeconds(1);
    private static final Duration FAILED = Duration.ofSeconds(30);

    private final ManualClock clock = new ManualClock();
    private final ManualDisk disk = new ManualDisk();
    private final RecordingFaultHandler faults = new RecordingFaultHandler();
    private boolean blocked;
    private final DiskMonitor monitor = new DiskMonitor(disk, SLOW, FAILED, faults, clock, task -> {
        if (!blocked) {
            task.run();
        }
    });

    @Test
    void aDiskIsSlowOnceAWriteIsPendingForTheThreshold() {
        disk.log(10, 9);
        elapse(SLOW);
        assertThat(monitor.slowMillis()).isEmpty();

        elapse(DiskMonitor.TICK);
        assertThat(monitor.slowMillis()).hasValue(SLOW.toMillis());
    }

    @Test
    void aBusyDiskThatKeepsUpIsNotSlow() {
        for (int entry = 1; entry <= 600; entry++) {
            disk.log(10L * entry, 10L * entry - 5);
            elapse(DiskMonitor.TICK);
        }

        assertThat(monitor.slowMillis()).isEmpty();
    }

    @Test
    void aPendingVoteWriteMakesADiskSlow() {
        disk.votes(3, 2);
        elapse(SLOW.plus(DiskMonitor.TICK));

        assertThat(monitor.slowMillis()).isPresent();
    }

    @Test
    void aDiskRecoversOnlyAfterAPeriodWithoutStalls() {
        disk.log(10, 9);
        elapse(SLOW.multipliedBy(2));
        disk.log(10, 10);
        elapse(DiskMonitor.RECOVERY_PERIOD.minus(SLOW));
        assertThat(monitor.slowMillis()).isPresent();

        disk.log(11, 10); // the next stall
        elapse(SLOW.multipliedBy(2));
        disk.log(11, 11);
        elapse(DiskMonitor.RECOVERY_PERIOD.minus(SLOW));
        assertThat(monitor.slowMillis()).isPresent();

        elapse(SLOW.plus(DiskMonitor.TICK));
        assertThat(monitor.slowMillis()).isEmpty();
    }

    @Test
    void aPauseOfTheProcessIsNotASlowDisk() {
        disk.log(10, 9); // pending when the process is paused
        elapse(DiskMonitor.TICK.multipliedBy(2));
        clock.jump(Duration.ofMinutes(10));
        elapse(DiskMonitor.TICK);
        disk.log(10, 10);
        elapse(DiskMonitor.TICK);

        assertThat(monitor.slowMillis()).isEmpty();
        assertThat(faults.faults()).isEmpty();
    }

    @Test
    void cpuStarvationIsNotASlowDisk() {
        disk.log(10, 9);
        for (int tick = 0; tick < 4; tick++) {
            clock.jump(Duration.ofSeconds(1));
            monitor.tick();
        }

        assertThat(monitor.slowMillis()).isEmpty();
    }

    @Test
    void transfersLeadershipOnceFollowersCommitWithoutTheSlowDisk() {
        disk.log(10, 9);
        disk.follower("n2", 10);
        disk.follower("n3", 10);
        elapse(SLOW);
        assertThat(disk.transfers()).isEmpty();

        elapse(DiskMonitor.TICK);
        assertThat(disk.transfers()).hasSize(1);
    }

    @Test
    void transfersLeadershipToTheFollowerWithTheHighestIndex() {
        disk.log(10, 9);
        disk.follower("n2", 11);
        disk.follower("n3", 12);
        elapse(SLOW.plus(DiskMonitor.TICK));

        assertThat(disk.transfers()).containsExactly("n3");
    }

    /** A leadership transfer would not speed up writes, and a new term would add load to the slow disk. */
    @Test
    void keepsLeadershipIfTheMajorityNeedsTheSlowDisk() {
        disk.log(10, 9);
        disk.follower("n2", 10);
        disk.follower("n3", 3); // this follower is down
        elapse(SLOW.multipliedBy(10));

        assertThat(disk.transfers()).isEmpty();
        assertThat(monitor.slowMillis()).isPresent();
    }

    /** Otherwise leadership would rotate among nodes that are all slow, and interrupt writes each time. */
    @Test
    void keepsLeadershipIfAllDisksAreEquallySlow() {
        for (long millis = 0; millis < 60_000; millis += DiskMonitor.TICK.toMillis()) {
            disk.log(appended(millis), flushed(millis, 0));
            disk.follower("n2", flushed(millis, 700));
            disk.follower("n3", flushed(millis, 1_900));
            elapse(DiskMonitor.TICK);
        }

        assertThat(monitor.slowMillis()).isPresent();
        assertThat(disk.transfers()).isEmpty();
    }

    private static long appended(long millis) {
        return millis / 50;
    }

    /**
     * Returns the durable index of a disk that runs fsyncs back to back, starting at {@code phase}. Each fsync covers the entries that were
     * appended before it started.
     */
    private static long flushed(long millis, long phase) {
        long fsyncMillis = 2_050;
        long done = Math.floorDiv(millis - phase, fsyncMillis);
        return done < 1 ? -1 : appended(phase + (done - 1) * fsyncMillis);
    }

    @Test
    void aFollowerThatCatchesUpLateDoesNotTriggerATransfer() {
        disk.log(10, 9);
        disk.follower("n2", 9);
        disk.follower("n3", 10);
        elapse(SLOW.plus(DiskMonitor.TICK));
        disk.follower("n2", 10);
        elapse(SLOW.multipliedBy(5));

        assertThat(disk.transfers()).isEmpty();
    }

    @Test
    void aFollowerWithASlowDiskStartsNoTransfer() {
        disk.log(10, 9);
        elapse(SLOW.multipliedBy(10));

        assertThat(disk.transfers()).isEmpty();
        assertThat(monitor.slowMillis()).isPresent();
    }

    @Test
    void retriesAFailedTransferAfterADelay() {
        disk.setTransferResult(CompletableFuture.failedFuture(new IllegalStateException("not taken over")));
        disk.log(10, 9);
        disk.follower("n2", 10);
        disk.follower("n3", 10);
        elapse(SLOW.plus(DiskMonitor.RETRY_AFTER));
        assertThat(disk.transfers()).hasSize(1);

        elapse(DiskMonitor.TICK);
        assertThat(disk.transfers()).hasSize(2);
    }

    @Test
    void aStuckLogWriteIsFatal() {
        disk.log(10, 9);
        elapse(FAILED);
        assertThat(faults.faults()).isEmpty();

        elapse(DiskMonitor.TICK.multipliedBy(10));
        assertThat(faults.faults()).singleElement().satisfies(fault -> {
            assertThat(fault.kind()).isEqualTo(FaultKind.DISK_FAILED);
            assertThat(fault.what()).contains("entry 10 of the log").contains("30000 ms");
        });
    }

    @Test
    void aStuckVoteWriteIsFatal() {
        disk.votes(1, 0);
        elapse(FAILED.plus(DiskMonitor.TICK));

        assertThat(faults.faults())
                .singleElement()
                .satisfies(fault -> assertThat(fault.what()).contains("term and vote"));
    }

    @Test
    void aStuckPollOfTheLogIsFatal() {
        blocked = true;
        elapse(FAILED.plus(DiskMonitor.TICK));

        assertThat(faults.faults())
                .singleElement()
                .satisfies(fault -> assertThat(fault.what()).contains("a poll of the log"));
    }

    @Test
    void aClosedLogIsNotAStuckDisk() {
        disk.log(10, 10);
        elapse(DiskMonitor.TICK);
        disk.close();
        elapse(FAILED.multipliedBy(2));

        assertThat(faults.faults()).isEmpty();
    }

    @Test
    void aStoppedMonitorReportsNoFailure() {
        disk.log(10, 9);
        monitor.stop();
        elapse(FAILED.multipliedBy(2));

        assertThat(faults.faults()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(longs = {600, 1_100, 2_050})
    void keepsLeadershipIfTheFollowersAreOnlyOneFsyncAhead(long fsyncMillis) {
        disk.log(10, 9);
        elapse(Duration.ofMillis(fsyncMillis));
        disk.follower("n2", 10);
        disk.follower("n3", 10);
        elapse(Duration.ofMillis(fsyncMillis));

        assertThat(monitor.slowMillis()).isPresent();
        assertThat(disk.transfers()).isEmpty();
    }

    private void elapse(Duration time) {
        for (long tick = 0; tick < time.dividedBy(DiskMonitor.TICK); tick++) {
            clock.jump(DiskMonitor.TICK);
            monitor.tick();
        }
    }
}
