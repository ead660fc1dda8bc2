package io.serviceregistry.node.peer;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.serviceregistry.proto.peer.v1.ExchangeResponse;
import io.serviceregistry.proto.peer.v1.PeerServiceGrpc;
import java.nio.channels.ClosedChannelException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Tells a voter that has exited from one that this node cannot reach. Only in the first case should its clients stay.
 *
 * <p>A refused connection proves nothing, because a firewall refuses too. But the kernel closes an idle connection of an exiting process in
 * an orderly way, whereas a firewall resets it or stays silent. So this class keeps one idle connection to each voter. Thread-safe.
 */
public final class VoterExitDetector implements AutoCloseable {
    /** Only this description distinguishes a connection that gRPC itself has closed, because the voter was silent. */
    private static final String KEEPALIVE_FAILURE = "Keepalive failed";

    private final PeerGrpcClient idle;
    private final Predicate<String> responds;
    private final Consumer<String> onOrderlyClose;
    private final Set<String> watched = ConcurrentHashMap.newKeySet();

    /** @param idle a client that nothing else uses, because a process that exits with unread data resets the connection */
    public VoterExitDetector(PeerGrpcClient idle, Predicate<String> responds, Consumer<String> onOrderlyClose) {
        this.idle = idle;
        this.responds = responds;
        this.onOrderlyClose = onOrderlyClose;
    }

    /** Opens a call without messages to a voter that responds, unless one is open. */
    public void watch(String voter) {
        if (responds.test(voter) && !watched.contains(voter)) {
            idle.newStream(voter, PeerServiceGrpc.getExchangeMethod())
                    .filter(call -> watched.add(voter))
                    .ifPresent(call -> call.start(listenerFor(voter), new Metadata()));
        }
    }

    @Override
    public void close() {
        idle.close();
    }

    private ClientCall.Listener<ExchangeResponse> listenerFor(String voter) {
        return new ClientCall.Listener<>() {
            @Override
            public void onClose(Status status, Metadata trailers) {
                watched.remove(voter);
                if (isOrderly(status)) {
                    onOrderlyClose.accept(voter);
                }
            }
        };
    }

    private static boolean isOrderly(Status status) {
        return (status.getCause() == null || status.getCause() instanceof ClosedChannelException)
                && !String.valueOf(status.getDescription()).startsWith(KEEPALIVE_FAILURE);
    }
}
