package io.serviceregistry.internal.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.List;
import java.util.stream.Stream;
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

    /** A class loader stands for a process. All of them start their search at the same block, which processes do only by chance. */
    @Test
    void allocatorsThatRunAtOnceNeverReturnTheSamePort() throws Exception {
        URL[] classes = {FreePorts.class.getProtectionDomain().getCodeSource().getLocation()};
        try (URLClassLoader first = new URLClassLoader(classes, null);
                URLClassLoader second = new URLClassLoader(classes, null)) {
            assertThat(Stream.of(first, second, FreePorts.class.getClassLoader())
                            .parallel()
                            .<Object>flatMap(loader -> findWith(loader, 100).stream()))
                    .hasSize(300)
                    .doesNotHaveDuplicates();
        }
    }

    @Test
    void avoidsTheEphemeralPortRange() throws IOException {
        try (ServerSocket any = new ServerSocket(0)) {
            assertThat(FreePorts.find(100))
                    .as("the kernel gives %s", any.getLocalPort())
                    .allMatch(port -> port < 32_768 || any.getLocalPort() < 32_768);
        }
    }

    private static List<?> findWith(ClassLoader loader, int count) {
        try {
            return (List<?>) loader.loadClass(FreePorts.class.getName())
                    .getMethod("find", int.class)
                    .invoke(null, count);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }
}
