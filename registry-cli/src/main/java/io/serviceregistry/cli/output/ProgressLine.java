package io.serviceregistry.cli.output;

import io.serviceregistry.cli.time.CliClock;
import java.time.Duration;
import java.util.Locale;

/**
 * Shows the progress of a long operation. On a terminal it overwrites one line; otherwise it prints at most one byte count per second, and
 * none for shorter operations. Not thread-safe. Must be closed when the operation completes or fails.
 */
public final class ProgressLine implements AutoCloseable {
    private static final long TTY_INTERVAL_NANOS = Duration.ofMillis(100).toNanos();
    private static final long PLAIN_INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();
    private static final int BAR_WIDTH = 24;
    private static final long KIBIBYTE = 1024;

    private final Terminal terminal;
    private final CliClock clock;
    private final boolean silent;
    private final long startNanos;
    private long lastPrintNanos;

    /**
     * Creates a progress line for an operation that starts now.
     *
     * @param silent whether to suppress all output
     */
    public ProgressLine(Terminal terminal, CliClock clock, boolean silent) {
        this.terminal = terminal;
        this.clock = clock;
        this.silent = silent;
        this.startNanos = clock.monotonicNanos();
        this.lastPrintNanos = startNanos;
    }

    /** Reports the number of bytes processed when the total is unknown. */
    public void bytes(String label, long done) {
        if (isDue()) {
            print(label + ": " + kibibytes(done) + " KiB" + rate(done));
        }
    }

    /** Reports the number of bytes processed out of a known total. */
    public void bytes(String label, long done, long total) {
        if (isDue()) {
            long percent = total == 0 ? 100 : done * 100 / total;
            String bar = terminal.isInteractive() ? bar(done, total) + ' ' : "";
            print(label + ": " + bar + percent + " %, " + kibibytes(done) + " of " + kibibytes(total) + " KiB"
                    + rate(done));
        }
    }

    /** Reports the start of a step of unknown duration. Steps are not rate-limited. */
    public void step(String label) {
        print(label);
    }

    private boolean isDue() {
        return clock.monotonicNanos() - lastPrintNanos
                >= (terminal.isInteractive() ? TTY_INTERVAL_NANOS : PLAIN_INTERVAL_NANOS);
    }

    private void print(String line) {
        lastPrintNanos = clock.monotonicNanos();
        if (silent) {
            return;
        }
        if (terminal.isInteractive()) {
            terminal.overwrite(line);
        } else {
            terminal.notice(line);
        }
    }

    private String rate(long done) {
        double seconds = (clock.monotonicNanos() - startNanos) / 1e9;
        return seconds > 0 ? ", " + kibibytes((long) (done / seconds)) + " KiB/s" : "";
    }

    private static String bar(long done, long total) {
        int filled = total == 0 ? BAR_WIDTH : (int) (done * BAR_WIDTH / total);
        return '[' + "#".repeat(filled) + "-".repeat(BAR_WIDTH - filled) + ']';
    }

    private static String kibibytes(long bytes) {
        return String.format(Locale.ROOT, "%,d", bytes / KIBIBYTE);
    }

    /** Erases the progress line from the terminal. */
    @Override
    public void close() {
        terminal.clearProgress();
    }
}
