package io.serviceregistry.node.testkit;

import static org.awaitility.Awaitility.await;

import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;

/**
 * For tests that listen where a server has listened a moment ago.
 *
 * <p>A gRPC server says that it has ended before its port is free: Java closes a channel that a selector knows only at that selector's
 * next turn ({@code ServerSocketChannelImpl.implCloseNonBlockingMode}). The port must also come from {@code FreePorts}, or the kernel may
 * give it to another in the meantime.
 */
public final class ClosedPorts {
    private ClosedPorts() {}

    /** Waits until this port of the loopback can be listened at. */
    public static void awaitFree(int port) {
        await("port " + port + " is free")
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(5))
                .ignoreException(BindException.class)
                .untilAsserted(() -> new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close());
    }
}
