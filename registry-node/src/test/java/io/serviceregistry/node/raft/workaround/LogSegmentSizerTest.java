package io.serviceregistry.node.raft.workaround;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LogSegmentSizerTest {
    private static final long CONFIGURED = 4 << 20;

    private final List<Long> limits = new ArrayList<>();
    private final LogSegmentSizer sizer = new LogSegmentSizer(CONFIGURED, limits::add);

    @Test
    void theLimitFollowsTheSizeOfEntriesDownToAMinimum() {
        append(1_024, 95);
        append(1_024, 10);
        assertThat(limits).containsExactly(409_600L, 262_144L);
    }

    @Test
    void aFewLargeEntriesRestoreTheConfiguredLimit() {
        append(1_024, 95);
        append(3, 100_000);
        assertThat(limits).containsExactly(409_600L, CONFIGURED);
    }

    private void append(int entries, int bytes) {
        IntStream.range(0, entries).forEach(i -> sizer.onEntry(bytes));
    }
}
