package io.serviceregistry.node.peer;

import io.grpc.BindableService;
import io.grpc.Server;
import io.serviceregistry.node.door.CurrentContext;
import io.serviceregistry.node.door.Door;
import io.serviceregistry.node.door.GrpcPort;
import io.serviceregistry.node.door.GrpcTls;
import io.serviceregistry.node.door.Listener;
import io.serviceregistry.node.door.PortInUseException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/** The door for the other nodes: they are needed until leadership has moved, so it takes calls until it is closed. */
public final class PeerServer implements Door {
    /** Above a forwarded batch of 1 MiB. */
    private static final int MAX_MESSAGE_BYTES = 8 << 20;

    private final Listener listener;
    private final Server server;

    /** A server that does not listen yet. */
    public PeerServer(String nodeId, Listener listener, List<BindableService> services) {
        this.listener = listener;
        this.server = GrpcTls.server(
                        GrpcPort.OF_NODES, listener, CurrentContext.forNodes(listener.tls()), UnaryOperator.identity())
                .intercept(new RecipientGuard(nodeId))
                .intercept(new OriginGuard(listener.tls()))
                .directExecutor() // nothing blocks, and a term asked for is a pulse of every read
                .maxInboundMessageSize(MAX_MESSAGE_BYTES)
                .addServices(services.stream().map(BindableService::bindService).toList())
                .build();
    }

    @Override
    public void start() throws PortInUseException, IOException {
        listener.listen(server::start);
    }

    /** The port, once it listens. */
    public int port() {
        return server.getPort();
    }

    @Override
    public void close(Duration bound) throws InterruptedException {
        server.shutdownNow();
        server.awaitTermination(bound.toMillis(), TimeUnit.MILLISECONDS);
    }
}
