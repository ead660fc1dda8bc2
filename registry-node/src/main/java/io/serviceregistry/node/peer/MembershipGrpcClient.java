package io.serviceregistry.node.peer;

import io.grpc.Status;
import io.netty.channel.ConnectTimeoutException;
import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.membership.MembershipClient;
import io.serviceregistry.node.membership.MembershipInfo;
import io.serviceregistry.node.net.tls.NodeTls;
import io.serviceregistry.node.time.Clock;
import io.serviceregistry.proto.peer.v1.IntroduceRequest;
import io.serviceregistry.proto.peer.v1.IntroduceResponse;
import io.serviceregistry.proto.peer.v1.InviteRequest;
import io.serviceregistry.proto.peer.v1.InviteResponse;
import io.serviceregistry.proto.peer.v1.MembershipServiceGrpc;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Queries the membership state of other nodes, and invites new nodes, over gRPC. Thread-safe and non-blocking. */
public final class MembershipGrpcClient implements MembershipClient {
    private final OriginSource origin;
    private final Map<String, PeerChannel> links = new TreeMap<>();

    /** Creates a client for the given peer addresses, keyed by node id. Connects lazily, on the first call. */
    public MembershipGrpcClient(OriginSource origin, Map<String, HostPort> nodes, NodeTls tls, Clock clock) {
        this(origin, nodes, (node, address) -> new PeerChannel(node, address, tls, clock));
    }

    MembershipGrpcClient(
            OriginSource origin, Map<String, HostPort> nodes, BiFunction<String, HostPort, PeerChannel> link) {
        this.origin = origin;
        nodes.forEach((node, address) -> links.put(node, link.apply(node, address)));
    }

    @Override
    public CompletableFuture<MembershipInfo> fetchInfo(String nodeId, Duration timeout) {
        return fetchInfoOfAnyNode(nodeId, timeout).thenApply(info -> {
            if (!info.nodeId().equals(nodeId)) {
                throw new IllegalStateException("the peer address of " + nodeId + " is served by " + info.nodeId());
            }
            return info;
        });
    }

    /**
     * Returns the membership state of the node at the address of {@code nodeId}, without verifying its id. Completes exceptionally if no
     * node of the cluster responds in time.
     */
    public CompletableFuture<MembershipInfo> fetchInfoOfAnyNode(String nodeId, Duration timeout) {
        return introduce(nodeId, timeout)
                .thenApply(response -> MembershipInfoMapper.fromSchema(response.getStanding()));
    }

    @Override
    public CompletableFuture<List<String>> voters(String nodeId, Duration timeout) {
        return introduce(nodeId, timeout).thenApply(response -> List.copyOf(response.getVotersList()));
    }

    @Override
    public CompletableFuture<Capabilities> capabilities(String nodeId, Duration timeout) {
        return introduce(nodeId, timeout)
                .thenApply(response ->
                        new Capabilities(response.getSupportedFeatureLevel(), response.getSupportedDataSizeBytes()));
    }

    @Override
    public CompletableFuture<Long> invite(
            String nodeId,
            String incarnation,
            Map<String, String> bootstrapNodes,
            boolean replacement,
            long joinIndex,
            Duration timeout) {
        InviteRequest request = InviteRequest.newBuilder()
                .setOrigin(origin.to(nodeId))
                .setJoinIndex(joinIndex)
                .setIncarnation(incarnation)
                .putAllFounders(bootstrapNodes)
                .setReplacement(replacement)
                .build();
        return link(nodeId)
                .call(MembershipServiceGrpc.getInviteMethod(), request, timeout)
                .thenApply(InviteResponse::getJoinIndex);
    }

    private CompletableFuture<IntroduceResponse> introduce(String nodeId, Duration timeout) {
        IntroduceRequest request = IntroduceRequest.newBuilder()
                .setOrigin(origin.to(NodeTls.ANY_NODE))
                .build();
        return link(nodeId)
                .call(MembershipServiceGrpc.getIntroduceMethod(), request, timeout)
                .thenApply(response -> {
                    if (!response.getIdentity().isEmpty() || response.getVotersCount() > 0) { // a new node has neither
                        origin.requireAccepted(response.getStanding().getNodeId(), response.getIdentity());
                    }
                    return response;
                });
    }

    private PeerChannel link(String nodeId) {
        PeerChannel link = links.get(nodeId);
        if (link == null) {
            throw new IllegalArgumentException("nodeId: " + nodeId + " (expected: one of " + links.keySet() + ')');
        }
        return link;
    }

    @Override
    public void close() {
        links.values().forEach(PeerChannel::close);
    }

    /** Returns the cluster id of a node that rejected a call because it belongs to another cluster, or empty for any other failure. */
    public static Optional<String> findOtherClusterId(@Nullable Throwable failure) {
        return Optional.ofNullable(failure)
                .map(Status::trailersFromThrowable)
                .map(trailers -> trailers.get(PeerResponses.CLUSTER_ID));
    }

    /** Returns true if a call failed with "connection refused" or "no route to host", as opposed to a timeout. */
    public static boolean isRefusedOrUnroutable(@Nullable Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof ConnectTimeoutException) {
                return false;
            }
            if (cause instanceof ConnectException || cause instanceof NoRouteToHostException) {
                return true;
            }
        }
        return false;
    }
}
