package io.serviceregistry.node.peer;

import io.grpc.ClientCall;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.serviceregistry.node.api.cluster.PeerStatusSource;
import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.config.cluster.ClusterTopology;
import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.consumer.ConsumerRange;
import io.serviceregistry.node.consumer.NodeConsumerReport;
import io.serviceregistry.node.consumer.NodeConsumerReport.Coverage;
import io.serviceregistry.node.net.tls.NodeTls;
import io.serviceregistry.node.replication.FeatureLevelSupport;
import io.serviceregistry.node.replication.PeerFeatureLevels;
import io.serviceregistry.node.replication.PeerTransport;
import io.serviceregistry.node.time.Clock;
import io.serviceregistry.proto.peer.v1.CurrentTermRequest;
import io.serviceregistry.proto.peer.v1.ExchangeRequest;
import io.serviceregistry.proto.peer.v1.ExchangeResponse;
import io.serviceregistry.proto.peer.v1.ForwardRequest;
import io.serviceregistry.proto.peer.v1.LocalConsumersRequest;
import io.serviceregistry.proto.peer.v1.Origin;
import io.serviceregistry.proto.peer.v1.PeerConsumerServiceGrpc;
import io.serviceregistry.proto.peer.v1.PeerServiceGrpc;
import io.serviceregistry.proto.peer.v1.PeerStatusRequest;
import io.serviceregistry.proto.peer.v1.PeerStatusResponse;
import io.serviceregistry.proto.peer.v1.ReadIndexRequest;
import io.serviceregistry.proto.peer.v1.StateDigestRequest;
import io.serviceregistry.proto.v1.StatusResponse;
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
public final class PeerGrpcClient implements PeerTransport, PeerStatusSource, PeerFeatureLevels, AutoCloseable {
    private final OriginSource origin;
    private final Function<String, Optional<HostPort>> addresses;
    private final NodeTls tls;
    private final Clock clock;
    private final ConcurrentMap<String, Link> links = new ConcurrentHashMap<>();

    /** Creates a client that resolves the peer address of a node on every call, and connects lazily. */
    public PeerGrpcClient(
            OriginSource origin, Function<String, Optional<HostPort>> addresses, NodeTls tls, Clock clock) {
        this.origin = origin;
        this.addresses = addresses;
        this.tls = tls;
        this.clock = clock;
    }

    public static PeerGrpcClient of(ClusterTopology cluster, OriginSource origin, NodeTls tls, Clock clock) {
        return new PeerGrpcClient(origin, id -> cluster.find(id).map(ClusterMember::peer), tls, clock);
    }

    @Override
    public CompletableFuture<List<ForwardedOutcome>> forward(
            String nodeId, List<ForwardedCommand> commands, Duration timeout) {
        ForwardRequest.Builder request = ForwardRequest.newBuilder();
        commands.forEach(command -> request.addCommands(PeerMessageMapper.toSchema(command)));
        return exchange(nodeId, ExchangeRequest.newBuilder().setForward(request), timeout)
                .thenApply(response -> response.getForward().getOutcomesList().stream()
                        .map(PeerMessageMapper::fromSchema)
                        .toList());
    }

    @Override
    public CompletableFuture<ReadIndexResult> readIndex(String nodeId, long term, Duration timeout) {
        ReadIndexRequest.Builder request = ReadIndexRequest.newBuilder().setTerm(term);
        return exchange(nodeId, ExchangeRequest.newBuilder().setReadIndex(request), timeout)
                .thenApply(response -> PeerMessageMapper.fromSchema(response.getReadIndex()));
    }

    @Override
    public CompletableFuture<Long> currentTerm(String nodeId, Duration timeout) {
        var request = ExchangeRequest.newBuilder().setCurrentTerm(CurrentTermRequest.getDefaultInstance());
        return exchange(nodeId, request, timeout)
                .thenApply(response -> response.getCurrentTerm().getTerm());
    }

    @Override
    public CompletableFuture<OptionalLong> stateDigest(String nodeId, long logIndex, Duration timeout) {
        StateDigestRequest request = StateDigestRequest.newBuilder()
                .setOrigin(origin.to(nodeId))
                .setLogIndex(logIndex)
                .build();
        return call(nodeId, PeerServiceGrpc.getStateDigestMethod(), request, timeout)
                .thenApply(response ->
                        response.hasDigest() ? OptionalLong.of(response.getDigest()) : OptionalLong.empty());
    }

    @Override
    public CompletableFuture<StatusResponse> statusOf(String nodeId, Duration timeout) {
        PeerStatusRequest request =
                PeerStatusRequest.newBuilder().setOrigin(origin.to(nodeId)).build();
        return call(nodeId, PeerServiceGrpc.getPeerStatusMethod(), request, timeout)
                .thenApply(PeerStatusResponse::getStatus);
    }

