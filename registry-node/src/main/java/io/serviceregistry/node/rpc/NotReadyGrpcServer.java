package io.serviceregistry.node.rpc;

import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthGrpc;
import io.serviceregistry.node.door.CurrentContext;
import io.serviceregistry.node.door.Door;
import io.serviceregistry.node.door.Failures;
import io.serviceregistry.node.door.GrpcPort;
import io.serviceregistry.node.door.GrpcTls;
import io.serviceregistry.node.door.Listener;
import io.serviceregistry.node.door.PortInUseException;
import io.serviceregistry.node.service.NotServingException;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The gRPC server of a node that is waiting to bootstrap or join a cluster. Every call fails with {@code UNAVAILABLE} and the reason for
 * the wait.
 */
public final class NotReadyGrpcServer implements Door {
    private final Listener listener;
    private final Supplier<NotServingException> reason;
    private final Server server;

    /** Creates a server that does not listen yet. {@code reason} must not block. */
    public NotReadyGrpcServer(Listener listener, Supplier<NotServingException> reason) {
        this.listener = listener;
        this.reason = reason;
        this.server = GrpcTls.server(
                        GrpcPort.OF_CLIENTS,
                        listener,
                        CurrentContext.forClients(listener.tls(), "h2"),
                        UnaryOperator.identity())
                .directExecutor()
                .fallbackHandlerRegistry(new AnyMethod())
                .build();
    }

    @Override
    public void start() throws PortInUseException, IOException {
        listener.listen(server::start);
    }

    @Override
    public void close(Duration bound) throws InterruptedException {
        server.shutdownNow();
        server.awaitTermination(bound.toMillis(), TimeUnit.MILLISECONDS);
    }

    private <Q, A> ServerCall.Listener<Q> reject(ServerCall<Q, A> call, Metadata headers) {
        StatusRuntimeException notReady = StatusMapper.toStatus(reason.get(), Failures.Kind.WRITE);
        call.close(notReady.getStatus(), notReady.getTrailers());
        return new ServerCall.Listener<>() {};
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
                    NotReadyGrpcServer.this::reject);
        }
    }
}
