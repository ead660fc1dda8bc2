package io.serviceregistry.node.testkit;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.concurrent.atomic.AtomicInteger;

/** Stands in for a node that is down, and counts who dials: hangs up on every connection at once. */
public final class HangUps implements AutoCloseable {
    /** By itself gRPC takes more than ten minutes to dial so often: its pauses grow from a second to two minutes. */
    public static final int MORE_THAN_GRPC_DIALS = 16;

    private final ServerSocket listener = new ServerSocket();
    private final AtomicInteger dials = new AtomicInteger();
    private final Thread taker = new Thread(this::take, "hang-ups");

    /** Listens on a port of the loopback, as soon as the node has let go of it. */
    public HangUps(int port) throws IOException {
        ClosedPorts.awaitFree(port);
        listener.setReuseAddress(true);
        listener.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        taker.setDaemon(true);
        taker.start();
    }

    /** How many connections were made. */
    public int dials() {
        return dials.get();
    }

    private void take() {
        try {
            while (true) {
                listener.accept().close();
                dials.incrementAndGet();
            }
        } catch (IOException e) {
            // It listens no more.
        }
    }

    /** The port is free when this returns. */
    @Override
    public void close() throws IOException, InterruptedException {
        listener.close();
        taker.join();
    }
}
