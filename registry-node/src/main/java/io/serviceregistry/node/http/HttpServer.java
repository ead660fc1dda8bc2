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

/** The HTTP door. */
public final class HttpServer implements Door {
    /** Without a quiet moment of some length the library gives requests under way no time at all. */
    private static final Duration QUIET = Duration.ofMillis(20);

    private static final Duration TO_FINISH = Duration.ofMillis(1_500);

    /** Room for a watch of a hundred services with names as long as they may be. */
    private static final int MAX_REQUEST_LINE_BYTES = 32 << 10;

    private final Listener listener;
    private final Server server;

    /** A server that does not listen yet; every request is told to {@code observer} when it has ended. */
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
                .http2MaxHeaderListSize(MAX_REQUEST_LINE_BYTES + PortLimits.MAX_HEADER_BYTES) // with the path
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

    /** The port, once it listens. */
    public int port() {
        return server.activeLocalPort();
    }

    /** How long it keeps a connection over which nothing comes. */
    Duration idleTimeout() {
        return Duration.ofMillis(server.config().idleTimeoutMillis());
    }

    /** The routes as {@code GET /a/{b}}, without the method where there are several, for whoever describes them. */
    public List<String> routes() {
        return server.config().serviceConfigs().stream()
                .map(config -> config.route())
                .map(route -> (route.methods().size() == 1
                                ? route.methods().iterator().next() + " "
                                : "")
                        + route.patternString())
                .map(route -> route.replaceFirst("(?<=[^ /])/$", "")) // the same with a slash at its end
                .distinct()
                .toList();
    }

    /** Those under way get a second and a half, if the bound is not shorter: what takes longer waits for changes, and was told. */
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
