package io.serviceregistry.client.internal.channel;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.serviceregistry.internal.PoolSizes;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The event loops of all clients in the JVM, which run while any client uses them. gRPC's default group has two loops for each processor,
 * and every reconnect would start another of them. Thread-safe.
 */
final class SharedEventLoops {
    /** Time without tasks after which the loops stop, so that closing channels can finish. */
    private static final long QUIET_SECONDS = 1;

    private static final long MAX_SHUTDOWN_SECONDS = 15;

    private static @Nullable EventLoopGroup group;
    private static int users;

    private SharedEventLoops() {}

    /** Returns the event loops. The caller must call {@link #release} once. */
    @SuppressWarnings("deprecation") // Spring Boot 3 applications run on Netty 4.1
    static synchronized EventLoopGroup acquire() {
        if (group == null) {
            int threads = Integer.getInteger("io.netty.eventLoopThreads", PoolSizes.perProcessor(2));
            group = new NioEventLoopGroup(threads, new DefaultThreadFactory("service-registry-io", true));
        }
        users++;
        return group;
    }

    /** Stops the event loops in the background if the caller was their last user. */
    static synchronized void release() {
        if (--users == 0 && group != null) {
            var unused = group.shutdownGracefully(QUIET_SECONDS, MAX_SHUTDOWN_SECONDS, TimeUnit.SECONDS);
            group = null;
        }
    }
}
