package io.serviceregistry.node.peer;

import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.membership.address.AddressBookEntry;
import io.serviceregistry.node.membership.address.AddressGossipClient;
import io.serviceregistry.node.net.tls.NodeTls;
import io.serviceregistry.node.time.Clock;
import io.serviceregistry.proto.peer.v1.ExchangeAddressesRequest;
import io.serviceregistry.proto.peer.v1.MembershipServiceGrpc;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Exchanges address book entries with other nodes over gRPC. */
public final class AddressGossipGrpcClient implements AddressGossipClient {
    private final OriginSource origin;
    private final AnyNodeChannels channels;

    public AddressGossipGrpcClient(OriginSource origin, NodeTls tls, Clock clock) {
        this.origin = origin;
        this.channels = new AnyNodeChannels(tls, clock);
    }

    @Override
    public void retainConnections(Set<HostPort> addresses) {
        channels.retain(addresses);
    }

    @Override
    public CompletableFuture<List<AddressBookEntry>> exchange(
            HostPort address, Collection<AddressBookEntry> entries, Duration timeout) {
        ExchangeAddressesRequest request = ExchangeAddressesRequest.newBuilder()
                .setOrigin(origin.to(NodeTls.ANY_NODE))
                .addAllEntries(AddressEntryMapper.toSchema(entries))
                .build();
        return channels.call(address, MembershipServiceGrpc.getExchangeAddressesMethod(), request, timeout)
                .thenApply(response -> {
                    origin.requireAccepted(
                            response.getOrigin().getNodeId(),
                            response.getOrigin().getIdentity());
                    return AddressEntryMapper.fromSchema(response.getEntriesList());
                });
    }

    @Override
    public void close() {
        channels.close();
    }
}
