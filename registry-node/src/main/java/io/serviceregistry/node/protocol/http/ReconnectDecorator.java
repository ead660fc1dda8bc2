package io.serviceregistry.node.protocol.http;

import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServiceRequestContext;
import com.linecorp.armeria.server.SimpleDecoratingHttpService;
import io.netty.channel.Channel;
import io.netty.util.Attribute;
import io.netty.util.AttributeKey;
import io.serviceregistry.node.net.limits.ClientShedding;
import io.serviceregistry.node.net.limits.ConnectionSlot;
import io.serviceregistry.node.net.limits.ReconnectPolicy;
import io.serviceregistry.node.net.limits.ReconnectPolicy.Action;
import io.serviceregistry.node.net.limits.ReconnectPolicy.Event;
import io.serviceregistry.node.net.limits.ReconnectSignal;
import io.serviceregistry.node.net.listener.ConnectionAcceptor;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Carries out the decisions of the {@link ReconnectPolicy} for all APIs on HTTP. */
final class ReconnectDecorator extends SimpleDecoratingHttpService {
    private static final String RENEW_PATH = "/v1/leases:renew";

    /**
     * The time for which an idle HTTP/1 connection stays open after its client was sent away. HTTP/1 can announce a close only in a response,
     * and a request that crosses an unannounced close fails. So a busy client gets the time to send one more request.
     */
    private static final Duration LINGER = Duration.ofSeconds(2);

    private static final AttributeKey<ReconnectSignal> SIGNAL =
            AttributeKey.valueOf(ReconnectDecorator.class, "SIGNAL");
    private static final AttributeKey<GracefulCloser> CLOSER = AttributeKey.valueOf(ReconnectDecorator.class, "CLOSER");

    private final ReconnectPolicy policy;

    ReconnectDecorator(HttpService service, ReconnectPolicy policy) {
        super(service);
        this.policy = policy;
    }

    static ReconnectSignal signalOf(ServiceRequestContext ctx) {
        return Objects.requireNonNullElse(ctx.attr(SIGNAL), ReconnectSignal.NEVER);
    }

    @Override
    public HttpResponse serve(ServiceRequestContext ctx, HttpRequest request) throws Exception {
        Channel connection = Objects.requireNonNull(ctx.log().partial().channel());
        ConnectionSlot slot = ConnectionAcceptor.slotOf(connection);
        String authority = request.authority();
        GracefulCloser closer = GracefulCloser.of(connection);
        closer.onRequest(ctx);
        ctx.setAttr(SIGNAL, slot.track(authority, connection.eventLoop(), closer::close));

        Event event = ctx.path().equals(RENEW_PATH) ? Event.RENEWAL : Event.REQUEST;
        Action action = policy.decide(event, authority, slot.openedNanos());
        if (action != Action.KEEP) {
            closeAfterResponse(ctx);
        }
        HttpResponse response = unwrap().serve(ctx, request);
        if (action == Action.FAIL_AND_CLOSE) {
            return HttpResponse.of(response.aggregate()
                    .thenApply(renewed -> ProblemDetails.of(
                                    HttpStatus.SERVICE_UNAVAILABLE, "NOT_READY", ClientShedding.REASON)
                            .toHttpResponse()));
        }
        if (ctx.path().equals(NodeHealthRoutes.READY_PATH)) {
            response = response.peekHeaders(
                    headers -> policy.readinessChecks().onCheck(headers.status().isSuccess()));
        }
        if (!policy.needsFailures()) {
            return response;
        }
        return response.peekHeaders(headers -> {
            if (headers.status().isServerError()
                    && policy.decide(Event.FAILED_REQUEST, authority, slot.openedNanos()) != Action.KEEP) {
                closeAfterResponse(ctx);
            }
        });
    }

    /** With HTTP/2, Armeria sends GOAWAY in place of the header. */
    private static void closeAfterResponse(ServiceRequestContext ctx) {
        ctx.setAdditionalResponseHeader(HttpHeaderNames.CONNECTION, "close");
    }

    /** Closes a connection without failing its open requests. Confined to the event loop of the connection. */
    private static final class GracefulCloser {
        private final Channel connection;

        /**
         * The latest request, until its response is complete. With HTTP/1, it ends last. With HTTP/2, GOAWAY waits for it too, because the
         * HTTP client of JDK 17 fails its open requests on GOAWAY.
         */
        private @Nullable ServiceRequestContext open;

        private boolean http2;
        private boolean closing;

        private GracefulCloser(Channel connection) {
            this.connection = connection;
        }

        static GracefulCloser of(Channel connection) {
            Attribute<GracefulCloser> closer = connection.attr(CLOSER);
            if (closer.get() == null) {
                closer.set(new GracefulCloser(connection));
            }
            return closer.get();
        }

        void onRequest(ServiceRequestContext ctx) {
            http2 = ctx.sessionProtocol().isMultiplex();
            if (closing && http2) {
                var unused = connection.close(); // a busy client must not stay until a long request has ended
                return;
            }
            if (closing) {
                closeAfterResponse(ctx);
            }
            open = ctx;
            var unused = ctx.log().whenComplete().thenAccept(log -> {
                if (ctx.equals(open)) {
                    open = null;
                    // Armeria closes an HTTP/1 connection itself, unless the headers had already been sent.
                    if (closing && (http2 || !log.responseHeaders().contains(HttpHeaderNames.CONNECTION, "close"))) {
                        close();
                    }
                }
            });
        }

        void close() {
            closing = true;
            if (open != null) {
                closeAfterResponse(open);
            } else if (http2) {
                var unused = connection.close(); // sends GOAWAY, and waits for the open streams
            } else {
                var unused =
                        connection.eventLoop().schedule(this::closeIfIdle, LINGER.toMillis(), TimeUnit.MILLISECONDS);
            }
        }

        private void closeIfIdle() {
            if (open == null) {
                var unused = connection.close();
            }
        }
    }
}
