package io.serviceregistry.node.protocol.http;

import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServiceRequestContext;
import com.linecorp.armeria.server.SimpleDecoratingHttpService;
import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import io.serviceregistry.node.net.limits.ConnectionSlot;
import io.serviceregistry.node.net.limits.PortLimitKind;
import io.serviceregistry.node.net.listener.ConnectionAcceptor;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

/** Rejects requests on connections that exceed the connection limit, and limits HTTP/1 pipelining to the HTTP/2 stream limit. */
final class ConnectionLimitDecorator extends SimpleDecoratingHttpService {
    /** Paths that are served even under overload, so that an overloaded node stays observable and is not restarted. */
    static final Set<String> EXEMPT_PATHS = Set.of("/livez", "/readyz", "/health", "/metrics");

    private static final AttributeKey<AtomicInteger> PIPELINED =
            AttributeKey.valueOf(ConnectionLimitDecorator.class, "PIPELINED");

    ConnectionLimitDecorator(HttpService service) {
        super(service);
    }

    @Override
    public HttpResponse serve(ServiceRequestContext ctx, HttpRequest request) throws Exception {
        Channel connection = Objects.requireNonNull(ctx.log().partial().channel());
        ConnectionSlot slot = ConnectionAcceptor.slotOf(connection);
        if (!ctx.sessionProtocol().isMultiplex()
                && countOpen(connection, ctx) > slot.limits().calls()) {
            String reason =
                    "more than " + slot.limits().calls() + " pipelined requests (limits.max-calls-per-connection)";
            slot.recordRejection(PortLimitKind.FLOOD, reason);
            var unused = connection.close(); // a response would be queued behind all the others
            return overloaded(reason);
        }
        Optional<String> rejection = slot.findRejection();
        if (rejection.isPresent()) {
            ctx.setAdditionalResponseHeader(HttpHeaderNames.CONNECTION, "close");
            if (!EXEMPT_PATHS.contains(ctx.path())) {
                return overloaded(rejection.get());
            }
        }
        return unwrap().serve(ctx, request);
    }

    private static int countOpen(Channel connection, ServiceRequestContext ctx) {
        connection.attr(PIPELINED).setIfAbsent(new AtomicInteger());
        AtomicInteger open = connection.attr(PIPELINED).get();
        var unused = ctx.log().whenComplete().thenRun(open::decrementAndGet);
        return open.incrementAndGet();
    }

    private static HttpResponse overloaded(String reason) {
        return ProblemDetails.of(HttpStatus.SERVICE_UNAVAILABLE, "OVERLOADED", reason)
                .toHttpResponse();
    }
}
