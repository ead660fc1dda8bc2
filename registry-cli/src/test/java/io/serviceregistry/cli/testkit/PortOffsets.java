package io.serviceregistry.cli.testkit;

import io.serviceregistry.cli.local.ClusterPlan;
import io.serviceregistry.cli.local.LocalNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;

/**
 * Values for {@code --port-offset} whose ports no other test has, in this process or another. The ports lie above those of a cluster without
 * an offset, and below those of {@code FreePorts} and of the kernel. A process holds an offset by listening at the port before its first.
 */
public final class PortOffsets {
    private static final int COUNT = 60;

    /** Until the process ends. */
    private static final List<ServerSocket> HELD = new ArrayList<>();

    private PortOffsets() {}

    /** Another each time. */
    public static synchronized int take() {
        for (int i = 0; i < COUNT; i++) {
            // The ports of a node are 100 apart, so ten clusters fit between each other in 400.
            int offset = 400 * (1 + i / 10) + 10 * (i % 10);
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
        throw new IllegalStateException("none of " + COUNT + " port offsets is free");
    }

    private static ServerSocket listen(int port) throws IOException {
        return new ServerSocket(port, 1, InetAddress.getByName(LocalNode.HOST));
    }
}
