package io.serviceregistry.cli.testkit;

import io.serviceregistry.cli.local.LocalClusterSpec;
import io.serviceregistry.cli.local.LocalNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Reserves {@code --port-offset} values whose ports no other test uses, in this or any other process. The ports are above those of a
 * cluster without an offset, and below the ranges of {@code FreePorts} and the kernel. A process reserves an offset by listening on the
 * port just below the offset's first port.
 */
public final class PortOffsets {
    /**
     * Start offsets of the port blocks. A node's ports are 100 apart, so ten clusters fit into a block of 400. The blocks 800 and 1200 are
     * used by the optional APIs.
     */
    private static final List<Integer> BLOCKS = List.of(400, 1_600, 2_000, 2_400);

    /** The sockets that reserve the offsets. They stay open until the process exits. */
    private static final List<ServerSocket> RESERVATIONS = new ArrayList<>();

    private PortOffsets() {}

    /** Reserves and returns an unused offset. */
    public static int reserve() {
        return reserveOneOf(BLOCKS.stream()
                .flatMap(block -> IntStream.range(0, 10).mapToObj(i -> block + 10 * i))
                .toList());
    }

    /** Reserves and returns an offset for a cluster with {@code --all-apis}. */
    public static int reserveForAllApis() {
        return reserveOneOf(List.of(10, 20, 30, 40, 50));
    }

    private static synchronized int reserveOneOf(List<Integer> offsets) {
        for (int offset : offsets) {
            try {
                RESERVATIONS.add(listen(7_400 + offset));
                for (LocalNode node : new LocalClusterSpec(5, offset).nodes()) {
                    for (int port : node.ports().values()) {
                        listen(port).close();
                    }
                }
                return offset;
            } catch (IOException e) {
                // The offset is reserved or one of its ports is in use, so try the next one.
            }
        }
        throw new IllegalStateException("none of " + offsets.size() + " port offsets is free");
    }

    private static ServerSocket listen(int port) throws IOException {
        return new ServerSocket(port, 1, InetAddress.getByName(LocalNode.HOST));
    }
}
