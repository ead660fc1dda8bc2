package io.serviceregistry.node.testkit;

import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.SocketChannel;

/** Causes errors of the operating system. Unlike an exception that a test constructs, they are in the language of the machine. */
public final class RealSocketErrors {

    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private RealSocketErrors() {}

    public static ConnectException refusedConnection() {
        try (ServerSocket server = new ServerSocket(0, 1, LOOPBACK);
                Socket owner = new Socket(LOOPBACK, server.getLocalPort(), LOOPBACK, 0)) {
            return catchThrowableOfType(
                    ConnectException.class,
                    () -> SocketChannel.open(owner.getLocalSocketAddress()).close());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns a channel whose peer has reset the connection. */
    public static SocketChannel resetChannel() throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, LOOPBACK)) {
            SocketChannel channel = SocketChannel.open(new InetSocketAddress(LOOPBACK, server.getLocalPort()));
            try (Socket accepted = server.accept()) {
                accepted.setSoLinger(true, 0);
            }
            return channel;
        }
    }
}
