package io.serviceregistry.node.rpc;

import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.ServerInterceptors;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.grpc.protobuf.services.ProtoReflectionService;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.serviceregistry.node.config.LimitsConfig;
import io.serviceregistry.node.connection.ResponseBudget;
import io.serviceregistry.node.door.CurrentContext;
import io.serviceregistry.node.door.Door;
import io.serviceregistry.node.door.GrpcPort;
import io.serviceregistry.node.door.GrpcTls;
import io.serviceregistry.node.door.Listener;
import io.serviceregistry.node.door.PortInUseException;
import io.serviceregistry.node.service.AdmissionControl;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The gRPC server for clients, including the standard health and reflection services. */
public final class GrpcServer implements Door {
    private final HealthStatusManager health = new HealthStatusManager();
    private final List<String> services = new ArrayList<>();
    private final Listener listener;
    private final Server server;
    /** The HTTP/2 paths of all client-streaming and bidirectional methods. */
    private final List<String> endless;

    /**
     * Creates a server that is not listening yet.
     *
     * @param budget the memory pool for responses
     * @param threads chooses the threads that run client calls, which must never block
     */
    public GrpcServer(
            Listener listener,
            List<BindableService> api,
            LimitsConfig limits,
            AdmissionControl admission,
            ResponseBudget budget,
            CallThreads threads) {
        this.listener = listener;
        services.add(HealthStatusManager.SERVICE_NAME_ALL_SERVICES);
        NettyServerBuilder builder = GrpcTls.server(
                        GrpcPort.OF_CLIENTS,
                        listener,
                        CurrentContext.forClients(listener.tls(), "h2"),
                        next -> new ClientConnections(next, this::isEndless))
                .directExecutor()
                .callExecutor(threads)
                .maxInboundMessageSize(limits.maxRequestBytes());
        for (BindableService service : api) {
            builder.addService(ServerInterceptors.intercept(service, new UnseatedCalls()));
            services.add(service.bindService().getServiceDescriptor().getName());
        }
        BudgetedCalls budgeted = new BudgetedCalls(budget);
        RoomForMessages messages = new RoomForMessages();
        EndingStreams streams = new EndingStreams(admission);
        this.server = builder.addStreamTracerFactory(budgeted)
                .addStreamTracerFactory(messages)
                .intercept(budgeted)
                .intercept(new Callers(listener.proxies()))
                .intercept(messages)
                .addService(ServerInterceptors.intercept(health.getHealthService(), streams))
                .addService(ServerInterceptors.intercept(ProtoReflectionServiceV1.newInstance(), streams))
                .addService(ServerInterceptors.intercept(formerReflection(), streams))
                .build();
        this.endless = server.getServices().stream()
                .flatMap(service -> service.getServiceDescriptor().getMethods().stream())
                .filter(method -> !method.getType().clientSendsOneMessage())
                .map(method -> "/" + method.getFullMethodName())
                .toList();
        serving(false);
    }

    private boolean isEndless(CharSequence path) {
        return endless.contains(path.toString());
    }

    /** Returns the {@code v1alpha} version of the reflection service, which many tools still use. */
    @SuppressWarnings("deprecation")
    private static BindableService formerReflection() {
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
    public void serving(boolean serving) {
        ServingStatus status = serving ? ServingStatus.SERVING : ServingStatus.NOT_SERVING;
        services.forEach(service -> health.setStatus(service, status));
    }

    @Override
    public void stopTaking() {
        health.enterTerminalState();
    }

    @Override
    public void drain(Duration bound) throws InterruptedException {
        server.shutdown();
        if (!server.awaitTermination(bound.toMillis(), TimeUnit.MILLISECONDS)) {
            server.shutdownNow();
        }
    }

    @Override
    public void close(Duration bound) throws InterruptedException {
        server.shutdownNow();
        server.awaitTermination(bound.toMillis(), TimeUnit.MILLISECONDS);
    }
}
