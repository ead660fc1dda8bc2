package io.serviceregistry.node.protocol.http;

import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.server.DecoratingHttpServiceFunction;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AttributeKey;
import io.serviceregistry.internal.ConsumerHeader;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.auth.RequestCredentials;
import io.serviceregistry.node.config.value.TrustedProxies;
import io.serviceregistry.node.consumer.ConsumerProtocol;
import io.serviceregistry.node.net.http.HttpTlsHandler;
import io.serviceregistry.node.net.listener.ConnectionAcceptor;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** Determines the address and credentials of the caller of an HTTP request. */
public final class HttpCallerResolver {
    /** Timeout of an API operation over HTTP. Equals that of a gRPC call without a deadline. */
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private static final AttributeKey<InetAddress> ADDRESS = AttributeKey.valueOf(HttpCallerResolver.class, "ADDRESS");
    private static final AttributeKey<ApiCaller> CALLER = AttributeKey.valueOf(HttpCallerResolver.class, "CALLER");

    /** Starts the {@code Accept} header of the web UI. Any other header would need a CORS preflight, which older nodes reject. */
    private static final String WEB_UI_MEDIA_TYPE = "application/vnd.registry.ui";

    private HttpCallerResolver() {}

    /** Returns the decorator that determines the address of each caller. */
    static DecoratingHttpServiceFunction addressDecorator(TrustedProxies proxies) {
        return (service, context, request) -> {
            context.setAttr(
                    ADDRESS, proxies.caller(clientOf(context), request.headers().getAll(TrustedProxies.HEADER)));
            return service.serve(context, request);
        };
    }

    /** Returns the caller of a request that does not make it a consumer of any service. */
    public static ApiCaller of(ServiceRequestContext request) {
        return of(request, ConsumerProtocol.NONE);
    }

    /** Returns a caller that is listed as a consumer of the services that it reads, unless it is the web UI. */
    public static ApiCaller of(ServiceRequestContext request, ConsumerProtocol protocol) {
        boolean webUi =
                request.request().headers().get(HttpHeaderNames.ACCEPT, "").startsWith(WEB_UI_MEDIA_TYPE);
        return caller(
                request,
                webUi ? ConsumerProtocol.NONE : protocol,
                RequestCredentials.of(authorization(request), session(request)));
    }

    /**
     * Returns the caller of a Consul or Eureka request, whose token may be the password of Basic authentication.
     *
     * @param token a token from the protocol's own location, which takes precedence over {@code Authorization}; null or blank if absent
     */
    public static ApiCaller ofCompatibilityApi(
            ServiceRequestContext request, ConsumerProtocol protocol, @Nullable String token) {
        return caller(
                request, protocol, RequestCredentials.ofThirdParty(token, authorization(request), session(request)));
    }

    /** Returns the caller that the request's route has determined, which may have read a token of its own protocol. */
    static ApiCaller ofCompleted(ServiceRequestContext request) {
        ApiCaller caller = request.attr(CALLER);
        return caller == null ? of(request) : caller;
    }

    private static ApiCaller caller(
            ServiceRequestContext request, ConsumerProtocol protocol, RequestCredentials credentials) {
        InetAddress address = Objects.requireNonNullElseGet(request.attr(ADDRESS), () -> clientOf(request));
        ApiCaller caller = new ApiCaller(address.getHostAddress(), TIMEOUT, credentials, protocol)
                .reporting(request.request().headers().get(ConsumerHeader.REPORTED_SERVICE_NAME))
                .withSignals(ReconnectDecorator.signalOf(request), request.log()::isComplete);
        request.setAttr(CALLER, caller);
        return caller;
    }

    private static InetAddress clientOf(ServiceRequestContext request) {
        return ConnectionAcceptor.findClient(request.log().partial().channel())
                .orElseGet(() -> request.remoteAddress().getAddress());
    }

    private static List<String> authorization(ServiceRequestContext request) {
        return request.request().headers().getAll(HttpHeaderNames.AUTHORIZATION);
    }

    /** Returns the TLS session from the channel, or null for plaintext. Behind {@link HttpTlsHandler}, Armeria sees only plaintext. */
    static @Nullable SSLSession session(ServiceRequestContext request) {
        var channel = request.log().partial().channel();
        SslHandler tls = channel == null ? null : channel.pipeline().get(SslHandler.class);
        return tls == null ? null : tls.engine().getSession();
    }
}
