package io.serviceregistry.node.boot.logging;

import io.serviceregistry.internal.output.LogQueue;
import io.serviceregistry.node.time.Clock;
import io.serviceregistry.node.time.SystemClock;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.slf4j.LoggerFactory;

/**
 * Makes {@link System#out} and {@link System#err} asynchronous, so that a stalled reader stops no thread of the node. This covers the log,
 * also with a custom Logback configuration, and libraries that print directly. Each stream has its own queue, so that one works if the
 * other is stalled.
 *
 * <p>Only the process of a running node does this. Offline commands must not drop their output, and an embedded node does not own the
 * streams.
 */
public final class StandardStreams {
    /** The longest delay of an exit. Together with the default {@code stop} timeouts, it fits the 25 s of the shipped deployments. */
    private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(2);

    private static final LogQueue OUT = queue("stdout", "standard output");
    private static final LogQueue ERR = queue("stderr", "standard error");

    private StandardStreams() {}

    /** Replaces both streams. Must be called at most once, and {@link #flush} must then precede every exit. */
    public static void makeAsynchronous() {
        System.setOut(asynchronous(OUT, System.out));
        System.setErr(asynchronous(ERR, System.err));
    }

    /** Returns the number of lines that were dropped because a reader was too slow. */
    public static long droppedLines() {
        return OUT.dropped() + ERR.dropped();
    }

    /** Waits a limited time until the queued lines are written. */
    public static void flush() {
        Clock clock = new SystemClock();
        long startNanos = clock.monotonicNanos();
        OUT.flush(FLUSH_TIMEOUT);
        ERR.flush(FLUSH_TIMEOUT.minusNanos(clock.monotonicNanos() - startNanos));
    }

    private static PrintStream asynchronous(LogQueue queue, PrintStream target) {
        queue.start(); // now, because no thread can be created for a fatal error once memory has run out
        return new PrintStream(queue.streamTo(target), false, StandardCharsets.UTF_8);
    }

    private static LogQueue queue(String threadName, String stream) {
        return new LogQueue(
                threadName,
                Duration.ofNanos(Long.MAX_VALUE),
                count -> LoggerFactory.getLogger(StandardStreams.class)
                        .warn("Dropped {} log lines because {} was not read fast enough", count, stream));
    }
}
