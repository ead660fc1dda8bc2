package io.serviceregistry.node.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ThreadWatchdogTest {
    private static final int HOURS_OF_CHECKS = 20_000;

    private long progress;
    private boolean hasWork = true;
    private boolean diskSlow;
    private final ThreadWatchdog watchdog = new ThreadWatchdog(() -> diskSlow)
            .watch("idle", () -> 0, () -> false)
            .watch("apply", () -> progress, () -> hasWork);

    @Test
    void aThreadWithoutProgressStallsThenFailsAndRecoversIfItResumes() {
        assertThat(checksUntilStalled()).isEqualTo(5);
        assertThat(watchdog.stall()).contains("the apply thread has made no progress for 5 s");

        check(54);
        assertThat(watchdog.failure()).isEmpty();
        check(1);
        assertThat(watchdog.failure()).contains("the apply thread has made no progress for 60 s");

        resume();
        assertThat(watchdog.stall()).isEmpty();
        assertThat(watchdog.failure()).isEmpty();
    }

    @Test
    void aThreadWithoutWorkNeverStalls() {
        hasWork = false;

        assertThat(check(HOURS_OF_CHECKS)).isFalse();
    }

    @Test
    void anOverloadedThreadNeverStalls() {
        for (int i = 0; i < HOURS_OF_CHECKS; i++) {
            assertThat(check(ThreadWatchdog.STALLED_CHECKS - 1)).isFalse();
            resume();
        }
    }

    @Test
    void checksDoNotCountWhileTheDiskIsSlow() {
        check(2);
        diskSlow = true;
        assertThat(check(HOURS_OF_CHECKS)).isFalse();

        diskSlow = false;
        assertThat(checksUntilStalled()).isEqualTo(3);
    }

    @Test
    void repeatedStallsRaiseTheLimitForAWhile() {
        for (int limit : List.of(5, 10, 20, 40, 40)) {
            assertThat(checksUntilStalled()).isEqualTo(limit);
            resume();
        }

        IntStream.range(0, ThreadWatchdog.RESET_CHECKS).forEach(each -> resume());
        assertThat(checksUntilStalled()).isEqualTo(5);
    }

    private void resume() {
        progress++;
        assertThat(watchdog.check()).isFalse();
    }

    /** Returns whether any of the checks reported a stall. */
    private boolean check(int count) {
        boolean stalled = false;
        for (int i = 0; i < count; i++) {
            stalled |= watchdog.check();
        }
        return stalled;
    }

    private int checksUntilStalled() {
        int checks = 1;
        while (!watchdog.check() && checks < HOURS_OF_CHECKS) {
            checks++;
        }
        return checks;
    }
}
