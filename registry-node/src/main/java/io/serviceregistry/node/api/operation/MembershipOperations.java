package io.serviceregistry.node.api.operation;

import io.serviceregistry.node.api.cluster.ClusterMembershipControl;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.api.message.ResponseHeaderMapper;
import io.serviceregistry.node.api.request.AdmittedRequest;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ApiRequestKind;
import io.serviceregistry.node.config.cluster.ClusterConfig;
import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.config.cluster.ClusterTopology;
import io.serviceregistry.node.config.cluster.NodeAddresses;
import io.serviceregistry.node.config.cluster.PortType;
import io.serviceregistry.node.config.value.ConfigException;
import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.config.value.MessageEscaper;
import io.serviceregistry.node.core.permission.AccessScope;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.replication.IndeterminateOutcomeException;
import io.serviceregistry.proto.v1.AddMemberRequest;
import io.serviceregistry.proto.v1.AddMemberResponse;
import io.serviceregistry.proto.v1.BootstrapClusterRequest;
import io.serviceregistry.proto.v1.BootstrapClusterResponse;
import io.serviceregistry.proto.v1.FinalizeUpgradeRequest;
import io.serviceregistry.proto.v1.FinalizeUpgradeResponse;
import io.serviceregistry.proto.v1.RemoveMemberRequest;
import io.serviceregistry.proto.v1.RemoveMemberResponse;
import io.serviceregistry.proto.v1.ReplaceMemberRequest;
import io.serviceregistry.proto.v1.ReplaceMemberResponse;
import io.serviceregistry.proto.v1.ResponseHeader;
import io.serviceregistry.proto.v1.TransferLeadershipRequest;
import io.serviceregistry.proto.v1.TransferLeadershipResponse;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * API operations that change the members, the leader or the feature level of the cluster. They fail like those of
 * {@link RegistrationOperations}. Thread-safe and non-blocking.
 */
public final class MembershipOperations {
    private final ClusterTopology cluster;
    private final ClusterMembershipControl control;
    private final Supplier<CompletableFuture<Void>> finalizer;
    private final AdmissionControl admission;
    private final ResponseHeaderMapper headers;
    private final ScheduledExecutorService timer;

    public MembershipOperations(
            ClusterTopology cluster,
            ClusterMembershipControl control,
            Supplier<CompletableFuture<Void>> finalizer,
            AdmissionControl admission,
            ResponseHeaderMapper headers,
            ScheduledExecutorService timer) {
        this.cluster = cluster;
        this.control = control;
        this.finalizer = finalizer;
        this.admission = admission;
        this.headers = headers;
        this.timer = timer;
    }

    /** Transfers leadership to the given member, or to any other member if the request names none. */
    public CompletableFuture<TransferLeadershipResponse> transferLeadership(
            ApiCaller caller, TransferLeadershipRequest request) {
        Optional<String> nodeId = Optional.of(request.getNodeId()).filter(id -> !id.isEmpty());
        String auditText = "transfer leadership"
                + nodeId.map(id -> " to " + MessageEscaper.quote(id)).orElse("");
        return manage(caller, auditText, "timed out waiting for the leadership transfer", () -> transfer(nodeId))
                .thenApply(header -> TransferLeadershipResponse.newBuilder()
                        .setHeader(header)
                        .build());
    }

    /** Adds a member to the cluster. The change may still complete after the request times out. */
    public CompletableFuture<AddMemberResponse> addMember(ApiCaller caller, AddMemberRequest request) {
        ClusterMember member = member(request);
        return manage(
                        caller,
                        "add member " + member.id(),
                        "timed out waiting for the node to catch up; it may still be added",
                        () -> control.add(member))
                .thenApply(header ->
                        AddMemberResponse.newBuilder().setHeader(header).build());
    }

    /** Removes a member from the cluster. The change may still complete after the request times out. */
    public CompletableFuture<RemoveMemberResponse> removeMember(ApiCaller caller, RemoveMemberRequest request) {
        String nodeId = nodeId(request.getNodeId());
        return manage(
                        caller,
                        "remove member " + nodeId,
                        "timed out removing the node; it may still be removed",
                        () -> control.remove(nodeId))
                .thenApply(header ->
                        RemoveMemberResponse.newBuilder().setHeader(header).build());
    }

