package io.serviceregistry.cli;

import io.netty.util.internal.logging.InternalLoggerFactory;
import io.netty.util.internal.logging.Slf4JLoggerFactory;
import java.util.Map;

/** Configures the libraries for a small process that starts often. The user's own system properties take precedence. */
final class CliLibrarySettings {
    private static final Map<String, String> PROPERTIES = Map.of(
            // Otherwise picocli searches the class path for Groovy, and loads JDBC and java.time, whose types no option
            // has.
            "picocli.disable.closures", "true",
            "picocli.converters.excludes", "java.sql.*,java.time.*",
            // One thread and one arena of small chunks serve the few connections of a command or an agent.
            "io.netty.eventLoopThreads", "1",
            "io.netty.allocator.type", "pooled",
            "io.grpc.netty.useCustomAllocator", "false",
            "io.netty.allocator.numDirectArenas", "1",
            "io.netty.allocator.numHeapArenas", "1",
            "io.netty.allocator.maxOrder", "5",
            "io.netty.leakDetection.level", "disabled",
            // Only the ids of channels contain it. Netty would otherwise inspect all network interfaces.
            "io.netty.machineId", "02:00:00:00:00:01");

    private CliLibrarySettings() {}

    /** Applies the library settings. Must run before the first use of picocli, Netty or SLF4J. */
    static void configure() {
        PROPERTIES.forEach(System.getProperties()::putIfAbsent);
        // Logback loads 500 classes to read a configuration. It is needed only if the user supplies one, for debugging.
        if (System.getProperty("logback.configurationFile") == null) {
            System.getProperties().putIfAbsent("slf4j.provider", "org.slf4j.helpers.NOP_FallbackServiceProvider");
            System.getProperties().putIfAbsent("slf4j.internal.verbosity", "WARN");
            // Otherwise Netty would treat the no-op provider as a missing SLF4J, and log to standard error.
            InternalLoggerFactory.setDefaultFactory(Slf4JLoggerFactory.INSTANCE);
        }
    }
}
