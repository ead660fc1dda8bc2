package io.serviceregistry.node.http;

import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServiceRequestContext;
import com.linecorp.armeria.server.SimpleDecoratingHttpService;
import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import io.serviceregistry.node.connection.Limit;
import io.serviceregistry.node.connection.Seat;
import io.serviceregistry.node.door.Entrance;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

/** Rejects requests on connections that exceed the connection limit, and limits HTTP/1 pipelining to the HTTP/2 stream limit. */
final class SeatedRequests extends SimpleDecoratingHttpService {
    /** Paths that are served even under overload, so that an overloaded node stays observable and is not restarted. */
    static final Set<String> ALWAYS = Set.of("/livez", "/readyz", "/health", "/metrics");

    private static final AttributeKey<AtomicInteger> PIPELINED =
            AttributeKey.valueOf(SeatedRequests.class, "PIPELINED");

    SeatedRequests(HttpService service) {
        super(service);
    }

    @Override
    public HttpResponse serve(ServiceRequestContext ctx, HttpRequest request) throws Exception {
        Channel connection = Objects.requireNonNull(ctx.log().partial().channel());
        Seat seat = Entrance.seatOf(connection);
        if (!ctx.sessionProtocol().isMultiplex()
                && countOpen(connection, ctx) > seat.limits().calls()) {
            String why = "more than " + seat.limits().calls() + " pipelined requests (limits.max-calls-per-connection)";
            seat.met(Limit.FLOOD, why);
            var unused = connection.close(); // a response would be queued behind all the others
            return overloaded(why);
        }
        Optional<String> refusal = seat.findRefusal();
        if (refusal.isPresent()) {
            ctx.setAdditionalResponseHeader(HttpHeaderNames.CONNECTION, "close");
            if (!ALWAYS.contains(ctx.path())) {
                return overloaded(refusal.get());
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

    private static HttpResponse overloaded(String why) {
        return Problem.of(HttpStatus.SERVICE_UNAVAILABLE, "OVERLOADED", why)
                .toResponse()
                .toHttpResponse();
    }
}
