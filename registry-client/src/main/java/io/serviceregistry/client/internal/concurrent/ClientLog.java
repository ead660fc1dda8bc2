package io.serviceregistry.client.internal.concurrent;

import io.serviceregistry.internal.output.LogQueue;
import java.time.Duration;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.helpers.FormattingTuple;
import org.slf4j.helpers.MessageFormatter;

/**
 * Passes the client's log messages to SLF4J on a background thread, so that a blocked appender cannot stop renewals or watches. All clients
 * share that thread, which ends when it is idle. Thread-safe, and never blocks.
 *
 * <p>The methods take the arguments of {@link Logger}. This class does not extend SLF4J's base class, which version 1.7 lacks.
 */
public final class ClientLog {
    /** The assumed size of an exception with its stack trace. */
    private static final int EXCEPTION_BYTES = 4_096;

    private static final Duration FLUSH_TIMEOUT = Duration.ofMillis(500);

    private static final LogQueue QUEUE = new LogQueue(
            "registry-client-log",
            Duration.ofSeconds(1),
            count -> LoggerFactory.getLogger(ClientLog.class)
                    .warn("Dropped {} log messages because logging was too slow", count));

    private final Logger logger;

    private ClientLog(Logger logger) {
        this.logger = logger;
    }

    public static ClientLog of(Class<?> owner) {
        return new ClientLog(LoggerFactory.getLogger(owner));
    }

    /** Waits briefly until the queued messages are logged, because the JVM may be about to exit. */
    public static void flush() {
        QUEUE.flush(FLUSH_TIMEOUT);
    }

    public void debug(String format, @Nullable Object... arguments) {
        if (logger.isDebugEnabled()) {
            add(logger::debug, format, arguments);
        }
    }

    public void info(String format, @Nullable Object... arguments) {
        if (logger.isInfoEnabled()) {
            add(logger::info, format, arguments);
        }
    }

    public void warn(String format, @Nullable Object... arguments) {
        if (logger.isWarnEnabled()) {
            add(logger::warn, format, arguments);
        }
    }

    public void error(String format, @Nullable Object... arguments) {
        if (logger.isErrorEnabled()) {
            add(logger::error, format, arguments);
        }
    }

    /** Formats the message now, because its arguments may be confined to the calling thread. */
    private static void add(
            BiConsumer<String, @Nullable Throwable> level, String format, @Nullable Object[] arguments) {
        FormattingTuple formatted = MessageFormatter.arrayFormat(format, arguments);
        String message = formatted.getMessage();
        Throwable cause = formatted.getThrowable();
        QUEUE.add(2L * message.length() + (cause == null ? 0 : EXCEPTION_BYTES), () -> level.accept(message, cause));
    }
}
