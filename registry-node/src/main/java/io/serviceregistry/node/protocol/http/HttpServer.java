package io.serviceregistry.node.protocol.http;

import com.linecorp.armeria.server.Server;
import com.linecorp.armeria.server.ServerBuilder;
import io.netty.channel.ChannelPipeline;
import io.serviceregistry.node.config.section.LimitsConfig;
import io.serviceregistry.node.metrics.CallMetricsRecorder;
import io.serviceregistry.node.net.http.AcceptorEventLoop;
import io.serviceregistry.node.net.http.HttpTlsHandler;
import io.serviceregistry.node.net.limits.PortLimits;
import io.serviceregistry.node.net.listener.HandshakePacingHandler;
import io.serviceregistry.node.net.listener.ListenerSettings;
import io.serviceregistry.node.net.listener.PortInUseException;
import io.serviceregistry.node.net.listener.ProtocolServer;
import io.serviceregistry.node.net.listener.ReadBackpressureHandler;
import io.serviceregistry.node.net.listener.StalledReaderWatchdog;
import io.serviceregistry.node.net.tls.NodeTls;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The node's HTTP server, based on Armeria. */
public final class HttpServer implements ProtocolServer {
    /** Quiet period at shutdown. If it is zero, Armeria gives in-flight requests no time to finish. */
    private static final Duration QUIET_PERIOD = Duration.ofMillis(20);

    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofMillis(1_500);

    /** Maximum size of a request line. Fits a watch of 100 services with names of the maximum length. */
    private static final int MAX_REQUEST_LINE_BYTES = 32 << 10;

    private final ListenerSettings listener;
    private final Server server;

    /** Creates a server that does not listen yet. Each completed request is reported to {@code observer}. */
    public HttpServer(
            ListenerSettings listener, List<HttpRoutes> routes, LimitsConfig limits, CallMetricsRecorder observer) {
        this.listener = listener;
        PortLimits port = listener.quota().limits();
        ServerBuilder builder = Server.builder()
                .http(listener.address())
                .bossGroupFactory(name -> new AcceptorEventLoop(name, listener))
                .childChannelPipelineCustomizer(pipeline -> initPipeline(pipeline, listener.tls()))
                .maxRequestLength(limits.maxRequestBytes())
                .http1MaxInitialLineLength(MAX_REQUEST_LINE_BYTES)
                .http1MaxHeaderSize(PortLimits.MAX_HEADER_BYTES)
                .http2MaxHeaderListSize(MAX_REQUEST_LINE_BYTES + PortLimits.MAX_HEADER_BYTES) // includes the path
                .http2MaxStreamsPerConnection(port.calls())
                .http2MaxResetFramesPerWindow(port.resets(), PortLimits.RESET_WINDOW_SECONDS)
                .requestTimeout(port.requestTime())
                .idleTimeout(port.idleTime())
                .gracefulShutdownTimeout(QUIET_PERIOD, SHUTDOWN_TIMEOUT)
                .disableServerHeader()
                // The error handler logs what is unexpected. Armeria would also log a caller's oversized body.
                .unloggedExceptionsReportIntervalMillis(0)
                .errorHandler(new HttpErrorHandler());
        routes.forEach(each -> each.addTo(builder));
        builder.decorator(HttpCallerResolver.addressDecorator(listener.proxies()));
        builder.decorator(
                service -> new ReconnectDecorator(service, listener.quota().reconnects()));
        builder.decorator(ConnectionLimitDecorator::new);
        builder.decorator(service -> new RequestMetricsDecorator(service, observer));
        builder.decorator(DateHeader::decorate);
        this.server = builder.build();
    }

    private static void initPipeline(ChannelPipeline connection, NodeTls tls) {
        connection.addFirst(new RequestRewriteHandler());
        if (tls.mode().acceptsTls()) {
            connection.addFirst(new HttpTlsHandler(tls));
        }
        connection.addFirst(new ReadBackpressureHandler());
        connection.addFirst(new StalledReaderWatchdog());
        // Also without TLS: a client that times out reconnects, and the pacer drops the request that it has given up.
        connection.addFirst(new HandshakePacingHandler());
    }

    @Override
    public void start() throws PortInUseException, IOException {
        listener.listen(() -> {
            try {
                server.start().join();
            } catch (CompletionException e) {
                throw e.getCause() instanceof IOException io ? io : new IOException(e.getCause());
            }
        });
    }

    /** Returns the local port. The server must have started. */
    public int port() {
        return server.activeLocalPort();
    }

    Duration idleTimeout() {
        return Duration.ofMillis(server.config().idleTimeoutMillis());
    }

    /** Returns the routes in the form {@code GET /a/{b}}. The method is omitted if a route has several. */
    public List<String> routes() {
        return server.config().serviceConfigs().stream()
                .map(config -> config.route())
                .map(route -> (route.methods().size() == 1
                                ? route.methods().iterator().next() + " "
                                : "")
                        + route.patternString())
                .map(route -> route.replaceFirst("(?<=[^ /])/$", "")) // merges the variant with a trailing slash
                .distinct()
                .toList();
    }

    /**
     * Waits up to 1.5 s, or the given timeout if shorter, for in-flight requests. Longer ones are watches, which were already cancelled.
     */
    @Override
    public void drain(Duration timeout) throws InterruptedException {
        stop(timeout);
    }

    @Override
    public void close(Duration timeout) throws InterruptedException {
        stop(timeout);
    }

    private void stop(Duration timeout) throws InterruptedException {
        try {
            server.stop().get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            server.closeAsync();
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause());
        }
    }
}
