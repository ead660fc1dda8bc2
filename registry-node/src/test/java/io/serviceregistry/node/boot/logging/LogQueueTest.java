package io.serviceregistry.node.boot.logging;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.internal.output.LogQueue;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LogQueueTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final int QUARTER = LogQueue.MAX_BYTES / 4;

    private final List<String> written = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Boolean> reader = new CompletableFuture<>();
    private final LogQueue queue = new LogQueue("test-log", Duration.ZERO, count -> written.add("dropped " + count));

    @AfterEach
    void resumeReader() {
        reader.complete(true);
    }

    @Test
    void dropsLinesWhileTheReaderStallsAndReportsThemInTheirPlace() {
        queue.add(1, reader::join);
        List.of("a", "b", "c", "d").forEach(line -> add(QUARTER, line));
        add(1, "would fit, but follows a gap");
        assertThat(queue.dropped()).isEqualTo(2);

        reader.complete(true);
        queue.flush(PATIENCE);
        add(QUARTER, "e");
        queue.flush(PATIENCE);

        assertThat(written).containsExactly("a", "b", "c", "dropped 2", "e");
        assertThat(queue.dropped()).isEqualTo(2);
    }

    @Test
    void emptyLinesCountTowardsTheLimit() {
        queue.add(1, reader::join);
        IntStream.range(0, 100_000).forEach(each -> queue.add(0, () -> {}));

        assertThat(queue.dropped()).isPositive();
    }

    @Test
    void flushGivesUpOnAStalledReader() {
        queue.add(1, reader::join);
        add(1, "a");

        queue.flush(Duration.ofMillis(10));

        assertThat(written).isEmpty();
    }

    @Test
    void anEmptyQueueAcceptsAnOversizedLine() {
        add(2 * LogQueue.MAX_BYTES, "large");
        queue.flush(PATIENCE);

        assertThat(written).containsExactly("large");
    }

    @Test
    void aFailedWriteDoesNotAffectLaterLines() {
        queue.add(1, () -> {
            throw new IllegalStateException("broken appender");
        });
        add(1, "a");
        queue.flush(PATIENCE);

        assertThat(written).containsExactly("a");
    }

    @Test
    void losesNoLineWhileItsThreadEndsAndStarts() {
        List<String> lines = IntStream.range(0, 500).mapToObj(Integer::toString).toList();
        for (String line : lines) {
            add(1, line);
            queue.flush(PATIENCE);
        }

        assertThat(written).isEqualTo(lines);
    }

    private void add(int bytes, String line) {
        queue.add(bytes, () -> written.add(line));
    }
}
