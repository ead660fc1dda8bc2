package io.serviceregistry.node.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class CommitNoticesTest {
    private static final long COMMIT_NANOS = Duration.ofMillis(3).toNanos();

    private final CommitNotices notices = new CommitNotices();
    private long nowNanos;

    @Test
    void writesWithPausesAreAnnouncedAtOnce() {
        for (int i = 0; i < 2 * CommitNotices.MIN_STREAK; i++) {
            assertThat(write(COMMIT_NANOS, COMMIT_NANOS)).isTrue();
        }
    }

    @Test
    void theLastOfManyConsecutiveWritesIsAnnouncedAfterOneCommitTime() {
        writeConsecutively();

        assertThat(write(0, COMMIT_NANOS)).isFalse();
        assertThat(notices.isDue(nowNanos + COMMIT_NANOS - 1)).isFalse();
        assertThat(notices.isDue(nowNanos + COMMIT_NANOS)).isTrue();
    }

    @Test
    void aSlowCommitDoesNotLengthenTheDelayBeyondItsLimit() {
        writeConsecutively();

        assertThat(write(0, Duration.ofSeconds(1).toNanos())).isFalse();
        assertThat(notices.isDue(nowNanos + CommitNotices.MAX_DELAY.toNanos())).isTrue();
    }

    @Test
    void onePauseMakesNoticesPromptAgain() {
        writeConsecutively();

        assertThat(write(COMMIT_NANOS, COMMIT_NANOS)).isTrue();
        assertThat(write(0, COMMIT_NANOS)).isTrue();
    }

    private void writeConsecutively() {
        for (int i = 0; i < CommitNotices.MIN_STREAK; i++) {
            write(0, COMMIT_NANOS);
        }
    }

    /** Returns whether the notice is due at the moment of the commit. */
    private boolean write(long gapNanos, long commitNanos) {
        nowNanos += gapNanos;
        notices.entriesSent(nowNanos);
        nowNanos += commitNanos;
        return notices.isDue(nowNanos);
    }
}
