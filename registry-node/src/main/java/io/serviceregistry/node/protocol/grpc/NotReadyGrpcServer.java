package io.serviceregistry.node.protocol.grpc;

import com.google.protobuf.Empty;
import io.grpc.BindableService;
import io.grpc.Context;
import io.grpc.HandlerRegistry;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerInterceptors;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.serviceregistry.node.api.error.NotServingException;
import io.serviceregistry.node.api.operation.BootstrapOperation;
import io.serviceregistry.node.net.listener.GrpcTlsNegotiator;
import io.serviceregistry.node.net.listener.GrpcTransport;
import io.serviceregistry.node.net.listener.ListenerSettings;
import io.serviceregistry.node.net.listener.PortInUseException;
import io.serviceregistry.node.net.listener.ProtocolServer;
import io.serviceregistry.node.net.listener.ReloadingSslContext;
import io.serviceregistry.node.protocol.common.ApiErrors.CallKind;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.BootstrapClusterResponse;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The gRPC server of a node that is waiting to bootstrap or join a cluster. Every call but a request for the bootstrap fails with
 * {@code UNAVAILABLE} and the reason for the wait.
 */
public final class NotReadyGrpcServer implements ProtocolServer {
    /** Small, because this server does not count the memory of requests. */
    private static final int MAX_REQUEST_BYTES = 64 << 10;

    /** Maximum number of requests for the bootstrap that wait for their response. */
    private static final int MAX_BOOTSTRAP_CALLS = 16;

    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(1);

    private final Semaphore bootstrapCalls = new Semaphore(MAX_BOOTSTRAP_CALLS);
    /** Skips the request for the bootstrap, which has no fields. Unknown ones would become objects before the caller is checked. */
    private static final MethodDescriptor.Marshaller<Empty> UNPARSED_REQUEST = new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(Empty request) {
            return InputStream.nullInputStream();
        }

        @Override
        public Empty parse(InputStream request) {
            return Empty.getDefaultInstance();
        }
    };

    private final ListenerSettings listener;
    private final Supplier<NotServingException> reason;
    private final Server server;

    /**
     * Creates a server that does not listen yet. {@code reason} must not block. {@code services} reject their calls themselves.
     *
     * @param bootstrap empty unless the node's data directory is empty
     */
    public NotReadyGrpcServer(
            ListenerSettings listener,
            Supplier<NotServingException> reason,
            List<BindableService> services,
            Optional<BootstrapOperation> bootstrap) {
        this.listener = listener;
        this.reason = reason;
        XdsClientRedirector redirector = new XdsClientRedirector();
        this.server = GrpcTlsNegotiator.server(
                        GrpcTransport.FOR_CLIENTS,
                        listener,
                        ReloadingSslContext.forClients(listener.tls(), "h2"),
                        redirector::wrap)
                .intercept(redirector)
                .directExecutor()
                .maxInboundMessageSize(MAX_REQUEST_BYTES)
                .addServices(services.stream().map(BindableService::bindService).toList())
                .addServices(bootstrap.map(this::bootstrapService).stream().toList())
                .fallbackHandlerRegistry(new AnyMethod())
                .build();
    }

    @Override
    public void start() throws PortInUseException, IOException {
        listener.listen(server::start);
    }

    @Override
    public void close(Duration timeout) throws InterruptedException {
        // A bootstrap closes this server, so its response must be sent first.
        var unused = bootstrapCalls.tryAcquire(MAX_BOOTSTRAP_CALLS, RESPONSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        server.shutdownNow();
        server.awaitTermination(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    private ServerServiceDefinition bootstrapService(BootstrapOperation operation) {
        var method = AdminServiceGrpc.getBootstrapClusterMethod();
        return ServerInterceptors.intercept(
                ServerServiceDefinition.builder(AdminServiceGrpc.SERVICE_NAME)
                        .addMethod(
                                method.toBuilder(UNPARSED_REQUEST, method.getResponseMarshaller())
                                        .build(),
                                ServerCalls.asyncUnaryCall((request, observer) -> bootstrap(operation, observer)))
                        .build(),
                new CallerContext(listener.proxies()));
    }

    private void bootstrap(BootstrapOperation operation, StreamObserver<BootstrapClusterResponse> observer) {
        if (!bootstrapCalls.tryAcquire()) {
            observer.onError(GrpcErrorMapper.toStatus(reason.get(), CallKind.WRITE));
            return;
        }
        Context.current().addListener(ended -> bootstrapCalls.release(), Runnable::run);
        UnaryResponder.respond(
                observer,
                CallKind.WRITE,
                () -> operation
                        .request(CallerContext.current())
                        .thenApply(created -> BootstrapClusterResponse.newBuilder()
                                .setCreated(created)
                                .build()));
    }

    private final class AnyMethod extends HandlerRegistry {
        @Override
        public ServerMethodDefinition<?, ?> lookupMethod(String name, @Nullable String authority) {
            // No message is read or written, so the marshallers of any method will do.
            return ServerMethodDefinition.create(
                    HealthGrpc.getCheckMethod().toBuilder()
                            .setFullMethodName(name)
                            .setType(MethodDescriptor.MethodType.UNKNOWN)
                            .build(),
                    (call, headers) -> GrpcErrorMapper.reject(call, reason.get()));
        }
    }
}
