package io.serviceregistry.node.protocol.http;

import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.server.Route;
import com.linecorp.armeria.server.ServerBuilder;
import io.serviceregistry.node.api.error.NotServingException;
import io.serviceregistry.node.protocol.common.ApiErrors.CallKind;
import java.util.function.Supplier;

/**
 * Responds with 503 {@code NOT_READY} to every request that no other route matches, while a node waits for its cluster. A 404 would tell a
 * caller that its service or lease does not exist, instead of sending it to another node. {@code reason} must not block.
 */
public record NotReadyRoutes(Supplier<NotServingException> reason) implements HttpRoutes {

    @Override
    public void addTo(ServerBuilder server) {
        server.service(Route.ofCatchAll(), (ctx, request) -> {
            boolean isRead = request.method() == HttpMethod.GET || request.method() == HttpMethod.HEAD;
            return ProblemMapper.httpResponse(reason.get(), isRead ? CallKind.READ : CallKind.WRITE);
        });
    }
}
