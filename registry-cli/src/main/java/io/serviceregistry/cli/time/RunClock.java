package io.serviceregistry.cli.time;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/** Wall-clock time that advances monotonically from its creation, so that a step of the system clock distorts no duration. */
public final class RunClock {
    private static final DateTimeFormatter TIME_OF_DAY =
            DateTimeFormatter.ofPattern("HH:mm:ss.S", Locale.ROOT).withZone(ZoneOffset.UTC);

    private final CliClock clock;
    private final long startMillis;
    private final long startNanos;

    public RunClock(CliClock clock) {
        this.clock = clock;
        this.startMillis = clock.now().toEpochMilli();
        this.startNanos = clock.monotonicNanos();
    }

    /** Formats a time in UTC, like the timestamps of Docker's logs. */
    public static String timeOfDay(long unixMillis) {
        return TIME_OF_DAY.format(Instant.ofEpochMilli(unixMillis));
    }

    public long unixMillis() {
        return startMillis + TimeUnit.NANOSECONDS.toMillis(clock.monotonicNanos() - startNanos);
    }
}
