package io.serviceregistry.node.peer;

import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.membership.address.AddressBookEntry;
import io.serviceregistry.node.membership.address.AddressGossipClient;
import io.serviceregistry.node.net.tls.NodeTls;
import io.serviceregistry.node.time.Clock;
import io.serviceregistry.proto.peer.v1.ExchangeAddressesRequest;
import io.serviceregistry.proto.peer.v1.MembershipServiceGrpc;
import io.serviceregistry.proto.peer.v1.Origin;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Exchanges address book entries with other nodes over gRPC. */
public final class AddressGossipGrpcClient implements AddressGossipClient {
    /**
     * Maximum age of a connection. Any node may respond on it, so the client cannot detect that the host name now resolves to another host.
     */
    private static final Duration MAX_LINK_AGE = Duration.ofSeconds(30);

    private final Origin origin;
    private final NodeTls tls;
    private final Clock clock;
    private final Map<HostPort, PeerChannel> links = new HashMap<>();
    private long renewedAtNanos;
    private boolean closed;

    /** Creates a client that connects lazily, on the first call. */
    public AddressGossipGrpcClient(String clusterId, String nodeId, NodeTls tls, Clock clock) {
        this.origin =
                Origin.newBuilder().setClusterId(clusterId).setNodeId(nodeId).build();
        this.tls = tls;
        this.clock = clock;
        this.renewedAtNanos = clock.monotonicNanos();
    }

    @Override
    public synchronized void retainConnections(Set<HostPort> addresses) {
        long nowNanos = clock.monotonicNanos();
        boolean renew = nowNanos - renewedAtNanos >= MAX_LINK_AGE.toNanos();
        if (renew) {
            renewedAtNanos = nowNanos;
        }
        links.entrySet().removeIf(link -> {
            boolean gone = renew || !addresses.contains(link.getKey());
            if (gone) {
                link.getValue().close();
            }
            return gone;
        });
    }

    @Override
    public synchronized CompletableFuture<List<AddressBookEntry>> exchange(
            HostPort address, Collection<AddressBookEntry> entries, Duration timeout) {
        if (closed) {
            return CompletableFuture.failedFuture(new IllegalStateException("the node is stopping"));
        }
        ExchangeAddressesRequest request = ExchangeAddressesRequest.newBuilder()
                .setOrigin(origin)
                .addAllEntries(AddressEntryMapper.toSchema(entries))
                .build();
        return links.computeIfAbsent(address, to -> new PeerChannel(NodeTls.ANY_NODE, to, tls, clock))
                .call(MembershipServiceGrpc.getExchangeAddressesMethod(), request, timeout)
                .thenApply(response -> AddressEntryMapper.fromSchema(response.getEntriesList()));
    }

    @Override
    public synchronized void close() {
        closed = true;
        links.values().forEach(PeerChannel::close);
    }
}