    @Override
    public CompletableFuture<FeatureLevelSupport> levelSupport(String nodeId, Duration timeout) {
        return statusOf(nodeId, timeout)
                .thenApply(status ->
                        new FeatureLevelSupport(status.getSupportedFeatureLevel(), status.getHoldsFeatureLevel()));
    }

    /** Requests the highest limit on the size of all data that a member allows. The future fails if it does not respond in a second. */
    public CompletableFuture<Long> supportedDataBytes(String nodeId) {
        return statusOf(nodeId, Duration.ofSeconds(1)).thenApply(StatusResponse::getSupportedDataSizeBytes);
    }

    /** Requests the consumers that a member has recorded. The future fails if it does not respond, but not if it is waiting to join. */
    public CompletableFuture<NodeConsumerReport> consumersOf(String nodeId, ConsumerRange range, Duration timeout) {
        LocalConsumersRequest request =
                PeerConsumerMapper.toSchema(range).setOrigin(origin.to(nodeId)).build();
        return call(nodeId, PeerConsumerServiceGrpc.getLocalConsumersMethod(), request, timeout)
                .thenApply(PeerConsumerMapper::fromSchema)
                .exceptionallyCompose(failure -> Status.fromThrowable(failure).getCode() == Status.Code.UNIMPLEMENTED
                        ? CompletableFuture.completedFuture(NodeConsumerReport.missing(nodeId, Coverage.UNSUPPORTED))
                        : CompletableFuture.failedFuture(failure));
    }

    /** Notifies a member that this node is shutting down. The future does not fail, because only the member's event log depends on it. */
    public CompletableFuture<Void> announceStop(String nodeId, Duration timeout) {
        PeerStatusRequest request = PeerStatusRequest.newBuilder()
                .setOrigin(origin.to(nodeId))
                .setStopping(true)
                .build();
        return call(nodeId, PeerServiceGrpc.getPeerStatusMethod(), request, timeout)
                .handle((response, failure) -> null);
    }

    /** Notifies the leader that this node is behind with its client connections. Completes with true if a majority keeps up. */
    public CompletableFuture<Boolean> announceOverload(String leaderId, Duration timeout) {
        PeerStatusRequest request = PeerStatusRequest.newBuilder()
                .setOrigin(origin.to(leaderId))
                .setOverloaded(true)
                .build();
        return call(leaderId, PeerServiceGrpc.getPeerStatusMethod(), request, timeout)
                .thenApply(PeerStatusResponse::getMajorityKeepsUp);
    }

    @Override
    public void close() {
        links.values().forEach(link -> link.channel().close());
    }

    public Origin origin(String recipient) {
        return origin.to(recipient);
    }

    /** Creates a streaming call without a deadline, or returns empty if the node's address is unknown. */
    public <Q, R> Optional<ClientCall<Q, R>> newStream(String nodeId, MethodDescriptor<Q, R> method) {
        return addresses.apply(nodeId).map(address -> link(nodeId, address).newStream(method));
    }

    public <Q, R> CompletableFuture<R> call(String nodeId, MethodDescriptor<Q, R> method, Q request, Duration timeout) {
        return withLink(nodeId, link -> link.call(method, request, timeout));
    }

    private CompletableFuture<ExchangeResponse> exchange(
            String nodeId, ExchangeRequest.Builder request, Duration timeout) {
        return withLink(nodeId, link -> link.exchange(request.setOrigin(origin.to(nodeId)), timeout));
    }

    private <R> CompletableFuture<R> withLink(String nodeId, Function<PeerChannel, CompletableFuture<R>> call) {
        Optional<HostPort> address = addresses.apply(nodeId);
        return address.isEmpty()
                ? CompletableFuture.failedFuture(
                        new IllegalArgumentException("nodeId: " + nodeId + " (expected: a member)"))
                : call.apply(link(nodeId, address.get()));
    }

    /** Returns the connection to a node. Finds an existing one without locking, since nodes call each other many times a second. */
    private PeerChannel link(String nodeId, HostPort address) {
        Link known = links.get(nodeId);
        return known != null && known.address().equals(address)
                ? known.channel()
                : links.compute(nodeId, (id, former) -> replaceLink(id, former, address))
                        .channel();
    }

    private Link replaceLink(String nodeId, @Nullable Link former, HostPort address) {
        if (former != null && former.address().equals(address)) {
            return former; // another thread has already replaced it
        }
        if (former != null) {
            former.channel().close();
        }
        return new Link(address, new PeerChannel(nodeId, address, tls, clock));
    }

    private record Link(HostPort address, PeerChannel channel) {}
}
