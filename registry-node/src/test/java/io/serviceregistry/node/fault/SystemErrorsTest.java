package io.serviceregistry.node.fault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchIOException;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.netty.channel.ConnectTimeoutException;
import io.serviceregistry.internal.SystemErrors;
import io.serviceregistry.node.testkit.RealSocketErrors;
import io.serviceregistry.testkit.SystemCommand;
import java.io.Closeable;
import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.ServerSocket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.ratis.thirdparty.io.netty.channel.epoll.Epoll;
import org.apache.ratis.thirdparty.io.netty.channel.unix.Errors;
import org.apache.ratis.thirdparty.io.netty.channel.unix.Socket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Classifies real errors, in the locale of the build. CI uses one whose messages are translated. */
class SystemErrorsTest {

    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    private static final int ETIMEDOUT = 110;

    @Test
    void recognizesBusyTcpAndUdpPorts() throws IOException {
        try (ServerSocket tcp = new ServerSocket(0, 1, LOOPBACK);
                DatagramSocket udp = new DatagramSocket(0, LOOPBACK)) {
            assertThat(kinds(catchIOException(() -> new ServerSocket(tcp.getLocalPort(), 1, LOOPBACK).close())))
                    .containsExactly("busy");
            assertThat(kinds(catchIOException(() -> new DatagramSocket(udp.getLocalSocketAddress()).close())))
                    .containsExactly("busy");
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void distinguishesARejectionByThisHostFromAMissingRouteAndFromAnErrorOfTheNetwork() {
        IOException noRoute = catchIOException(() ->
                SocketChannel.open(new InetSocketAddress("127.255.255.255", 1)).close());
        assertThat(SystemErrors.isConnectionRejectedLocally(noRoute)).isFalse();

        // Causing these errors needs privileges, so they take the stack trace of the real error above.
        for (IOException error : List.of(new NoRouteToHostException("EHOSTUNREACH"), new SocketException("EPERM"))) {
            assertThat(SystemErrors.isConnectionRejectedLocally(error)).isFalse();
            error.setStackTrace(noRoute.getStackTrace());
            assertThat(SystemErrors.isConnectionRejectedLocally(new IOException(error)))
                    .isTrue();
        }
    }

    @Test
    void anotherErrorOfTheSameTypeIsNotABusyPort() {
        assertThat(kinds(new BindException("Keine Berechtigung"))).isEmpty();
        assertThat(kinds(new BindException("Cannot assign requested address"))).isEmpty();
    }

    @Test
    @EnabledOnOs({OS.LINUX, OS.MAC})
    void distinguishesARefusedConnectionFromATimeout() {
        assertThat(kinds(new IllegalStateException(RealSocketErrors.refusedConnection())))
                .containsExactly("refused");
        assertThat(kinds(new ConnectTimeoutException())).isEmpty();
        assertThat(kinds(new ConnectException("Connection timed out: refused.example")))
                .isEmpty();
    }

    @Test
    void recognizesAResetInAReadAndInEveryWrite() throws IOException {
        try (SocketChannel reader = RealSocketErrors.resetChannel();
                SocketChannel writer = RealSocketErrors.resetChannel()) {
            assertThat(kinds(catchIOException(() -> reader.read(ByteBuffer.allocate(1)))))
                    .containsExactly("reset");
            assertThat(kinds(failedWrite(writer))).containsExactly("reset");
            assertThat(kinds(failedWrite(writer))).containsExactly("reset");
        }
    }

    @Test
    void recognizesTheErrorsOfTheNativeTransportOfRatis() throws IOException {
        assumeThat(Epoll.isAvailable()).isTrue();
        Socket socket = Socket.newSocketStream();
        try (ServerSocket taken = new ServerSocket(0, 1, LOOPBACK)) {
            assertNative(catchIOException(() -> socket.bind(taken.getLocalSocketAddress())), "busy");
        } finally {
            socket.close();
        }
        assertNative(Errors.newIOException("read", Errors.ERRNO_ECONNRESET_NEGATIVE), "reset");
        assertNative(Errors.newIOException("write", Errors.ERRNO_EPIPE_NEGATIVE), "reset");
        assertNative(
                catchIOException(() -> Errors.handleConnectErrno("connect", Errors.ERROR_ECONNREFUSED_NEGATIVE)),
                "refused");
        assertNative(catchIOException(() -> Errors.handleConnectErrno("connect", -ETIMEDOUT)));
    }

    @Test
    void aMissingProgramIsNotALackOfResources() {
        assertThat(kinds(catchIOException(new ProcessBuilder("/nonexistent/program")::start)))
                .isEmpty();
    }

    @Test
    void aCyclicChainOfCausesEnds() {
        IOException first = new IOException();
        first.initCause(new IOException("second", first));

        assertThat(kinds(first)).isEmpty();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void recognizesTheLimitOnOpenFiles() {
        String output = SystemCommand.run(List.of(
                "sh",
                "-c",
                "ulimit -n 512 && exec \"$0\" -XX:-UseContainerSupport -cp \"$1\" \"$2\"",
                System.getProperty("java.home") + "/bin/java",
                System.getProperty("java.class.path"),
                DescriptorExhaustion.class.getName()));

        assertThat(output.lines()).contains("socket [descriptors]", "selector [descriptors]", "process [resources]");
    }

    /** Uses up the descriptors of its process. The JVM's container support must be off, because it opens files in the background. */
    static final class DescriptorExhaustion {

        private DescriptorExhaustion() {}

        public static void main(String[] arguments) throws IOException {
            // Loading classes and libraries needs descriptors too, so everything is used once before.
            Selector.open().close();
            ProcessBuilder program = new ProcessBuilder("/nonexistent/program");
            var unused = catchIOException(program::start);

            List<Closeable> open = new ArrayList<>();
            IOException socket = catchIOException(() -> {
                while (true) {
                    open.add(SocketChannel.open());
                }
            });
            IOException selector = catchIOException(() -> open.add(Selector.open()));
            IOException process = catchIOException(program::start);
            for (Closeable each : open) {
                each.close();
            }
            System.out.println("socket " + kinds(socket));
            System.out.println("selector " + kinds(selector));
            System.out.println("process " + kinds(process));
        }
    }

    /** Also checks the form without an error number, because an application may bring an older Netty. */
    private static void assertNative(IOException error, String... expected) {
        assertThat(kinds(error)).containsExactly(expected);
        String older = error.getMessage().replaceFirst(" with error\\(-\\d+\\)", "");
        assertThat(kinds(error instanceof ConnectException ? new ConnectException(older) : new IOException(older)))
                .containsExactly(expected);
    }

    private static IOException failedWrite(SocketChannel channel) {
        return catchIOException(() -> {
            while (true) {
                channel.write(ByteBuffer.allocate(1));
            }
        });
    }

    private static List<String> kinds(Throwable failure) {
        Map<String, Boolean> kinds = Map.of(
                "busy", SystemErrors.isAddressInUse(failure),
                "refused", SystemErrors.isConnectionRefused(failure),
                "reset", SystemErrors.isConnectionReset(failure),
                "descriptors", SystemErrors.isOutOfDescriptors(failure),
                "resources", SystemErrors.lacksResourcesForProcess(failure));
        return kinds.keySet().stream().filter(kinds::get).toList();
    }
}
