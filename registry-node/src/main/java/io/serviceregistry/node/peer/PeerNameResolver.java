package io.serviceregistry.node.peer;

import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.Status;
import io.grpc.StatusOr;
import io.grpc.SynchronizationContext;
import io.serviceregistry.node.config.value.HostPort;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC name resolver for peer addresses that accepts any host name that the system can resolve. gRPC's own resolver parses addresses with
 * {@link URI}, which finds no host in {@code registry_n1:7701}. Everything except the lookup runs in the channel's synchronization context,
 * where an exception would disable the channel permanently.
 */
final class PeerNameResolver extends NameResolver {
    private static final String SCHEME = "peer";

    /** The target URI of every peer channel. It only selects this resolver. */
    static final String TARGET = SCHEME + ":///node";

    private final HostPort address;
    private final Executor blockingExecutor;
    private final SynchronizationContext syncContext;
    private @Nullable Listener2 channel;
    private boolean resolving;

    private PeerNameResolver(HostPort address, Args args) {
        this.address = address;
        this.blockingExecutor = args.getOffloadExecutor();
        this.syncContext = args.getSynchronizationContext();
    }

    /** Returns a factory of resolvers for the given address. */
    static NameResolver.Factory of(HostPort address) {
        return new NameResolver.Factory() {
            @Override
            public NameResolver newNameResolver(URI target, Args args) {
                return new PeerNameResolver(address, args);
            }

            @Override
            public String getDefaultScheme() {
                return SCHEME;
            }
        };
    }

    @Override
    public String getServiceAuthority() {
        return SCHEME;
    }

    @Override
    public void start(Listener2 listener) {
        channel = listener;
        refresh();
    }

    @Override
    public void refresh() {
        if (channel != null && !resolving) {
            resolving = true;
            try {
                blockingExecutor.execute(() -> {
                    StatusOr<List<EquivalentAddressGroup>> found = resolveNow();
                    syncContext.execute(() -> publish(found));
                });
            } catch (RuntimeException | Error e) { // a pool that cannot start a thread throws an Error
                StatusOr<List<EquivalentAddressGroup>> last = fallback(e);
                syncContext.execute(() -> publish(last));
            }
        }
    }

    @Override
    public void shutdown() {
        channel = null;
    }

    private void publish(StatusOr<List<EquivalentAddressGroup>> found) {
        resolving = false;
        if (channel != null) {
            channel.onResult2(
                    ResolutionResult.newBuilder().setAddressesOrError(found).build());
        }
    }

    private StatusOr<List<EquivalentAddressGroup>> resolveNow() {
        try {
            return StatusOr.fromValue(groups(address.resolve()));
        } catch (UnknownHostException | RuntimeException | Error e) {
            return unavailable(e);
        }
    }

    private StatusOr<List<EquivalentAddressGroup>> fallback(Throwable failure) {
        List<InetSocketAddress> last = address.lastResolved();
        return last.isEmpty() ? unavailable(failure) : StatusOr.fromValue(groups(last));
    }

    private static List<EquivalentAddressGroup> groups(List<InetSocketAddress> found) {
        return found.stream().map(EquivalentAddressGroup::new).toList();
    }

    private StatusOr<List<EquivalentAddressGroup>> unavailable(Throwable cause) {
        return StatusOr.fromStatus(Status.UNAVAILABLE.withDescription(
                "the host of " + address + " cannot be resolved: " + cause.getMessage()));
    }
}
