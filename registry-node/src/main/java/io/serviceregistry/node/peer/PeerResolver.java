package io.serviceregistry.node.peer;

import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.Status;
import io.grpc.StatusOr;
import io.grpc.SynchronizationContext;
import io.serviceregistry.node.config.Address;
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
final class PeerResolver extends NameResolver {
    private static final String SCHEME = "peer";

    /** The target URI of every peer channel. It only selects this resolver. */
    static final String TARGET = SCHEME + ":///node";

    private final Address address;
    private final Executor mayBlock;
    private final SynchronizationContext inOrder;
    private @Nullable Listener2 channel;
    private boolean looking;

    private PeerResolver(Address address, Args args) {
        this.address = address;
        this.mayBlock = args.getOffloadExecutor();
        this.inOrder = args.getSynchronizationContext();
    }

    /** Returns a factory of resolvers for the given address. */
    static NameResolver.Factory of(Address address) {
        return new NameResolver.Factory() {
            @Override
            public NameResolver newNameResolver(URI target, Args args) {
                return new PeerResolver(address, args);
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
        if (channel != null && !looking) {
            looking = true;
            try {
                mayBlock.execute(() -> {
                    StatusOr<List<EquivalentAddressGroup>> found = lookUp();
                    inOrder.execute(() -> tell(found));
                });
            } catch (RuntimeException | Error e) { // a pool that cannot start a thread throws an Error
                StatusOr<List<EquivalentAddressGroup>> last = lastFound(e);
                inOrder.execute(() -> tell(last));
            }
        }
    }

    @Override
    public void shutdown() {
        channel = null;
    }

    private void tell(StatusOr<List<EquivalentAddressGroup>> found) {
        looking = false;
        if (channel != null) {
            channel.onResult2(
                    ResolutionResult.newBuilder().setAddressesOrError(found).build());
        }
    }

    private StatusOr<List<EquivalentAddressGroup>> lookUp() {
        try {
            return StatusOr.fromValue(groups(address.lookUp()));
        } catch (UnknownHostException | RuntimeException | Error e) {
            return unavailable(e);
        }
    }

    private StatusOr<List<EquivalentAddressGroup>> lastFound(Throwable whyNotNow) {
        List<InetSocketAddress> last = address.lastFound();
        return last.isEmpty() ? unavailable(whyNotNow) : StatusOr.fromValue(groups(last));
    }

    private static List<EquivalentAddressGroup> groups(List<InetSocketAddress> found) {
        return found.stream().map(EquivalentAddressGroup::new).toList();
    }

    private StatusOr<List<EquivalentAddressGroup>> unavailable(Throwable why) {
        return StatusOr.fromStatus(Status.UNAVAILABLE.withDescription(
                "the host of " + address + " cannot be resolved: " + why.getMessage()));
    }
}
