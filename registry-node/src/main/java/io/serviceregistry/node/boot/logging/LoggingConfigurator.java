package io.serviceregistry.node.boot.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.encoder.Encoder;
import io.serviceregistry.node.config.section.LoggingConfig;
import java.util.Map;
import java.util.logging.LogManager;
import org.slf4j.LoggerFactory;

/**
 * Configures Logback programmatically, because its XML configuration loads 500 classes. If the system property
 * {@code logback.configurationFile} is set, that file is used instead. Must run before anything is logged.
 */
public final class LoggingConfigurator {
    private static final Map<String, Level> LEVELS = Map.of(
            Logger.ROOT_LOGGER_NAME,
            Level.WARN,
            // A gap in the log is reported at every level.
            StandardStreams.class.getName(),
            Level.WARN,
            // Ratis warns many times a second about a peer that is down. The node logs such outages itself.
            "org.apache.ratis",
            Level.ERROR,
            "org.apache.ratis.server.impl.LeaderElection",
            Level.WARN,
            // Micrometer warns because Armeria registers its meters again for each server, in a registry that discards
            // them.
            "io.micrometer.core.instrument.MeterRegistry",
            Level.ERROR,
            // Would log a line for each slow reader that is disconnected.
            "io.netty.handler.ssl.SslHandler",
            Level.ERROR,
            // Would log a stack trace for each oversized request, cancelled call and invalid frame, so any client could
            // fill the disk.
            "io.grpc.netty.NettyServerStream",
            Level.ERROR,
            "io.grpc.netty.NettyServerHandler",
            Level.ERROR,
            "com.linecorp.armeria.internal.common.AbstractHttp2ConnectionHandler",
            Level.ERROR,
            "com.linecorp.armeria.internal.common.Http2GoAwayHandler",
            Level.ERROR);

    private LoggingConfigurator() {}

    public static void apply(LoggingConfig config) {
        LogManager.getLogManager().reset();
        java.util.logging.Logger.getLogger("").addHandler(new JulToSlf4jHandler());
        // for use in a custom Logback configuration file
        System.setProperty("registry.log.level", config.level().name());
        if (System.getProperty("logback.configurationFile") == null
                && LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
            configure(context, config);
        }
    }

    static void configure(LoggerContext context, LoggingConfig config) {
        context.reset();
        Encoder<ILoggingEvent> encoder =
                config.format() == LoggingConfig.Format.JSON ? new JsonLogEncoder() : new TextLogEncoder();
        encoder.setContext(context);
        encoder.start();
        ConsoleAppender<ILoggingEvent> out = new ConsoleAppender<>();
        out.setContext(context);
        out.setName("OUT");
        out.addFilter(new RatisNotReadyFilter());
        out.setEncoder(encoder);
        out.start();
        context.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(out);
        LEVELS.forEach((name, level) -> context.getLogger(name).setLevel(level));
        context.getLogger("io.serviceregistry")
                .setLevel(Level.valueOf(config.level().name()));
    }
}
