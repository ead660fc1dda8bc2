package io.serviceregistry.client.internal.channel;

import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.serviceregistry.client.internal.call.FailureDiagnosis;
import io.serviceregistry.client.internal.tls.ClientTlsContexts;
import io.serviceregistry.client.internal.tls.TlsErrorInterceptor;
import io.serviceregistry.internal.AddressOrder;
import io.serviceregistry.internal.HostNameResolver;
import io.serviceregistry.internal.LastKnownHostResolver;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Configures the gRPC channels of one client: name resolution, TLS, the token and pings. Thread-safe. */
final class NodeChannelFactory {
    /** Interval of HTTP/2 keepalive pings. Nodes permit one ping every 10 s. */
    private static final long KEEPALIVE_SECONDS = 10;

    /** Long enough for an overloaded node. Failover does not depend on pings, because calls and streams have their own timeouts. */
    private static final long KEEPALIVE_TIMEOUT_SECONDS = 30;

    /** A single address may be a load balancer, behind which only a new connection reaches another node. */
    private static final long SINGLE_ADDRESS_KEEPALIVE_TIMEOUT_SECONDS = 10;

    private static final int MAX_NAMES = 256; // bounds the names taken from responses

    private final boolean singleAddress;
    private final Consumer<NettyChannelBuilder> options;
    private final LastKnownHostResolver hosts;
    private final @Nullable ClientTlsContexts tls;
    private final @Nullable BearerToken token;
    private final Set<String> loggedTlsFailures = ConcurrentHashMap.newKeySet();
    private final Map<String, AddressOrder> orders = new ConcurrentHashMap<>();
    private final UnresolvedHostTracker names = new UnresolvedHostTracker();

    NodeChannelFactory(
            boolean singleAddress,
            @Nullable ClientTlsContexts tls,
            @Nullable BearerToken token,
            Consumer<NettyChannelBuilder> options,
            LastKnownHostResolver.HostLookup hosts) {
        this.singleAddress = singleAddress;
        this.tls = tls;
        this.token = token;
        this.options = options;
        this.hosts = new LastKnownHostResolver(hosts);
    }

    @SuppressWarnings("deprecation") // gRPC has no other way to set a resolver per channel
    NettyChannelBuilder builderFor(String address, NodeSocketFactory sockets) {
        NodeAddress node = NodeAddress.of(address);
        NettyChannelBuilder channel = NettyChannelBuilder.forTarget(HostNameResolver.target(node.destination()));
        if (tls == null) {
            channel.usePlaintext();
        } else {
            channel.sslContext(tls.forNode(node.tlsHost(), node.port()));
        }
        if (token != null) {
            channel.intercept(token.interceptorFor(node));
        }
        channel.nameResolverFactory(names.wrap(HostNameResolver.of(node.destination(), hosts, orderOf(address)), node))
                .channelFactory(sockets, InetSocketAddress.class)
                .intercept(
                        new RootContextInterceptor(), new TlsErrorInterceptor(address, tls != null, loggedTlsFailures))
                .maxInboundMessageSize(FailureDiagnosis.MAX_RESPONSE_BYTES)
                .keepAliveTime(KEEPALIVE_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(
                        singleAddress ? SINGLE_ADDRESS_KEEPALIVE_TIMEOUT_SECONDS : KEEPALIVE_TIMEOUT_SECONDS,
                        TimeUnit.SECONDS);
        options.accept(channel);
        return channel;
    }

    /** Returns the order in which all channels to an address dial the IP addresses of its host. */
    AddressOrder orderOf(String address) {
        if (orders.size() > MAX_NAMES) {
            orders.clear();
        }
        return orders.computeIfAbsent(address, unused -> new AddressOrder());
    }

    /** See {@link UnresolvedHostTracker#explain}. */
    Status explain(Status status, String address) {
        return names.explain(status, address);
    }
}