    /** Replaces a member's lost disk. The replacement continues after the caller's deadline. */
    public CompletableFuture<ReplaceMemberResponse> replaceMember(ApiCaller caller, ReplaceMemberRequest request) {
        String nodeId = nodeId(request.getNodeId());
        return manage(
                        caller,
                        "replace member " + nodeId,
                        "the node was not replaced in time; repeat the request to resume",
                        () -> control.replace(nodeId))
                .thenApply(header ->
                        ReplaceMemberResponse.newBuilder().setHeader(header).build());
    }

    /** Confirms that the cluster already exists. Before that, {@link BootstrapOperation} receives the request. */
    public CompletableFuture<BootstrapClusterResponse> bootstrapCluster(
            ApiCaller caller, BootstrapClusterRequest request) {
        return admission
                .authorizeLocally(admit(caller))
                .thenApply(allowed -> BootstrapClusterResponse.newBuilder()
                        .setHeader(headers.of(admission.view()))
                        .build());
    }

    /** Raises a held feature level, after which no member can be rolled back. */
    public CompletableFuture<FinalizeUpgradeResponse> finalizeUpgrade(
            ApiCaller caller, FinalizeUpgradeRequest request) {
        return manage(caller, "finalize the upgrade", "timed out finalizing the upgrade; repeat the request", finalizer)
                .thenApply(header -> FinalizeUpgradeResponse.newBuilder()
                        .setHeader(header)
                        .setFeatureLevel(admission.view().featureLevel())
                        .build());
    }

    /** Validates the new leader only after authorization, because the error lists the cluster members. */
    private CompletableFuture<Void> transfer(Optional<String> nodeId) {
        if (nodeId.isPresent() && cluster.find(nodeId.get()).isEmpty()) {
            List<String> ids = cluster.members().stream().map(ClusterMember::id).toList();
            throw new FieldValidationException("node_id", nodeId.get(), "one of the members " + ids);
        }
        if (nodeId.isEmpty() && cluster.members().size() == 1) {
            throw new FieldValidationException("node_id", "", "another member, but the cluster has only one");
        }
        return control.transferLeadership(nodeId);
    }

    private AdmittedRequest admit(ApiCaller caller) {
        return admission.admit(
                caller, ApiRequestKind.MANAGE, RequiredPermission.of(AccessVerb.OPERATE, AccessScope.EVERYTHING));
    }

    /** Authorizes and audits a change. Returns the header of this node's state after it. */
    private CompletableFuture<ResponseHeader> manage(
            ApiCaller caller, String auditText, String timeoutMessage, Supplier<CompletableFuture<Void>> change) {
        AdmittedRequest ticket = admit(caller);
        CompletableFuture<Void> changed = admission
                .authorizeLinearizably(ticket)
                .thenCompose(allowed -> withTimeout(caller, timeoutMessage, change.get()));
        return admission
                .audit(ticket, () -> auditText)
                .track(changed, done -> OptionalLong.empty())
                .thenApply(done -> headers.of(admission.view()));
    }

    private CompletableFuture<Void> withTimeout(
            ApiCaller caller, String timeoutMessage, CompletableFuture<Void> change) {
        CompletableFuture<Void> response = new CompletableFuture<>();
        var deadline = timer.schedule(
                () -> response.completeExceptionally(new IndeterminateOutcomeException(timeoutMessage)),
                caller.timeout().toNanos(),
                TimeUnit.NANOSECONDS);
        var unused = change.whenComplete((done, failure) -> {
            deadline.cancel(false);
            if (failure == null) {
                response.complete(null);
            } else {
                response.completeExceptionally(failure);
            }
        });
        return response;
    }

    private static ClusterMember member(AddMemberRequest request) {
        String id = nodeId(request.getNodeId());
        SortedMap<PortType, HostPort> addresses = new TreeMap<>();
        addresses.put(PortType.GRPC, address("grpc_address", request.getGrpcAddress()));
        addresses.put(PortType.PEER, address("peer_address", request.getPeerAddress()));
        addresses.put(PortType.RAFT, address("raft_address", request.getRaftAddress()));
        if (!request.getHttpAddress().isEmpty()) {
            addresses.put(PortType.HTTP, address("http_address", request.getHttpAddress()));
        }
        return new ClusterMember(id, new NodeAddresses(addresses));
    }

    private static HostPort address(String field, String text) {
        try {
            return HostPort.parse(field, text);
        } catch (ConfigException e) {
            throw new FieldValidationException(field, text, HostPort.SYNTAX);
        }
    }

    private static String nodeId(String nodeId) {
        if (!ClusterConfig.isValidId(nodeId)) {
            throw new FieldValidationException("node_id", nodeId, ClusterConfig.ID_RULE);
        }
        return nodeId;
    }
}
