package io.serviceregistry.client.internal.channel;

import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.ProxiedSocketAddress;
import io.grpc.Status;
import io.grpc.StatusOr;
import io.grpc.SynchronizationContext;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the host of one node for its channel. gRPC's own resolver rejects host names that {@link URI} considers invalid, even if the
 * system can resolve them.
 *
 * <p>{@link InetAddress} caches results for the JVM's DNS TTL, 30 s by default. gRPC refreshes after a lost connection, and periodically
 * while resolution fails. Except for {@link #lookUp}, all methods run in the channel's synchronization context, where an exception would
 * permanently break the channel.
 */
final class NodeResolver extends NameResolver {

    private static final String SCHEME = "node";

    private final NodeAddress node;
    private final RememberedHosts hosts;
    private final Args args;
    private final SynchronizationContext inOrder;
    private @Nullable Listener2 listener;
    private boolean looking;

    private NodeResolver(NodeAddress node, RememberedHosts hosts, Args args) {
        this.node = node;
        this.hosts = hosts;
        this.args = args;
        this.inOrder = args.getSynchronizationContext();
    }

    /** Returns the gRPC target of a node. gRPC uses it only to select the resolver and to name the channel. */
    static String target(NodeAddress node) {
        try {
            return new URI(SCHEME, "", "/" + node, null).toASCIIString();
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException("address: " + node, e);
        }
    }

    /** Returns the resolver factory for a channel to a node. */
    static NameResolver.Factory of(NodeAddress node, RememberedHosts hosts) {
        return new NameResolver.Factory() {
            @Override
            public NameResolver newNameResolver(URI target, Args args) {
                return new NodeResolver(node, hosts, args);
            }

            @Override
            public String getDefaultScheme() {
                return SCHEME;
            }
        };
    }

    @Override
    public String getServiceAuthority() {
        return node.authority();
    }

    @Override
    public void start(Listener2 channel) {
        listener = channel;
        refresh();
    }

    @Override
    public void refresh() {
        Executor mayBlock = args.getOffloadExecutor();
        if (listener != null && !looking && mayBlock != null) {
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
        listener = null;
    }

    private void tell(StatusOr<List<EquivalentAddressGroup>> found) {
        looking = false;
        if (listener != null) {
            listener.onResult2(
                    ResolutionResult.newBuilder().setAddressesOrError(found).build());
        }
    }

    private StatusOr<List<EquivalentAddressGroup>> lookUp() {
        try {
            // Check for a proxy first, as gRPC's resolver does: only the proxy may be able to resolve the name.
            ProxiedSocketAddress proxied = mayHaveProxy()
                    ? args.getProxyDetector().proxyFor(InetSocketAddress.createUnresolved(node.host(), node.port()))
                    : null;
            return StatusOr.fromValue(
                    proxied == null ? at(hosts.addresses(node.host())) : List.of(new EquivalentAddressGroup(proxied)));
        } catch (IOException | RuntimeException | Error e) {
            return unavailable(e);
        }
    }

    private StatusOr<List<EquivalentAddressGroup>> lastFound(Throwable whyNotNow) {
        InetAddress[] last = hosts.last(node.host());
        return last == null ? unavailable(whyNotNow) : StatusOr.fromValue(at(last));
    }

    private StatusOr<List<EquivalentAddressGroup>> unavailable(Throwable why) {
        return StatusOr.fromStatus(Status.UNAVAILABLE
                .withDescription("the host of " + node + " cannot be resolved: " + why.getMessage())
                .withCause(why));
    }

    private List<EquivalentAddressGroup> at(InetAddress[] addresses) {
        return Stream.of(addresses)
                .map(found -> new EquivalentAddressGroup(new InetSocketAddress(found, node.port())))
                .toList();
    }

    /** Returns false if the host is not valid in a URI. Java selects proxies by URI, so gRPC would log a long warning and use no proxy. */
    private boolean mayHaveProxy() {
        try {
            return new URI(SCHEME, null, node.host(), node.port(), null, null, null).getHost() != null;
        } catch (URISyntaxException e) {
            return false;
        }
    }
}
