package io.serviceregistry.node.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.SplittableRandom;
import org.assertj.core.api.Condition;
import org.junit.jupiter.api.function.ThrowingConsumer;

/**
 * Fuzzes a parser with mutations of a valid input. The parser must accept each input or reject it with its own exception, use bounded
 * memory, and terminate. Run more seeds with {@code -Dseeds=N}.
 */
public final class ParserFuzzer {
    private static final int SEEDS = 5;
    private static final int INPUTS = 100;

    /** Timeout that indicates a hang on any machine, because a seed normally takes milliseconds. */
    private static final Duration HANG_TIMEOUT = Duration.ofMinutes(5);

    /**
     * Maximum bytes allocated per input, including garbage and class loading. Inputs have at most 256 KiB, but a parser that trusts a
     * length field may allocate up to 2 GiB.
     */
    private static final long MAX_ALLOCATED = 64 << 20;

    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    /** The expected exception type for a parser that must accept every input. It cannot be instantiated. */
    public static final class NeverThrown extends Exception {
        private static final long serialVersionUID = 1L;

        private NeverThrown() {}
    }

    private ParserFuzzer() {}

    public static void text(
            Class<?> test, String valid, Class<? extends Exception> rejection, ThrowingConsumer<String> parser) {
        text(test, valid, instanceOf(rejection), parser);
    }

    public static void text(
            Class<?> test, String valid, Condition<Throwable> rejection, ThrowingConsumer<String> parser) {
        bytes(
                test,
                valid.getBytes(StandardCharsets.UTF_8),
                rejection,
                input -> parser.accept(new String(input, StandardCharsets.UTF_8)));
    }

    public static void bytes(
            Class<?> test, byte[] valid, Class<? extends Exception> rejection, ThrowingConsumer<byte[]> parser) {
        bytes(test, valid, instanceOf(rejection), parser);
    }

    private static Condition<Throwable> instanceOf(Class<? extends Exception> type) {
        return new Condition<>(type::isInstance, "a %s", type.getName());
    }

    private static void bytes(
            Class<?> test, byte[] valid, Condition<Throwable> rejection, ThrowingConsumer<byte[]> parser) {
        assertThat(catchThrowable(() -> parser.accept(valid)))
                .as("the good input is taken")
                .isNull();
        SeededProperty.check(
                test,
                SEEDS,
                seed -> assertTimeoutPreemptively(HANG_TIMEOUT, () -> {
                    SplittableRandom random = new SplittableRandom(seed);
                    for (int i = 0; i < INPUTS; i++) {
                        byte[] input = InputMutator.of(valid, random);
                        long before = THREADS.getCurrentThreadAllocatedBytes();
                        Throwable thrown = catchThrowable(() -> parser.accept(input));

                        assertThat(THREADS.getCurrentThreadAllocatedBytes() - before)
                                .as("allocated for %s bytes", input.length)
                                .isLessThan(MAX_ALLOCATED);
                        if (thrown != null) {
                            assertThat(thrown).is(rejection);
                        }
                    }
                }));
    }
}
