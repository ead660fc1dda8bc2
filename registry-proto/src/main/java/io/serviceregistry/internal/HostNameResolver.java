package io.serviceregistry.internal;

import io.grpc.Attributes;
import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.ProxiedSocketAddress;
import io.grpc.Status;
import io.grpc.SynchronizationContext;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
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
public final class HostNameResolver extends NameResolver {
    private static final String SCHEME = "node";

    /**
     * The node that a channel connects to.
     *
     * @param authority the HTTP/2 authority of the channel
     * @param mayUseProxy whether the JVM's proxy settings apply
     */
    public record Destination(String host, int port, String authority, boolean mayUseProxy) {
        @Override
        public String toString() {
            return (host.indexOf(':') < 0 ? host : '[' + host + ']') + ':' + port;
        }
    }

    private final Destination node;
    private final LastKnownHostResolver hosts;
    private final @Nullable AddressOrder order;
    private final Args args;
    private final SynchronizationContext syncContext;
    private Optional<Listener2> listener = Optional.empty();
    private boolean resolving;

    private HostNameResolver(Destination node, LastKnownHostResolver hosts, @Nullable AddressOrder order, Args args) {
        this.node = node;
        this.hosts = hosts;
        this.order = order;
        this.args = args;
        this.syncContext = args.getSynchronizationContext();
    }

    /** Returns the gRPC target of a node. gRPC uses it only to select the resolver and to name the channel. */
    public static String target(Destination node) {
        try {
            return new URI(SCHEME, "", "/" + node, null).toASCIIString();
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException("address: " + node, e);
        }
    }

    /** Returns the resolver factory for a host whose addresses all lead to the same process. gRPC tries them one after the other. */
    public static NameResolver.Factory of(Destination node, LastKnownHostResolver hosts) {
        return factory(node, hosts, null);
    }

    /** Returns the resolver factory for a name that may stand for several nodes or load balancers, of which any may hang. */
    public static NameResolver.Factory of(Destination node, LastKnownHostResolver hosts, AddressOrder order) {
        return factory(node, hosts, order);
    }

    private static NameResolver.Factory factory(
            Destination node, LastKnownHostResolver hosts, @Nullable AddressOrder order) {
        return new NameResolver.Factory() {
            @Override
            public NameResolver newNameResolver(URI target, Args args) {
                return new HostNameResolver(node, hosts, order, args);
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
        listener = Optional.of(channel);
        refresh();
    }

    @Override
    public void refresh() {
        Executor mayBlock = args.getOffloadExecutor();
        if (listener.isPresent() && !resolving && mayBlock != null) {
            resolving = true;
            try {
                mayBlock.execute(() -> {
                    Consumer<Listener2> found = lookUp();
                    syncContext.execute(() -> publish(found));
                });
            } catch (RuntimeException | Error e) { // a pool that cannot start a thread throws an Error
                Consumer<Listener2> last = lastFound(e);
                syncContext.execute(() -> publish(last));
            }
        }
    }

    @Override
    public void shutdown() {
        listener = Optional.empty();
    }

    private void publish(Consumer<Listener2> found) {
        resolving = false;
        listener.ifPresent(found);
    }

    /** Resolves the host, and returns the action that reports the result to the channel. */
    private Consumer<Listener2> lookUp() {
        try {
            // Check for a proxy first, as gRPC's resolver does: only the proxy may be able to resolve the name.
            ProxiedSocketAddress proxied = node.mayUseProxy() && mayHaveProxy()
                    ? args.getProxyDetector().proxyFor(InetSocketAddress.createUnresolved(node.host(), node.port()))
                    : null;
            return resolved(
                    proxied == null
                            ? toAddressGroups(hosts.addresses(node.host()))
                            : List.of(new EquivalentAddressGroup(proxied)));
        } catch (IOException | RuntimeException | Error e) {
            return unavailable(e);
        }
    }

    private Consumer<Listener2> lastFound(Throwable failure) {
        InetAddress[] last = hosts.last(node.host());
        return last.length == 0 ? unavailable(failure) : resolved(toAddressGroups(last));
    }

    @SuppressWarnings("deprecation") // the replacement is missing from the oldest supported gRPC
    private Consumer<Listener2> resolved(List<EquivalentAddressGroup> addresses) {
        ResolutionResult.Builder result = ResolutionResult.newBuilder().setAddresses(addresses);
        if (order != null && addresses.size() > 1) {
            result.setServiceConfig(
                            args.getServiceConfigParser().parseServiceConfig(FirstReadyLoadBalancer.serviceConfig()))
                    .setAttributes(Attributes.newBuilder()
                            .set(FirstReadyLoadBalancer.ORDER, order)
                            .build());
        }
        return channel -> channel.onResult(result.build());
    }

    private Consumer<Listener2> unavailable(Throwable cause) {
        return channel -> channel.onError(Status.UNAVAILABLE
                .withDescription("the host of " + node + " cannot be resolved: " + cause.getMessage())
                .withCause(cause));
    }

    private List<EquivalentAddressGroup> toAddressGroups(InetAddress[] addresses) {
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
