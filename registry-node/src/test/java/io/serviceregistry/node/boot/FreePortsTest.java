package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import org.junit.jupiter.api.Test;

class FreePortsTest {
    @Test
    void returnsDistinctPortsThatCanBeBound() throws IOException {
        List<Integer> ports = FreePorts.find(20);
        ports.addAll(FreePorts.find(20));
        assertThat(ports).doesNotHaveDuplicates();
        for (int port : ports) {
            try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getByName("127.0.0.1"))) {
                assertThat(socket.isBound()).isTrue();
            }
        }
    }

    /** The first port of each block must stay bound, so that other processes allocate from other blocks. */
    @Test
    void reservesTheBlockOfEveryReturnedPort() {
        List<Integer> ports = FreePorts.find(100);
        assertThat(ports)
                .allSatisfy(port -> assertThatThrownBy(() ->
                                new ServerSocket(FreePorts.blockStart(port), 1, InetAddress.getByName("127.0.0.1")))
                        .isInstanceOf(BindException.class))
                .noneMatch(port -> port == FreePorts.blockStart(port));
    }

    /** The test kit cannot depend on the node, so it has its own allocator that must reserve the same blocks. */
    @Test
    void theTestKitAllocatesFromOtherBlocks() {
        List<Integer> ofKit = io.serviceregistry.testkit.PortAllocator.find(100);
        List<Integer> blocksOfNode =
                FreePorts.find(100).stream().map(FreePorts::blockStart).toList();

        assertThat(ofKit).doesNotHaveDuplicates().allSatisfy(port -> {
            int block = FreePorts.blockStart(port);
            assertThat(block).isNotEqualTo(port).isNotIn(blocksOfNode);
            assertThatThrownBy(() -> new ServerSocket(block, 1, InetAddress.getByName("127.0.0.1")))
                    .isInstanceOf(BindException.class);
        });
    }

    @Test
    void avoidsTheEphemeralPortRange() throws IOException {
        try (ServerSocket any = new ServerSocket(0)) {
            assertThat(FreePorts.find(100))
                    .as("the kernel gives %s", any.getLocalPort())
                    .allMatch(port -> port < 32_768 || any.getLocalPort() < 32_768);
        }
    }
}
