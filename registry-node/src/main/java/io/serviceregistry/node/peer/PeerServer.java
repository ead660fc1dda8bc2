package io.serviceregistry.node.peer;

import io.grpc.BindableService;
import io.grpc.Server;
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
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * The gRPC server for requests from other nodes. During shutdown it accepts calls until it is closed, since they are needed until
 * leadership has been transferred.
 */
public final class PeerServer implements ProtocolServer {

    private final ListenerSettings listener;
    private final Server server;

    /** Creates the server without binding its port. */
    public PeerServer(OriginSource self, ListenerSettings listener, List<BindableService> services) {
        this(self, listener, caller -> {}, services);
    }

    /** Creates a server that passes the sender of each accepted request to {@code onCall}, which must not block. */
    public PeerServer(
            OriginSource self, ListenerSettings listener, Consumer<String> onCall, List<BindableService> services) {
        this.listener = listener;
        var context = ReloadingSslContext.forNodes(listener.tls());
        this.server = GrpcTlsNegotiator.server(GrpcTransport.FOR_PEERS, listener, context, UnaryOperator.identity())
                .intercept(new SenderIdentityInterceptor(listener.tls(), self, onCall))
                .intercept(new RecipientCheckInterceptor(self.nodeId()))
                .directExecutor() // no handler blocks, and every linearizable read waits for a term request
                .maxInboundMessageSize(PeerChannel.MAX_MESSAGE_BYTES)
                .addServices(services.stream().map(BindableService::bindService).toList())
                .build();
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
    public void close(Duration bound) throws InterruptedException {
        server.shutdownNow();
        server.awaitTermination(bound.toMillis(), TimeUnit.MILLISECONDS);
    }
}
