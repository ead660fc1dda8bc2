package io.serviceregistry.node.boot.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import java.util.Map;
import org.slf4j.ILoggerFactory;
import org.slf4j.LoggerFactory;

/**
 * Sets default log levels for an embedded node and its libraries, so that they do not flood the application's log.
 *
 * <p>Unconfigured Logback logs everything from DEBUG up. That applies to tests without a logging configuration, and to Spring Boot tests
 * until the application starts, which is after the registry. The levels are similar to those of {@link LoggingConfigurator}. Levels that the
 * application has set are not changed. Other logging backends are quiet by default.
 */
public final class EmbeddedLogLevels {

    private static final Map<String, String> LEVELS = Map.of(
            "io.serviceregistry", "INFO",
            "org.apache.ratis", "ERROR",
            "com.linecorp.armeria", "WARN",
            "io.grpc", "WARN",
            "io.micrometer", "ERROR",
            "io.netty", "WARN");

    private EmbeddedLogLevels() {}

    /** Sets the log levels that are unset. Call it again if Logback may have been reconfigured, which resets all levels. */
    public static void applyDefaults() {
        // Compares the class name, because Logback is not on the class path if the application uses another logging
        // backend.
        ILoggerFactory log = LoggerFactory.getILoggerFactory();
        if (log.getClass().getName().equals("ch.qos.logback.classic.LoggerContext")) {
            applyDefaults((LoggerContext) log);
        }
    }

    static void applyDefaults(LoggerContext logback) {
        LEVELS.forEach((name, level) -> {
            Logger logger = logback.getLogger(name);
            if (logger.getLevel() == null) {
                logger.setLevel(Level.valueOf(level));
            }
        });
    }
}
