package io.serviceregistry.cli;

import io.grpc.internal.SharedResourceHolder;
import io.netty.channel.EventLoopGroup;
import java.lang.reflect.Field;
import java.util.concurrent.TimeUnit;

/**
 * Stops gRPC's shared event loops before the process exits. gRPC keeps them for a second after the last channel has closed, and an
 * exiting JVM waits 300 ms for threads that are in native code, as an idle event loop is. gRPC has no public API for this.
 */
final class GrpcEventLoopShutdown {
    private static final long WAIT_MILLIS = 100;

    private GrpcEventLoopShutdown() {}

    /** Stops the event loops if they run. No channel works afterwards. */
    static void stop() {
        if (Thread.getAllStackTraces().keySet().stream().noneMatch(GrpcEventLoopShutdown::isEventLoop)) {
            return;
        }
        try {
            shared().shutdownGracefully(0, 0, TimeUnit.MILLISECONDS).awaitUninterruptibly(WAIT_MILLIS);
        } catch (ReflectiveOperationException e) {
            // An incompatible gRPC version only makes the exit slower. A unit test detects that case.
        }
    }

    static boolean isEventLoop(Thread thread) {
        return thread.getName().matches("grpc-.*-worker-ELG-.*");
    }

    /** Returns gRPC's shared event loop group, and acquires a reference to it. */
    static EventLoopGroup shared() throws ReflectiveOperationException {
        Field field = Class.forName("io.grpc.netty.Utils").getField("DEFAULT_WORKER_EVENT_LOOP_GROUP");
        field.setAccessible(true);
        return (EventLoopGroup) SharedResourceHolder.get((SharedResourceHolder.Resource<?>) field.get(null));
    }
}
