package io.serviceregistry.cli.output;

import io.serviceregistry.cli.time.Clock;
import java.time.Duration;
import java.util.Locale;

/**
 * Shows the progress of a long operation. On a terminal it overwrites one line; otherwise it prints at most one byte count per second, and
 * none for shorter operations. Not thread-safe. Must be closed when the operation completes or fails.
 */
public final class ProgressLine implements AutoCloseable {
    private static final long LIVE_NANOS = Duration.ofMillis(100).toNanos();
    private static final long PLAIN_NANOS = Duration.ofSeconds(1).toNanos();
    private static final int BAR = 24;
    private static final long KIBIBYTE = 1024;

    private final Terminal terminal;
    private final Clock clock;
    private final boolean silent;
    private final long begunNanos;
    private long saidNanos;

    /** Creates a progress line for an operation that starts now. */
    public ProgressLine(Terminal terminal, Clock clock) {
        this(terminal, clock, false);
    }

    /**
     * Creates a progress line for an operation that starts now.
     *
     * @param silent whether to suppress all output
     */
    public ProgressLine(Terminal terminal, Clock clock, boolean silent) {
        this.terminal = terminal;
        this.clock = clock;
        this.silent = silent;
        this.begunNanos = clock.monotonicNanos();
        this.saidNanos = begunNanos;
    }

    /** Reports the number of bytes processed when the total is unknown. */
    public void bytes(String what, long done) {
        if (isDue()) {
            say(what + ": " + kibibytes(done) + " KiB" + pace(done));
        }
    }

    /** Reports the number of bytes processed out of a known total. */
    public void bytes(String what, long done, long all) {
        if (isDue()) {
            long percent = all == 0 ? 100 : done * 100 / all;
            String bar = terminal.isLive() ? bar(done, all) + ' ' : "";
            say(what + ": " + bar + percent + " %, " + kibibytes(done) + " of " + kibibytes(all) + " KiB" + pace(done));
        }
    }

    /** Reports the start of a step of unknown duration. Steps are not rate-limited. */
    public void step(String what) {
        say(what);
    }

    private boolean isDue() {
        return clock.monotonicNanos() - saidNanos >= (terminal.isLive() ? LIVE_NANOS : PLAIN_NANOS);
    }

    private void say(String line) {
        saidNanos = clock.monotonicNanos();
        if (silent) {
            return;
        }
        if (terminal.isLive()) {
            terminal.overwrite(line);
        } else {
            terminal.notice(line);
        }
    }

    private String pace(long done) {
        double seconds = (clock.monotonicNanos() - begunNanos) / 1e9;
        return seconds > 0 ? ", " + kibibytes((long) (done / seconds)) + " KiB/s" : "";
    }

    private static String bar(long done, long all) {
        int filled = all == 0 ? BAR : (int) (done * BAR / all);
        return '[' + "#".repeat(filled) + "-".repeat(BAR - filled) + ']';
    }

    private static String kibibytes(long bytes) {
        return String.format(Locale.ROOT, "%,d", bytes / KIBIBYTE);
    }

    /** Erases the progress line from the terminal. */
    @Override
    public void close() {
        terminal.endLine();
    }
}
