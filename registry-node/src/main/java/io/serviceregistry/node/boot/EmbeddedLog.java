package io.serviceregistry.node.boot;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import java.util.Map;
import org.slf4j.ILoggerFactory;
import org.slf4j.LoggerFactory;

/**
 * Keeps the libraries of an embedded node quiet in the log of the application that it is part of.
 *
 * <p>Logback writes everything from DEBUG up until somebody configures it: in a test without a configuration for good, in one of
 * Spring Boot until the application starts, which a registry is there before. The levels are those of the node's own log, {@link
 * LogSetup}. A level that the application has set stays; other logging libraries are quiet by themselves.
 */
final class EmbeddedLog {

    private static final Map<String, String> LEVELS = Map.of(
            "io.serviceregistry", "INFO",
            "org.apache.ratis", "ERROR",
            "com.linecorp.armeria", "WARN",
            "io.grpc", "WARN",
            "io.micrometer", "ERROR",
            "io.netty", "WARN");

    private EmbeddedLog() {}

    /** Sets what is not set. To be repeated when the log may have been configured since: that forgets all levels. */
    static void quieten() {
        // By name, as an application that logs by another library has left this one out.
        ILoggerFactory log = LoggerFactory.getILoggerFactory();
        if (log.getClass().getName().equals("ch.qos.logback.classic.LoggerContext")) {
            quieten((LoggerContext) log);
        }
    }

    static void quieten(LoggerContext logback) {
        LEVELS.forEach((name, level) -> {
            Logger logger = logback.getLogger(name);
            if (logger.getLevel() == null) {
                logger.setLevel(Level.valueOf(level));
            }
        });
    }
}
