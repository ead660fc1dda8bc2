package io.serviceregistry.node.boot;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a node without access control that is bridged to a Consul with ACLs. A mock HTTP server with one key acts as Consul. */
class ConsulForwardingClusterTest {
    private static final String NODE = "n1";
    private static final String KEY = "/v1/kv/password";

    private final AtomicReference<String> value = new AtomicReference<>("s3cret");

    @Test
    void aCallerGetsNoMoreThroughTheRegistryThanFromConsul(@TempDir Path data) throws Exception {
        HttpServer consul = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        consul.createContext(KEY, this::serveKey);
        consul.start();
        String settings = """
                consul: {enabled: true, bridge: "http://:of-the-bridge@127.0.0.1:%d"}
                stop: {drain: 100ms}
                """.formatted(consul.getAddress().getPort());
        try (InProcessCluster node = new InProcessCluster(1, data, settings, "bridged", Optional.empty())) {
            SharedFederation.awaitReady(node);
            ClusterHttpClient anonymous = new ClusterHttpClient(node);

            assertThat(anonymous.status("GET", NODE, KEY, "")).isEqualTo(403);
            assertThat(anonymous.status("PUT", NODE, KEY, "changed")).isEqualTo(403);
            assertThat(anonymous
                            .send("GET", NODE, KEY + "?token=of-the-app", "")
                            .body())
                    .isEqualTo("s3cret");

            assertThat(anonymous.withToken("of-the-app").status("PUT", NODE, KEY, "changed"))
                    .isEqualTo(200);
            assertThat(value).hasValue("changed");
        } finally {
            consul.stop(0);
        }
    }

    private void serveKey(HttpExchange request) throws IOException {
        try (request) {
            String token = String.valueOf(request.getRequestHeaders().getFirst("X-Consul-Token"));
            if (!List.of("of-the-bridge", "of-the-app").contains(token)) {
                request.sendResponseHeaders(403, -1);
                return;
            }
            if (request.getRequestMethod().equals("PUT")) {
                value.set(new String(request.getRequestBody().readAllBytes(), UTF_8));
            }
            request.sendResponseHeaders(200, 0);
            request.getResponseBody().write(value.get().getBytes(UTF_8));
        }
    }
}
