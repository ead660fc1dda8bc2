package io.serviceregistry.bench.cluster;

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
final class ClockTrial {
    /** The wall clock offset under which the verification runs. */
    static final Duration MOVED = Duration.ofDays(10);

    private static final Duration WAIT = Duration.ofMillis(200);
    private static final Duration LONGEST_WAIT = Duration.ofSeconds(20);
    private static final int MOST_WAITS = 10; // allows for spurious wakeups
    private static final Duration SLACK = Duration.ofMinutes(5);
    private static final Pattern SAID = Pattern.compile("(\\d+) (\\d+) (\\d+)");

    private ClockTrial() {}

    /** Prints the wall clock time, the milliseconds spent waiting for {@link #WAIT}, and the number of park calls that the wait needed. */
    public static void main(String... arguments) {
        long beganNanos = System.nanoTime();
        long endNanos = beganNanos + WAIT.toNanos();
        int waits = 0;
        for (long left = WAIT.toNanos(); left > 0; left = endNanos - System.nanoTime()) {
            LockSupport.parkNanos(left);
            waits++;
        }
        long tookMillis = (System.nanoTime() - beganNanos) / 1_000_000;
        System.out.println(System.currentTimeMillis() + " " + tookMillis + " " + waits);
    }

    /** Returns the command line that runs this class with the current JVM and class path. */
    static List<String> command() {
        return List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                ClockTrial.class.getName());
    }

    /** Returns the problem that this program's output reveals, or empty if the shifted clock works. */
    static Optional<String> judge(String said) {
        // Only the last line counts, because the JVM may print notices before it.
        Matcher figures = SAID.matcher(said.substring(said.lastIndexOf('\n') + 1));
        if (!figures.matches()) {
            return Optional.of("unexpected output of a JVM with a shifted clock: " + said);
        }
        long offMillis = Long.parseLong(figures.group(1)) - System.currentTimeMillis();
        if (Math.abs(offMillis - MOVED.toMillis()) > SLACK.toMillis()) {
            return Optional.of("a clock that was shifted by " + MOVED.toMillis() + " ms is off by " + offMillis);
        }
        if (Long.parseLong(figures.group(2)) > LONGEST_WAIT.toMillis()
                || Long.parseLong(figures.group(3)) > MOST_WAITS) {
            return Optional.of("with a shifted clock, waits end at the wrong time: " + said);
        }
        return Optional.empty();
    }
}
