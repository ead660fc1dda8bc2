package io.serviceregistry.client.internal.channel;

import io.serviceregistry.client.internal.call.RegistryRpcs;
import io.serviceregistry.client.internal.member.ClusterMemberLister;
import io.serviceregistry.internal.LastKnownHostResolver;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.ListMembersResponse;
import io.serviceregistry.proto.v1.ResponseHeader;
import io.serviceregistry.proto.v1.StatusRequest;
import io.serviceregistry.proto.v1.StatusResponse;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** Lists cluster members and identifies nodes over gRPC. Thread-safe. */
public final class GrpcClusterMemberLister implements ClusterMemberLister {

    private static final long IDENTIFY_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final RegistryRpcs calls;
    private final NodeChannelPool channels;
    private final Executor blocking;
    private final LastKnownHostResolver resolver = new LastKnownHostResolver(InetAddress::getAllByName);

    /** Creates a source that resolves host names on the {@code blocking} executor. */
    public GrpcClusterMemberLister(RegistryRpcs calls, NodeChannelPool channels, Executor blocking) {
        this.calls = calls;
        this.channels = channels;
        this.blocking = blocking;
    }

    @Override
    public CompletableFuture<ListMembersResponse> members() {
        return calls.listMemberAddresses();
    }

    @Override
    public CompletableFuture<ResponseHeader> identify(String address) {
        try {
            var method = AdminServiceGrpc.getStatusMethod();
            StatusRequest request = StatusRequest.getDefaultInstance();
            return CompletableFuture.runAsync(() -> requireResolvable(address), blocking)
                    .thenCompose(unused -> channels.send(address, method, request, IDENTIFY_TIMEOUT_NANOS))
                    .thenApply(StatusResponse::getHeader);
        } catch (RuntimeException | Error e) {
            return CompletableFuture.failedFuture(e); // the client is closed, or no thread is available
        }
    }

    @Override
    public CompletableFuture<Boolean> isAnyAdvertised(List<String> configured, List<String> advertised) {
        try {
            return CompletableFuture.supplyAsync(
                    () -> configured.stream().anyMatch(address -> isAmong(NodeAddress.of(address), advertised)),
                    blocking);
        } catch (RuntimeException | Error e) {
            return CompletableFuture.failedFuture(e); // the client is closed, or no thread is available
        }
    }

    @Override
    public void retainConnections(Collection<String> addresses) {
        channels.closeAllExcept(addresses);
    }

    private boolean isAmong(NodeAddress address, List<String> advertised) {
        return advertised.stream()
                .map(NodeAddress::of)
                .anyMatch(own -> own.port() == address.port() && resolver.isSameHost(address.host(), own.host()));
    }

    /** Throws if the host cannot be resolved. With a channel to such a host, gRPC would log warnings for as long as the channel exists. */
    private static void requireResolvable(String address) {
        String host = NodeAddress.of(address).host();
        try {
            InetAddress unused = InetAddress.getByName(host);
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException("unknown host " + host, e);
        }
    }
}
