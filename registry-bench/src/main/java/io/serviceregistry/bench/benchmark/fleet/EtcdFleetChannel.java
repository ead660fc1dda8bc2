package io.serviceregistry.bench.benchmark.fleet;

import io.grpc.EquivalentAddressGroup;
import io.grpc.ManagedChannel;
import io.grpc.NameResolver;
import io.grpc.StatusOr;
import io.grpc.netty.NettyChannelBuilder;
import io.serviceregistry.bench.load.ClientCredentials;
import io.serviceregistry.bench.load.GrpcChannels;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Opens the channel of an etcd client, which balances its calls over the members. */
final class EtcdFleetChannel extends NameResolver.Factory {
    private final List<EquivalentAddressGroup> members = new ArrayList<>();

    private EtcdFleetChannel(List<InetSocketAddress> addresses, int rotation) {
        addresses.forEach(address -> members.add(new EquivalentAddressGroup(address)));
        Collections.rotate(members, rotation);
    }

    /** Returns a channel that connects on first use: to all members as etcd's Go client does, or to one at a time. */
    @SuppressWarnings("deprecation") // gRPC has no other way to set a resolver per channel
    static ManagedChannel open(
            FleetHost host, List<InetSocketAddress> members, ClientCredentials credentials, boolean oneConnection) {
        NettyChannelBuilder channel = GrpcChannels.builderFor("etcd:///members", credentials)
                .nameResolverFactory(new EtcdFleetChannel(members, host.index()))
                .defaultLoadBalancingPolicy(oneConnection ? "pick_first" : "round_robin");
        host.configure(channel);
        return channel.build();
    }

    @Override
    public String getDefaultScheme() {
        return "etcd";
    }

    @Override
    public NameResolver newNameResolver(URI target, NameResolver.Args args) {
        return new NameResolver() {
            @Override
            public String getServiceAuthority() {
                return "127.0.0.1";
            }

            @Override
            public void start(Listener2 listener) {
                listener.onResult(ResolutionResult.newBuilder()
                        .setAddressesOrError(StatusOr.fromValue(members))
                        .build());
            }

            @Override
            public void shutdown() {}
        };
    }
}
