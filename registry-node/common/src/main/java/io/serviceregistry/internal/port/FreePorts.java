package io.serviceregistry.internal.port;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Allocates free ports on 127.0.0.1, for servers whose ports must be known before they start. Thread-safe.
 *
 * <p>The ports are below the ephemeral range. An ephemeral port could become the source port of an outgoing connection before the node
 * binds it, and the node would exit.
 *
 * <p>A port is never returned twice, or to two live processes, because peers keep connecting to the port of a stopped member. A process
 * reserves a block of ports by listening on its first port, and allocates the others. The Python harness of the conformance suite
 * reserves the same blocks.
 */
public final class FreePorts {
    private static final Path EPHEMERAL_RANGE_FILE = Path.of("/proc/sys/net/ipv4/ip_local_port_range");
    private static final int DEFAULT_EPHEMERAL_START = 32_768;
    private static final int LOWEST = 10_240;
    private static final int BLOCK = 64;
    private static final int MIN_PORTS = 32 * BLOCK;

    /** The sockets that reserve this process's port blocks. They stay open until the process exits. */
    private static final List<ServerSocket> RESERVATIONS = new ArrayList<>();

    private static final Deque<Integer> UNUSED = new ArrayDeque<>();

    private FreePorts() {}

    /** Returns {@code count} distinct ports that are free now. */
    public static List<Integer> find(int count) {
        List<Integer> found = new ArrayList<>();
        synchronized (RESERVATIONS) {
            while (found.size() < count) {
                if (UNUSED.isEmpty()) {
                    reserveBlock();
                }
                int port = UNUSED.remove();
                if (isFree(port)) {
                    found.add(port);
                }
            }
        }
        return found;
    }

    private static void reserveBlock() {
        int end = end();
        int blocks = (end - LOWEST) / BLOCK;
        int first = (int) (ProcessHandle.current().pid() % blocks); // spreads processes over the port range
        for (int i = 0; i < blocks; i++) {
            int start = LOWEST + (first + i) % blocks * BLOCK;
            Optional<ServerSocket> reservation = listen(start);
            if (reservation.isPresent()) {
                RESERVATIONS.add(reservation.get());
                IntStream.range(start + 1, start + BLOCK).forEach(UNUSED::add);
                return;
            }
        }
        throw new IllegalStateException("no free ports from " + LOWEST + " to " + (end - 1));
    }

    /** Returns the first port of the block that contains {@code port}. A socket on the first port reserves the block. */
    static int blockStart(int port) {
        return port - (port - LOWEST) % BLOCK;
    }

    private static boolean isFree(int port) {
        Optional<ServerSocket> socket = listen(port);
        socket.ifPresent(FreePorts::close);
        return socket.isPresent();
    }

    private static Optional<ServerSocket> listen(int port) {
        try {
            return Optional.of(new ServerSocket(port, 1, InetAddress.getByName("127.0.0.1")));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private static void close(ServerSocket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the start of the ephemeral port range, or 65536 if too few ports are below that range. */
    private static int end() {
        int start = DEFAULT_EPHEMERAL_START;
        // This /proc file returns its content to the first read only, so it must be read in one call.
        try (BufferedReader range = Files.newBufferedReader(EPHEMERAL_RANGE_FILE)) {
            start = Integer.parseInt(String.valueOf(range.readLine()).split("\\s+")[0]);
        } catch (IOException | NumberFormatException e) {
            // Not Linux, or the file is unreadable: assume the default range.
        }
        return start < LOWEST + MIN_PORTS ? 1 << 16 : start;
    }
}
