package io.serviceregistry.node.boot;

import io.grpc.StatusRuntimeException;
import io.serviceregistry.node.config.LogConfig;
import java.util.Locale;
import java.util.logging.Level;
import java.util.logging.Logger;

/** Chooses the look of the log. To be called before anything logs: the logging library reads it once. */
final class LogSetup {
    // Held on to: the JDK forgets the level of a logger that nobody holds.
    /** The gRPC inside Ratis logs through the JDK, past the settings of everything else. */
    private static final Logger RATIS = Logger.getLogger("org.apache.ratis");

    /** A stack trace for each request that is too large: any client could fill the disk with them. */
    private static final Logger MALFORMED_CALLS = Logger.getLogger("io.grpc.netty.NettyServerStream");

    /** The same for each caller who leaves while he is answered. */
    private static final Logger LEAVING_CALLERS = Logger.getLogger("io.grpc.netty.NettyServerHandler");

    /** The same for each request that is no message; what services throw here would be a fault of theirs, and is of other types. */
    private static final Logger LISTENERS = Logger.getLogger("io.grpc.internal.SerializingExecutor");

    /** The same for each handshake that fails, of which the node says enough itself, and each caller who speaks no HTTP/2. */
    private static final Logger STRANGERS = Logger.getLogger("io.grpc.netty.NettyServerTransport.connections");

    private LogSetup() {}

    static void apply(LogConfig config) {
        RATIS.setLevel(Level.WARNING);
        MALFORMED_CALLS.setLevel(Level.SEVERE);
        LEAVING_CALLERS.setLevel(Level.SEVERE);
        STRANGERS.setLevel(Level.WARNING);
        LISTENERS.setFilter(event -> !(event.getThrown() instanceof StatusRuntimeException));
        System.setProperty("registry.log.level", config.level().name());
        String format = config.format().name().toLowerCase(Locale.ROOT);
        if (System.getProperty("logback.configurationFile") == null) {
            System.setProperty("logback.configurationFile", "logback-" + format + ".xml");
        }
    }
}
