package io.serviceregistry.cli.testkit;

import io.serviceregistry.cli.local.ClusterPlan;
import io.serviceregistry.cli.local.LocalNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Values for {@code --port-offset} whose ports no other test has, in this process or another. The ports lie above those of a cluster without
 * an offset, and below those of {@code FreePorts} and of the kernel. A process holds an offset by listening at the port before its first.
 */
public final class PortOffsets {
    /** The ports of a node are 100 apart, so ten clusters fit into a block of 400. The blocks 800 and 1200 hold the optional APIs. */
    private static final List<Integer> BLOCKS = List.of(400, 1_600, 2_000, 2_400);

    /** Until the process ends. */
    private static final List<ServerSocket> HELD = new ArrayList<>();

    private PortOffsets() {}

    /** Another each time. */
    public static int take() {
        return takeOneOf(BLOCKS.stream()
                .flatMap(block -> IntStream.range(0, 10).mapToObj(i -> block + 10 * i))
                .toList());
    }

    /** Returns an offset for a cluster with {@code --all-apis}. */
    public static int takeForAllApis() {
        return takeOneOf(List.of(10, 20, 30, 40, 50));
    }

    private static synchronized int takeOneOf(List<Integer> offsets) {
        for (int offset : offsets) {
            try {
                HELD.add(listen(7_400 + offset));
                for (LocalNode node : new ClusterPlan(5, offset).nodes()) {
                    for (int port : node.ports().values()) {
                        listen(port).close();
                    }
                }
                return offset;
            } catch (IOException e) {
                // somebody has it, or one of its ports
            }
        }
        throw new IllegalStateException("none of " + offsets.size() + " port offsets is free");
    }

    private static ServerSocket listen(int port) throws IOException {
        return new ServerSocket(port, 1, InetAddress.getByName(LocalNode.HOST));
    }
}
