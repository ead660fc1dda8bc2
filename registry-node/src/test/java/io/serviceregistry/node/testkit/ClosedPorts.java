package io.serviceregistry.node.testkit;

import static org.awaitility.Awaitility.await;

import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;

/**
 * Lets a test wait for the port of a server that has just stopped, before binding to it again.
 *
 * <p>A gRPC server reports termination before its port is free, because Java closes a channel registered with a selector only at that
 * selector's next select ({@code ServerSocketChannelImpl.implCloseNonBlockingMode}). The port must come from {@code FreePorts}, or the
 * kernel may assign it to another socket meanwhile.
 */
public final class ClosedPorts {
    private ClosedPorts() {}

    /** Blocks until the given loopback port can be bound. */
    public static void awaitFree(int port) {
        await("port " + port + " is free")
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(5))
                .ignoreException(BindException.class)
                .untilAsserted(() -> new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close());
    }
}
