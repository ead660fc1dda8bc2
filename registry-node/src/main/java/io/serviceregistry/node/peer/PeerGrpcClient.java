package io.serviceregistry.node.peer;

import io.grpc.MethodDescriptor;
import io.serviceregistry.node.config.Address;
import io.serviceregistry.node.config.Cluster;
import io.serviceregistry.node.config.Member;
import io.serviceregistry.node.door.NodeStatusMapper;
import io.serviceregistry.node.replication.Peers;
import io.serviceregistry.node.replication.SupportedLevels;
import io.serviceregistry.node.service.NodeStatus;
import io.serviceregistry.node.service.PeerStatuses;
import io.serviceregistry.node.time.Clock;
import io.serviceregistry.node.tls.Tls;
import io.serviceregistry.proto.peer.v1.CurrentTermRequest;
import io.serviceregistry.proto.peer.v1.ExchangeRequest;
import io.serviceregistry.proto.peer.v1.ExchangeResponse;
import io.serviceregistry.proto.peer.v1.ForwardRequest;
import io.serviceregistry.proto.peer.v1.Origin;
import io.serviceregistry.proto.peer.v1.PeerServiceGrpc;
import io.serviceregistry.proto.peer.v1.PeerStatusRequest;
import io.serviceregistry.proto.peer.v1.ReadIndexRequest;
import io.serviceregistry.proto.peer.v1.StateDigestRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The gRPC client for requests to other nodes. Thread-safe and non-blocking. Futures complete on network threads, so callers must move any
 * substantial work to another executor.
 */
public final class PeerGrpcClient implements Peers, PeerStatuses, SupportedLevels, AutoCloseable {
    private final Origin origin;
    private final Function<String, Optional<Address>> addresses;
    private final Tls tls;
    private final Clock clock;
    private final ConcurrentMap<String, Link> links = new ConcurrentHashMap<>();

    /** Creates a client that resolves the peer address of a node on every call, and connects lazily. */
    public PeerGrpcClient(
            String clusterId, String nodeId, Function<String, Optional<Address>> addresses, Tls tls, Clock clock) {
        this.origin =
                Origin.newBuilder().setClusterId(clusterId).setNodeId(nodeId).build();
        this.addresses = addresses;
        this.tls = tls;
        this.clock = clock;
    }

    /** Returns a client for the members of the given cluster. */
    public static PeerGrpcClient of(Cluster cluster, String nodeId, Tls tls, Clock clock) {
        return new PeerGrpcClient(cluster.id(), nodeId, id -> cluster.find(id).map(Member::peer), tls, clock);
    }

    @Override
    public CompletableFuture<List<ForwardedOutcome>> forward(
            String nodeId, List<ForwardedCommand> commands, Duration timeout) {
        ForwardRequest.Builder request = ForwardRequest.newBuilder();
        commands.forEach(command -> request.addCommands(PeerMapper.toSchema(command)));
        return exchange(nodeId, ExchangeRequest.newBuilder().setForward(request), timeout)
                .thenApply(response -> response.getForward().getOutcomesList().stream()
                        .map(PeerMapper::fromSchema)
                        .toList());
    }

    @Override
    public CompletableFuture<ReadIndexAnswer> readIndex(String nodeId, long term, Duration timeout) {
        ReadIndexRequest.Builder request = ReadIndexRequest.newBuilder().setTerm(term);
        return exchange(nodeId, ExchangeRequest.newBuilder().setReadIndex(request), timeout)
                .thenApply(response -> PeerMapper.fromSchema(response.getReadIndex()));
    }

    @Override
    public CompletableFuture<Long> currentTerm(String nodeId, Duration timeout) {
        return exchange(
                        nodeId,
                        ExchangeRequest.newBuilder().setCurrentTerm(CurrentTermRequest.getDefaultInstance()),
                        timeout)
                .thenApply(response -> response.getCurrentTerm().getTerm());
    }

    @Override
    public CompletableFuture<OptionalLong> stateDigest(String nodeId, long logIndex, Duration timeout) {
        StateDigestRequest request = StateDigestRequest.newBuilder()
                .setOrigin(origin)
                .setLogIndex(logIndex)
                .build();
        return call(nodeId, PeerServiceGrpc.getStateDigestMethod(), request, timeout)
                .thenApply(response ->
                        response.hasDigest() ? OptionalLong.of(response.getDigest()) : OptionalLong.empty());
    }

    @Override
    public CompletableFuture<NodeStatus> statusOf(String nodeId, Duration timeout) {
        PeerStatusRequest request =
                PeerStatusRequest.newBuilder().setOrigin(origin).build();
        return call(nodeId, PeerServiceGrpc.getPeerStatusMethod(), request, timeout)
                .thenApply(response -> NodeStatusMapper.fromSchema(response.getStatus()));
    }

    @Override
    public CompletableFuture<Integer> supportedLevel(String nodeId, Duration timeout) {
        return statusOf(nodeId, timeout).thenApply(NodeStatus::supportedFeatureLevel);
    }

    @Override
    public void close() {
        links.values().forEach(link -> link.open().close());
    }

    Origin origin() {
        return origin;
    }

    <Q, R> CompletableFuture<R> call(String nodeId, MethodDescriptor<Q, R> method, Q request, Duration timeout) {
        return withLink(nodeId, link -> link.call(method, request, timeout));
    }

    private CompletableFuture<ExchangeResponse> exchange(
            String nodeId, ExchangeRequest.Builder request, Duration timeout) {
        return withLink(nodeId, link -> link.exchange(request.setOrigin(origin), timeout));
    }

    private <R> CompletableFuture<R> withLink(String nodeId, Function<PeerLink, CompletableFuture<R>> call) {
        Optional<Address> address = addresses.apply(nodeId);
        return address.isEmpty()
                ? CompletableFuture.failedFuture(
                        new IllegalArgumentException("nodeId: " + nodeId + " (expected: a member)"))
                : call.apply(link(nodeId, address.get()));
    }

    /** Returns the connection to a node. Finds an existing one without locking, since nodes call each other many times a second. */
    private PeerLink link(String nodeId, Address address) {
        Link known = links.get(nodeId);
        return known != null && known.address().equals(address)
                ? known.open()
                : links.compute(nodeId, (id, former) -> renewed(id, former, address))
                        .open();
    }

    private Link renewed(String nodeId, @Nullable Link former, Address address) {
        if (former != null && former.address().equals(address)) {
            return former; // another thread has already replaced it
        }
        if (former != null) {
            former.open().close();
        }
        return new Link(address, new PeerLink(nodeId, address, tls, clock));
    }

    private record Link(Address address, PeerLink open) {}
}
