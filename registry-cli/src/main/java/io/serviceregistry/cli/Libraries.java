package io.serviceregistry.cli;

import io.netty.util.internal.logging.InternalLoggerFactory;
import io.netty.util.internal.logging.Slf4JLoggerFactory;
import java.util.Map;
import java.util.logging.Level;
import java.util.logging.Logger;

/** Configures the libraries for a small process that starts often. The user's own system properties take precedence. */
final class Libraries {
    /** Commands report gRPC's failures themselves, in one line. A field, because an unreferenced logger loses its level. */
    private static final Logger GRPC = Logger.getLogger("io.grpc");

    private static final Map<String, String> PROPERTIES = Map.of(
            // Otherwise picocli searches the class path for Groovy, and loads JDBC.
            "picocli.disable.closures", "true",
            "picocli.converters.excludes", "java.sql.*",
            // One thread and one arena of small chunks serve the few connections of a command or an agent.
            "io.netty.eventLoopThreads", "1",
            "io.netty.allocator.numDirectArenas", "1",
            "io.netty.allocator.numHeapArenas", "1",
            "io.netty.allocator.maxOrder", "5",
            "io.netty.leakDetection.level", "disabled");

    private Libraries() {}

    /** Must run before the first use of picocli, Netty or SLF4J. */
    static void configure() {
        GRPC.setLevel(Level.OFF);
        PROPERTIES.forEach(System.getProperties()::putIfAbsent);
        // Logback loads 500 classes to read a configuration. It is needed only if the user supplies one, for debugging.
        if (System.getProperty("logback.configurationFile") == null) {
            System.getProperties().putIfAbsent("slf4j.provider", "org.slf4j.helpers.NOP_FallbackServiceProvider");
            System.getProperties().putIfAbsent("slf4j.internal.verbosity", "WARN");
            // Netty would take that provider for a missing one, and log to standard error.
            InternalLoggerFactory.setDefaultFactory(Slf4JLoggerFactory.INSTANCE);
        }
    }
}
