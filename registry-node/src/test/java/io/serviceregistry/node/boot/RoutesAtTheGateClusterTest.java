package io.serviceregistry.node.boot;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.node.http.rest.SchemaPaths;
import io.serviceregistry.node.service.Action;
import io.serviceregistry.node.service.AdmissionControl;
import io.serviceregistry.node.service.Readiness;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every HTTP route of a node, with what it asks the gate for. Those made of methods of the schema are in {@code rpc.GateTest}. */
class RoutesAtTheGateClusterTest {
    private static final String ORDERS = """
            {"serviceName": "orders", "host": "10.0.0.7", "port": 1}""";

    /** A heartbeat by name looks its lease up first. Routes that ask for nothing name no service and no instance. */
    private static final Map<String, List<Action>> ACTIONS = Map.ofEntries(
            entry("POST /register", List.of(Action.REGISTER)),
            entry("POST /heartbeat", List.of(Action.READ, Action.REGISTER)),
            entry("POST /deregister", List.of(Action.REGISTER)),
            entry("PUT /heartbeat/:id", List.of(Action.READ, Action.REGISTER)),
            entry("DELETE /deregister/:id", List.of(Action.REGISTER)),
            entry("GET /discover/:service", List.of(Action.READ)),
            entry("GET /services", List.of(Action.READ)),
            entry("GET /services/:service/instances", List.of(Action.READ)),
            entry("GET /prometheus/sd", List.of(Action.READ)),
            entry("GET /health", List.of()),
            entry("GET /livez", List.of()),
            entry("GET /readyz", List.of()),
            entry("GET /metrics", List.of()),
            entry("GET /openapi.json", List.of()),
            entry("GET /", List.of()),
            entry("GET /ui", List.of()),
            entry("GET /ui/FILE", List.of()));

    private final Queue<Action> asked = new ConcurrentLinkedQueue<>();
    private final NodeParts witnessed = new NodeParts() {
        @Override
        public AdmissionControl gate(Readiness readiness) {
            return new AdmissionControl(readiness, (caller, action) -> asked.add(action));
        }
    };

    @Test
    void everyRouteAsksForWhatItsCallerWants(@TempDir Path directory) throws Exception {
        Map<String, List<Action>> found = new TreeMap<>();
        try (NodesInOneJvm nodes = new NodesInOneJvm(1, directory, "", id -> witnessed)) {
            await().atMost(Duration.ofSeconds(60))
                    .untilAsserted(
                            () -> assertThat(nodes.status("n1").getReady()).isTrue());
            NodesHttp http = new NodesHttp(nodes);
            for (String route : nodes.routes("n1")) {
                String method = route.startsWith("/") ? "GET" : route.substring(0, route.indexOf(' '));
                String path = route.substring(route.indexOf('/'));
                if (SchemaPaths.all().contains(path)) {
                    continue;
                }
                http.send("POST", "n1", "/register", ORDERS);
                asked.clear();
                int status = http.send(
                                method,
                                "n1",
                                path.replace(":service", "orders").replace(":id", "orders:10.0.0.7:1"),
                                method.equals("POST") ? ORDERS : "")
                        .statusCode();

                assertThat(status).as(route).isLessThan(400);
                found.put(
                        method + ' ' + path.replaceFirst("^/ui/.*(\\.(js|css|html|svg)|LICENSE)$", "/ui/FILE"),
                        List.copyOf(asked));
            }
        }

        assertThat(found).isEqualTo(new TreeMap<>(ACTIONS));
    }
}
