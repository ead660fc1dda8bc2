package io.serviceregistry.client;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.server.Server;
import com.sun.net.httpserver.HttpServer;
import io.serviceregistry.client.testkit.NameEchoServer;
import io.serviceregistry.client.testkit.ScriptedNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the client with addresses at which a server other than the registry's gRPC API responds, such as a node's other ports. */
@Timeout(120)
class WrongAddressIntegrationTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** The number of clients per test. Each starts at a random address, so several are needed to hit the wrong one. */
    private static final int CLIENTS = 8;

    enum WrongServer {
        /** An HTTP server with HTTP/2 support, like a node's HTTP port. */
        HTTP {
            @Override
            String start(List<AutoCloseable> open) {
                Server server = Server.builder()
                        .http(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                        .service("/v1", (context, request) -> HttpResponse.of(200))
                        .build();
                server.start().join();
                open.add(server);
                return "127.0.0.1:" + server.activeLocalPort();
            }
        },
        /** A gRPC server with other services, like a node's peer port. */
        OTHER_GRPC {
            @Override
            String start(List<AutoCloseable> open) {
                NameEchoServer server = new NameEchoServer("peer");
                open.add(server);
                return server.uri().substring("grpc://".length());
            }
        },
        OLD_HTTP {
            @Override
            String start(List<AutoCloseable> open) throws IOException {
                HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
                server.start();
                open.add(() -> server.stop(0));
                return "127.0.0.1:" + server.getAddress().getPort();
            }
        };

        abstract String start(List<AutoCloseable> open) throws IOException;
    }

    private final List<AutoCloseable> open = new ArrayList<>();
    private final ScriptedNode node = new ScriptedNode("n1");

    @BeforeEach
    void closeNodeToo() {
        open.add(node);
    }

    @AfterEach
    void closeAll() throws Exception {
        for (int i = open.size() - 1; i >= 0; i--) {
            open.get(i).close();
        }
    }

    @ParameterizedTest
    @EnumSource(WrongServer.class)
    void failsOverFromAWrongAddress(WrongServer wrongServer) throws Exception {
        String wrong = wrongServer.start(open);
        for (int i = 0; i < CLIENTS; i++) {
            RegistryClient client = client(wrong, node.address());
            client.discover(ServiceQuery.of("payments"));
            client.keepRegistered(InstanceSpec.of("payments", "i-" + i, "http://10.0.0.7:8080"))
                    .awaitRegistered(TIMEOUT);
            client.watch(WatchQuery.of("payments"), new WatchListener() {}).awaitSynced(TIMEOUT);
        }
    }

    @ParameterizedTest
    @EnumSource(WrongServer.class)
    void reportsAWrongAddressIfItIsTheOnlyOne(WrongServer wrongServer) throws Exception {
        String wrong = wrongServer.start(open);
        assertThatThrownBy(() -> client(wrong).discover(ServiceQuery.of("payments")))
                .isInstanceOf(UnavailableException.class)
                .hasMessageStartingWith("Discover at " + wrong + ": the server is not a registry node");
    }

    private RegistryClient client(String... addresses) {
        RegistryClient client = RegistryClient.builder()
                .addresses(addresses)
                .callDeadline(TIMEOUT)
                .attemptTimeout(TIMEOUT)
                .build();
        open.add(client);
        return client;
    }
}
