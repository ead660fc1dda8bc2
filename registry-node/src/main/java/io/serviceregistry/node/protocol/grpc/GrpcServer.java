package io.serviceregistry.node.protocol.grpc;

import io.grpc.BindableService;
import io.grpc.DecompressorRegistry;
import io.grpc.Server;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.grpc.protobuf.services.ProtoReflectionService;
import io.serviceregistry.node.api.operation.AdmissionControl;
import io.serviceregistry.node.config.section.LimitsConfig;
import io.serviceregistry.node.net.limits.ResponseMemoryPool;
import io.serviceregistry.node.net.listener.GrpcTlsNegotiator;
import io.serviceregistry.node.net.listener.GrpcTransport;
import io.serviceregistry.node.net.listener.ListenerSettings;
import io.serviceregistry.node.net.listener.PortInUseException;
import io.serviceregistry.node.net.listener.ProtocolServer;
import io.serviceregistry.node.net.listener.ReloadingSslContext;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/** The gRPC server for clients, including the standard health and reflection services. */
public final class GrpcServer implements ProtocolServer {
    private final HealthStatusManager health = new HealthStatusManager();
    private final List<String> services = new ArrayList<>();
    private final XdsClientRedirector redirector = new XdsClientRedirector();
    private final ListenerSettings listener;
    private final Server server;
    /** The HTTP/2 paths of all client-streaming and bidirectional methods. */
    private final List<String> streamingPaths;

    /**
     * Creates a server that is not listening yet.
     *
     * @param budget the memory pool for responses
     * @param threads chooses the threads that run client calls, which must never block
     */
    public GrpcServer(
            ListenerSettings listener,
            List<BindableService> api,
            LimitsConfig limits,
            AdmissionControl admission,
            ResponseMemoryPool budget,
            CallExecutorSelector threads) {
        this.listener = listener;
        services.add(HealthStatusManager.SERVICE_NAME_ALL_SERVICES);
        NettyServerBuilder builder = GrpcTlsNegotiator.server(
                        GrpcTransport.FOR_CLIENTS,
                        listener,
                        ReloadingSslContext.forClients(listener.tls(), "h2"),
                        next -> redirector.wrap(new ClientConnectionNegotiator(next, this::isStreamingPath)))
                .directExecutor()
                .callExecutor(threads)
                .decompressorRegistry(DecompressorRegistry.getDefaultInstance().with(new DeferredErrorGzip(), true))
                .maxInboundMessageSize(limits.maxRequestBytes());
        UnaryOperator<ServerServiceDefinition> limited =
                service -> LimitedRequestParser.install(service, admission, threads.pool());
        for (BindableService service : api) {
            builder.addService(ServerInterceptors.intercept(
                    limited.apply(service.bindService()), new ConnectionLimitInterceptor()));
            services.add(service.bindService().getServiceDescriptor().getName());
        }
        ResponseMemoryInterceptor responseMemory = new ResponseMemoryInterceptor(budget);
        RequestMemoryInterceptor requestMemory = new RequestMemoryInterceptor();
        StreamShutdownInterceptor streams = new StreamShutdownInterceptor(admission);
        this.server = builder.addStreamTracerFactory(responseMemory)
                .addStreamTracerFactory(requestMemory)
                .intercept(responseMemory)
                .intercept(new CallerContext(listener.proxies()))
                .intercept(requestMemory)
                .intercept(redirector)
                .intercept(new ReconnectInterceptor(listener.quota().reconnects(), listener.tls()))
                .addService(ServerInterceptors.intercept(
                        limited.apply(health.getHealthService().bindService()), streams, new ShortStatusInterceptor()))
                .addServices(
                        ErrorDetailsReflection.isAvailable()
                                ? List.of(ServerInterceptors.intercept(
                                        limited.apply(ErrorDetailsReflection.service()), streams))
                                : List.of())
                .addService(ServerInterceptors.intercept(
                        limited.apply(legacyReflection().bindService()), streams))
                .build();
        this.streamingPaths = server.getServices().stream()
                .flatMap(service -> service.getServiceDescriptor().getMethods().stream())
                .filter(method -> !method.getType().clientSendsOneMessage())
                .map(method -> "/" + method.getFullMethodName())
                .toList();
        setServing(false);
    }

    private boolean isStreamingPath(CharSequence path) {
        return streamingPaths.contains(path.toString());
    }

    /** Returns the {@code v1alpha} version of the reflection service, which many tools still use. */
    @SuppressWarnings("deprecation")
    private static BindableService legacyReflection() {
        return ProtoReflectionService.newInstance();
    }

    @Override
    public void start() throws PortInUseException, IOException {
        listener.listen(server::start);
    }

    /** Returns the bound port. The server must have been started. */
    public int port() {
        return server.getPort();
    }

    @Override
    public void setServing(boolean serving) {
        redirector.setServing(serving);
        ServingStatus status = serving ? ServingStatus.SERVING : ServingStatus.NOT_SERVING;
        services.forEach(service -> health.setStatus(service, status));
    }

    @Override
    public void prepareToStop() {
        health.enterTerminalState();
    }

    @Override
    public void drain(Duration timeout) throws InterruptedException {
        server.shutdown();
        if (!server.awaitTermination(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
            server.shutdownNow();
        }
    }

    @Override
    public void close(Duration timeout) throws InterruptedException {
        server.shutdownNow();
        server.awaitTermination(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }
}
