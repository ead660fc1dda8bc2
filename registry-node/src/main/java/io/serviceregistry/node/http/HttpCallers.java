package io.serviceregistry.node.http;

import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.netty.handler.ssl.SslHandler;
import io.serviceregistry.node.auth.Credentials;
import io.serviceregistry.node.service.Caller;
import java.time.Duration;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** Who makes a request by HTTP. */
public final class HttpCallers {
    /** As long as a call of gRPC without a deadline. */
    private static final Duration BUDGET = Duration.ofSeconds(10);

    private HttpCallers() {}

    /** The caller of a request. */
    public static Caller of(ServiceRequestContext request) {
        return new Caller(
                request.remoteAddress().getAddress().getHostAddress(),
                BUDGET,
                Credentials.of(request.request().headers().getAll(HttpHeaderNames.AUTHORIZATION), session(request)));
    }

    /** From the connection itself: behind {@link HttpTls} the library takes it for plaintext. */
    private static @Nullable SSLSession session(ServiceRequestContext request) {
        var channel = request.log().partial().channel();
        SslHandler tls = channel == null ? null : channel.pipeline().get(SslHandler.class);
        return tls == null ? null : tls.engine().getSession();
    }
}
