package io.serviceregistry.node.boot;

import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.SimpleFormatter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes the warnings of gRPC, which logs through the JDK, into the node's log: the JDK would write them raw, and on several lines. */
final class JdkLog extends Handler {
    private final SimpleFormatter messages = new SimpleFormatter();

    @Override
    public void publish(LogRecord event) {
        if (event.getLevel().intValue() < Level.WARNING.intValue() || isOfAMalformedRequest(event)) {
            return;
        }
        Logger log = LoggerFactory.getLogger(String.valueOf(event.getLoggerName()));
        (event.getLevel().equals(Level.WARNING) ? log.atWarn() : log.atError())
                .setCause(event.getThrown())
                .log(messages.formatMessage(event));
    }

    /**
     * gRPC's executors log each request that is no message; what services throw there would be a fault of theirs, and is of other types.
     * By name, as the gRPC inside Ratis has classes of its own.
     */
    private static boolean isOfAMalformedRequest(LogRecord event) {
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
