package io.serviceregistry.bench.robustness.inject;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A small program that verifies that libfaketime works on this machine: a JVM must see the shifted wall clock, and its timed waits must
 * keep their length.
 */
final class FakeClockVerifier {
    /** The wall clock offset under which the verification runs. */
    static final Duration OFFSET = Duration.ofDays(10);

    private static final Duration WAIT = Duration.ofMillis(200);
    private static final Duration MAX_WAIT = Duration.ofSeconds(20);
    private static final int MAX_WAITS = 10; // allows for spurious wakeups
    private static final Duration SLACK = Duration.ofMinutes(5);
    private static final Pattern OUTPUT = Pattern.compile("(\\d+) (\\d+) (\\d+)");

    private FakeClockVerifier() {}

    /** Prints the wall clock time, the milliseconds spent waiting for {@link #WAIT}, and the number of park calls that the wait needed. */
    public static void main(String... arguments) {
        long startNanos = System.nanoTime();
        long endNanos = startNanos + WAIT.toNanos();
        int waits = 0;
        for (long left = WAIT.toNanos(); left > 0; left = endNanos - System.nanoTime()) {
            LockSupport.parkNanos(left);
            waits++;
        }
        long tookMillis = (System.nanoTime() - startNanos) / 1_000_000;
        System.out.println(System.currentTimeMillis() + " " + tookMillis + " " + waits);
    }

    /** Returns the command line that runs this class with the current JVM and class path. */
    static List<String> command() {
        return List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                FakeClockVerifier.class.getName());
    }

    /** Returns the problem that this program's output reveals, or empty if the shifted clock works. */
    static Optional<String> verify(String output) {
        // Only the last line counts, because the JVM may print notices before it.
        Matcher figures = OUTPUT.matcher(output.substring(output.lastIndexOf('\n') + 1));
        if (!figures.matches()) {
            return Optional.of("unexpected output of a JVM with a shifted clock: " + output);
        }
        long offMillis = Long.parseLong(figures.group(1)) - System.currentTimeMillis();
        if (Math.abs(offMillis - OFFSET.toMillis()) > SLACK.toMillis()) {
            return Optional.of("a clock that was shifted by " + OFFSET.toMillis() + " ms is off by " + offMillis);
        }
        if (Long.parseLong(figures.group(2)) > MAX_WAIT.toMillis() || Long.parseLong(figures.group(3)) > MAX_WAITS) {
            return Optional.of("with a shifted clock, waits end at the wrong time: " + output);
        }
        return Optional.empty();
    }
}
