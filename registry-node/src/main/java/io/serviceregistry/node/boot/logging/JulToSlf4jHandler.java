package io.serviceregistry.node.boot.logging;

import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.SimpleFormatter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Forwards warnings and errors from java.util.logging, which gRPC uses, to the node's log. The JDK would print them unescaped and on
 * several lines.
 */
final class JulToSlf4jHandler extends Handler {
    private final SimpleFormatter messages = new SimpleFormatter();

    @Override
    public void publish(LogRecord event) {
        if (event.getLevel().intValue() < Level.WARNING.intValue() || isMalformedRequest(event)) {
            return;
        }
        Logger log = LoggerFactory.getLogger(String.valueOf(event.getLoggerName()));
        (event.getLevel().equals(Level.WARNING) ? log.atWarn() : log.atError())
                .setCause(event.getThrown())
                .log(messages.formatMessage(event));
    }

    /**
     * Returns true for the record that gRPC's executors log for each unparsable request. Bugs in services throw other exception types.
     * Compares class names, because Ratis has its own shaded copy of gRPC.
     */
    private static boolean isMalformedRequest(LogRecord event) {
        Throwable thrown = event.getThrown();
        return thrown != null
                && thrown.getClass().getSimpleName().equals("StatusRuntimeException")
                && String.valueOf(event.getLoggerName()).endsWith("Executor");
    }

    @Override
    public void flush() {}

    @Override
    public void close() {}
}
