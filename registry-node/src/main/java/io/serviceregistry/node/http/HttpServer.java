package io.serviceregistry.node.http;

import com.linecorp.armeria.server.Server;
import com.linecorp.armeria.server.ServerBuilder;
import io.netty.channel.ChannelPipeline;
import io.serviceregistry.node.config.LimitsConfig;
import io.serviceregistry.node.connection.PortLimits;
import io.serviceregistry.node.door.CallObserver;
import io.serviceregistry.node.door.Door;
import io.serviceregistry.node.door.Listener;
import io.serviceregistry.node.door.PacedReading;
import io.serviceregistry.node.door.PortInUseException;
import io.serviceregistry.node.door.UntakenBytes;
import io.serviceregistry.node.tls.Tls;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The node's HTTP server, based on Armeria. */
public final class HttpServer implements Door {
    /** Quiet period at shutdown. If it is zero, Armeria gives in-flight requests no time to finish. */
    private static final Duration QUIET = Duration.ofMillis(20);

    private static final Duration TO_FINISH = Duration.ofMillis(1_500);

    /** Maximum size of a request line. Fits a watch of 100 services with names of the maximum length. */
    private static final int MAX_REQUEST_LINE_BYTES = 32 << 10;

    private final Listener listener;
    private final Server server;

    /** Creates a server that does not listen yet. Each completed request is reported to {@code observer}. */
    public HttpServer(Listener listener, List<HttpRoutes> routes, LimitsConfig limits, CallObserver observer) {
        this.listener = listener;
        PortLimits port = listener.room().limits();
        ServerBuilder builder = Server.builder()
                .http(listener.address())
                .bossGroupFactory(name -> new AcceptLoop(name, listener.room()))
                .childChannelPipelineCustomizer(pipeline -> prepare(pipeline, listener.tls()))
                .maxRequestLength(limits.maxRequestBytes())
                .http1MaxInitialLineLength(MAX_REQUEST_LINE_BYTES)
                .http1MaxHeaderSize(PortLimits.MAX_HEADER_BYTES)
                .http2MaxHeaderListSize(MAX_REQUEST_LINE_BYTES + PortLimits.MAX_HEADER_BYTES) // includes the path
                .http2MaxStreamsPerConnection(port.calls())
                .http2MaxResetFramesPerWindow(port.resets(), PortLimits.RESET_WINDOW_SECONDS)
                .requestTimeout(port.requestTime())
                .idleTimeout(port.idleTime())
                .gracefulShutdownTimeout(QUIET, TO_FINISH)
                .disableServerHeader()
                .errorHandler(new ProblemErrors());
        routes.forEach(each -> each.addTo(builder));
        builder.decorator(HttpCallers.behind(listener.proxies()));
        builder.decorator(SeatedRequests::new);
        builder.decorator(service -> new ObservedRequests(service, observer));
        this.server = builder.build();
    }

    private static void prepare(ChannelPipeline connection, Tls tls) {
        connection.addFirst(new RawRequests());
        if (tls.mode().takesTls()) {
            connection.addFirst(new HttpTls(tls));
        }
        connection.addFirst(new PacedReading());
        connection.addFirst(new UntakenBytes());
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

    /** Returns the time after which an idle connection is closed. */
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
    public void drain(Duration bound) throws InterruptedException {
        stop(bound);
    }

    @Override
    public void close(Duration bound) throws InterruptedException {
        stop(bound);
    }

    private void stop(Duration bound) throws InterruptedException {
        try {
            server.stop().get(bound.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            server.closeAsync();
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause());
        }
    }
}
