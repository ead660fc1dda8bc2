package io.serviceregistry.testkit;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Allocates loopback ports for servers whose ports must be known before they start. Thread-safe.
 *
 * <p>The ports are below the ephemeral range, so that no outgoing connection takes one before the server binds it. A port is never returned
 * twice, or to two live JVMs: a JVM reserves a block of ports by listening on its first port. The node's own port allocator reserves blocks
 * in the same way, so both must use the same block boundaries.
 */
public final class PortAllocator {
    private static final int LOWEST = 10_240;
    private static final int BLOCK = 64;
    private static final List<ServerSocket> RESERVATIONS = new ArrayList<>(); // open until the JVM exits

    private static int next = LOWEST; // on a block boundary if no reserved port is left

    private PortAllocator() {}

    /** Returns {@code count} distinct ports that are free now. */
    public static synchronized List<Integer> find(int count) {
        List<Integer> found = new ArrayList<>();
        while (found.size() < count) {
            if ((next - LOWEST) % BLOCK == 0) {
                next = reserveBlock() + 1;
            }
            try (ServerSocket socket = listen(next++)) {
                found.add(socket.getLocalPort());
            } catch (IOException e) {
                // The port is in use: try the next one.
            }
        }
        return found;
    }

    private static int reserveBlock() {
        int end = end();
        int blocks = (end - LOWEST) / BLOCK;
        int first = (int) (ProcessHandle.current().pid() % blocks); // spreads JVMs over the range
        for (int i = 0; i < blocks; i++) {
            int port = LOWEST + (first + i) % blocks * BLOCK;
            try {
                RESERVATIONS.add(listen(port));
                return port;
            } catch (IOException e) {
                // The block is reserved: try the next one.
            }
        }
        throw new IllegalStateException("no free ports from " + LOWEST + " to " + (end - 1));
    }

    private static ServerSocket listen(int port) throws IOException {
        return new ServerSocket(port, 1, InetAddress.getByName("127.0.0.1"));
    }

    /** Returns the start of the ephemeral range, or 65536 if too few ports are below that range. */
    private static int end() {
        // Files.readString does not work here: this file returns its content to the first read only.
        try (BufferedReader range = Files.newBufferedReader(Path.of("/proc/sys/net/ipv4/ip_local_port_range"))) {
            int start = Integer.parseInt(String.valueOf(range.readLine()).split("\\s+", 2)[0]);
            return start < LOWEST + 32 * BLOCK ? 1 << 16 : start;
        } catch (IOException | NumberFormatException e) {
            return 32_768; // the default of Linux; other systems start higher
        }
    }
}
