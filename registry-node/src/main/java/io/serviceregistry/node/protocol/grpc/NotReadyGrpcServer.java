package io.serviceregistry.node.protocol.grpc;

import io.grpc.BindableService;
import io.grpc.HandlerRegistry;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerMethodDefinition;
import io.grpc.health.v1.HealthGrpc;
import io.serviceregistry.node.api.error.NotServingException;
import io.serviceregistry.node.net.listener.GrpcTlsNegotiator;
import io.serviceregistry.node.net.listener.GrpcTransport;
import io.serviceregistry.node.net.listener.ListenerSettings;
import io.serviceregistry.node.net.listener.PortInUseException;
import io.serviceregistry.node.net.listener.ProtocolServer;
import io.serviceregistry.node.net.listener.ReloadingSslContext;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The gRPC server of a node that is waiting to bootstrap or join a cluster. Every call fails with {@code UNAVAILABLE} and the reason for
 * the wait.
 */
public final class NotReadyGrpcServer implements ProtocolServer {
    /** Small, because this server does not count the memory of requests. */
    private static final int MAX_REQUEST_BYTES = 64 << 10;

    private final ListenerSettings listener;
    private final Supplier<NotServingException> reason;
    private final Server server;

    /** Creates a server that does not listen yet. {@code reason} must not block. {@code services} reject their calls themselves. */
    public NotReadyGrpcServer(
            ListenerSettings listener, Supplier<NotServingException> reason, List<BindableService> services) {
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
                .fallbackHandlerRegistry(new AnyMethod())
                .build();
    }

    @Override
    public void start() throws PortInUseException, IOException {
        listener.listen(server::start);
    }

    @Override
    public void close(Duration timeout) throws InterruptedException {
        server.shutdownNow();
        server.awaitTermination(timeout.toMillis(), TimeUnit.MILLISECONDS);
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
