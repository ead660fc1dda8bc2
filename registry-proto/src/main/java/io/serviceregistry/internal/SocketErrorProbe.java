package io.serviceregistry.internal;

import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Learns how this process reports a socket error, by causing that error between loopback sockets of its own. The wording depends on the
 * system, the JDK and the locale, none of which changes, so each probe runs once, when it is first needed.
 *
 * <p>Thread-safe. An event loop may run a probe, because the kernel completes loopback operations immediately.
 */
final class SocketErrorProbe {

    static final SocketErrorProbe ADDRESS_IN_USE = new SocketErrorProbe(SocketErrorProbe::bindTwice);
    static final SocketErrorProbe REFUSED = new SocketErrorProbe(SocketErrorProbe::connectWithoutListener);
    static final SocketErrorProbe NO_NETWORK = new SocketErrorProbe(SocketErrorProbe::connectToBroadcast);
    static final SocketErrorProbe RESET = new SocketErrorProbe(SocketErrorProbe::useAfterReset);

    /** Bounds the wait if a firewall drops loopback packets, or if the system retries a refused connection, as Windows does. */
    private static final int TIMEOUT_MILLIS = 100;

    /** Writes succeed until the reset arrives. This many bytes fit into every send buffer, so no write blocks. */
    private static final int MAX_WRITES = 1_000;

    private interface Experiment {
        /** Returns the forms that the error takes. */
        List<String> run() throws IOException;
    }

    private interface SocketOperation {
        void run() throws IOException;
    }

    private final Experiment experiment;

    /** Null before the experiment, and empty if it does not work on this machine. Concurrent first callers each run it. */
    private volatile @Nullable List<String> wordings;

    private SocketErrorProbe(Experiment experiment) {
        this.experiment = experiment;
    }

    /** Returns whether an exception reports the error of this probe, or empty if the probe cannot run. */
    Optional<Boolean> matches(Throwable error) {
        List<String> known = wordings;
        if (known == null) {
            try {
                known = experiment.run();
            } catch (IOException | SecurityException e) {
                if (SystemErrors.isOutOfDescriptors(e)) {
                    return Optional.empty(); // temporary, so the next caller tries again
                }
                known = List.of();
            }
            wordings = known;
        }
        String message = String.valueOf(error.getMessage());
        return known.isEmpty() ? Optional.empty() : Optional.of(known.stream().anyMatch(message::contains));
    }

    private static List<String> bindTwice() throws IOException {
        try (Socket first = new Socket(Proxy.NO_PROXY);
                Socket second = new Socket(Proxy.NO_PROXY)) {
            first.bind(anyLoopbackPort());
            return List.of(wordingOf(BindException.class, () -> second.bind(first.getLocalSocketAddress())));
        }
    }

    /** Connects to the port of a connected socket. Another process could take a closed port, and BSD is silent on one that is only bound. */
    private static List<String> connectWithoutListener() throws IOException {
        try (ServerSocket server = listen();
                Socket owner = new Socket(Proxy.NO_PROXY);
                Socket client = new Socket(Proxy.NO_PROXY)) {
            owner.bind(anyLoopbackPort());
            owner.connect(server.getLocalSocketAddress(), TIMEOUT_MILLIS);
            return List.of(wordingOf(
                    ConnectException.class, () -> client.connect(owner.getLocalSocketAddress(), TIMEOUT_MILLIS)));
        }
    }

    /** Linux fails a TCP connection to a broadcast address, here that of the loopback network, with {@code ENETUNREACH}. */
    private static List<String> connectToBroadcast() throws IOException {
        InetAddress broadcast = InetAddress.getByAddress(new byte[] {127, -1, -1, -1});
        try (Socket client = new Socket(Proxy.NO_PROXY)) {
            return List.of(wordingOf(
                    SocketException.class, () -> client.connect(new InetSocketAddress(broadcast, 1), TIMEOUT_MILLIS)));
        }
    }

    /** A read gets a text of the JDK, the first write {@code ECONNRESET}, and a later write {@code EPIPE}. */
    private static List<String> useAfterReset() throws IOException {
        try (Socket reader = new Socket(Proxy.NO_PROXY);
                Socket writer = new Socket(Proxy.NO_PROXY)) {
            connectAndReset(writer);
            connectAndReset(reader);
            SocketOperation write = () -> {
                for (int i = 0; i < MAX_WRITES; i++) {
                    writer.getOutputStream().write(0);
                }
            };
            return List.of(
                    wordingOf(SocketException.class, reader.getInputStream()::read),
                    wordingOf(SocketException.class, write),
                    wordingOf(SocketException.class, write));
        }
    }

    private static void connectAndReset(Socket client) throws IOException {
        try (ServerSocket server = listen()) {
            server.setSoTimeout(TIMEOUT_MILLIS);
            client.setSoTimeout(TIMEOUT_MILLIS);
            client.connect(server.getLocalSocketAddress(), TIMEOUT_MILLIS);
            try (Socket accepted = server.accept()) {
                accepted.setSoLinger(true, 0);
            }
        }
    }

    /** Returns the message with which an operation fails, without the address or the name of the call that the JDK may append. */
    private static String wordingOf(Class<? extends IOException> expected, SocketOperation operation)
            throws IOException {
        try {
            operation.run();
        } catch (IOException e) {
            String message = e.getMessage();
            if (!expected.isInstance(e) || message == null) {
                throw e;
            }
            return message.replaceFirst("(: | \\().*", "");
        }
        throw new IOException("the operation succeeded (expected: " + expected.getSimpleName() + ')');
    }

    private static ServerSocket listen() throws IOException {
        return new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    }

    private static InetSocketAddress anyLoopbackPort() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    }
}
