package io.serviceregistry.node.protocol.http;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.server.ServerBuilder;
import io.serviceregistry.node.api.cluster.NodeHealth;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The liveness and readiness endpoints of this node, for load balancers and orchestrators. The suppliers must not block.
 *
 * <p>{@code /livez} returns 200 unless {@code failure} has a reason for a restart, so a node that is only waiting for its peers is not
 * restarted. {@code /readyz} returns 200 if the node has recently completed a read barrier, and otherwise 503 with the reason.
 */
public record NodeHealthRoutes(Supplier<NodeHealth> health, Supplier<Optional<String>> failure) implements HttpRoutes {
    static final String READY_PATH = "/readyz";

    @Override
    public void addTo(ServerBuilder server) {
        server.route().get("/livez").build((ctx, request) -> live());
        server.route().get(READY_PATH).build((ctx, request) -> ready());
    }

    private HttpResponse live() {
        return failure.get()
                .map(reason ->
                        HttpResponse.of(HttpStatus.SERVICE_UNAVAILABLE, MediaType.PLAIN_TEXT_UTF_8, reason + "\n"))
                .orElseGet(() -> HttpResponse.of("alive\n"));
    }

    private HttpResponse ready() {
        NodeHealth now = health.get();
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        json.put("ready", now.acceptsTraffic());
        json.put("reason", now.acceptsTraffic() ? null : now.notReadyReason());
        json.put("node", now.nodeId());
        json.put("role", now.role().name().toLowerCase(Locale.ROOT));
        return HttpResponse.of(
                now.acceptsTraffic() ? HttpStatus.OK : HttpStatus.SERVICE_UNAVAILABLE, MediaType.JSON, json + "\n");
    }
}
