package io.serviceregistry.node.boot.threads;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

/** Tests that the shutdown sequence terminates even if a step fails or hangs. */
class ShutdownSequenceTest {
    private static final Duration LONG = Duration.ofMinutes(5);

    private final List<String> executed = Collections.synchronizedList(new ArrayList<>());

    @Test
    void runsStepsInOrder() throws InterruptedException {
        assertThat(new ShutdownSequence("test")
                        .then("one", LONG, () -> executed.add("one"))
                        .then("two", LONG, () -> executed.add("two"))
                        .run())
                .isEmpty();
        assertThat(executed).containsExactly("one", "two");
    }

    @Test
    void continuesAfterAStepFails() throws InterruptedException {
        assertThat(new ShutdownSequence("test")
                        .then("one", LONG, () -> {
                            throw new IllegalStateException("boom");
                        })
                        .then("two", LONG, () -> executed.add("two"))
                        .run())
                .isEmpty();
        assertThat(executed).containsExactly("two");
    }

    @Test
    void reportsAStepThatTimesOutAndSkipsTheRest() throws InterruptedException {
        CountDownLatch never = new CountDownLatch(1);
        assertThat(new ShutdownSequence("test")
                        .then("one", LONG, () -> executed.add("one"))
                        .then("closing", Duration.ofMillis(50), never::await)
                        .then("three", LONG, () -> executed.add("three"))
                        .run())
                .contains("closing timed out after 50 ms");
        assertThat(executed).containsExactly("one");
    }
}
