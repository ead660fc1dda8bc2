package io.serviceregistry.node.protocol.grpc.service;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.serviceregistry.node.api.cluster.ClusterEvent;
import io.serviceregistry.node.api.error.BackupRejectedException;
import io.serviceregistry.node.api.operation.AdminOperations;
import io.serviceregistry.node.api.operation.AdminOperations.MemberReport;
import io.serviceregistry.node.api.operation.BackupOperations;
import io.serviceregistry.node.api.operation.StatusOverrideLister;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.codec.file.BackupMetadata;
import io.serviceregistry.node.config.cluster.ClusterTopology;
import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.core.command.CommandPosition;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.mapper.NodeStatusMapper;
import io.serviceregistry.node.mapper.ProtoEnumMapper;
import io.serviceregistry.node.mapper.ResponseHeaderMapper;
import io.serviceregistry.node.protocol.grpc.CallerContext;
import io.serviceregistry.node.protocol.grpc.UnaryResponder;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.proto.v1.AddMemberRequest;
import io.serviceregistry.proto.v1.AddMemberResponse;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.BackupRequest;
import io.serviceregistry.proto.v1.BackupResponse;
import io.serviceregistry.proto.v1.BootstrapClusterRequest;
import io.serviceregistry.proto.v1.BootstrapClusterResponse;
import io.serviceregistry.proto.v1.ClearOverrideRequest;
import io.serviceregistry.proto.v1.ClearOverrideResponse;
import io.serviceregistry.proto.v1.ClearWeightOverrideRequest;
import io.serviceregistry.proto.v1.ClearWeightOverrideResponse;
import io.serviceregistry.proto.v1.ClusterEventKind;
import io.serviceregistry.proto.v1.FinalizeUpgradeRequest;
import io.serviceregistry.proto.v1.FinalizeUpgradeResponse;
import io.serviceregistry.proto.v1.ListClusterEventsRequest;
import io.serviceregistry.proto.v1.ListClusterEventsResponse;
import io.serviceregistry.proto.v1.ListMembersRequest;
import io.serviceregistry.proto.v1.ListMembersResponse;
import io.serviceregistry.proto.v1.ListOverridesRequest;
import io.serviceregistry.proto.v1.ListOverridesResponse;
import io.serviceregistry.proto.v1.ListWeightOverridesRequest;
import io.serviceregistry.proto.v1.ListWeightOverridesResponse;
import io.serviceregistry.proto.v1.Member;
import io.serviceregistry.proto.v1.ReleaseHoldRequest;
import io.serviceregistry.proto.v1.ReleaseHoldResponse;
import io.serviceregistry.proto.v1.RemoveMemberRequest;
import io.serviceregistry.proto.v1.RemoveMemberResponse;
import io.serviceregistry.proto.v1.ReplaceMemberRequest;
import io.serviceregistry.proto.v1.ReplaceMemberResponse;
import io.serviceregistry.proto.v1.SetOverrideRequest;
import io.serviceregistry.proto.v1.SetOverrideResponse;
import io.serviceregistry.proto.v1.SetWeightOverrideRequest;
import io.serviceregistry.proto.v1.SetWeightOverrideResponse;
import io.serviceregistry.proto.v1.StatusRequest;
import io.serviceregistry.proto.v1.StatusResponse;
import io.serviceregistry.proto.v1.TransferLeadershipRequest;
import io.serviceregistry.proto.v1.TransferLeadershipResponse;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/** Serves the gRPC {@code AdminService} by calling {@link AdminOperations}. */
public final class AdminGrpcService extends AdminServiceGrpc.AdminServiceImplBase {
    private static final Map<ClusterEvent.Kind, ClusterEventKind> EVENTS =
            ProtoEnumMapper.toSchema(ClusterEvent.Kind.class, ClusterEventKind.class, "CLUSTER_EVENT_KIND_");

    private final AdminOperations administration;
    private final StatusOverrideLister overrides;
    private final BackupOperations backups;
    private final ClusterTopology cluster;
    private final ConsensusView consensus;
    private final Executor backupThreads;
    private final ResponseHeaderMapper headers;

    /**
     * Creates the service.
     *
     * @param backupThreads runs one task per streamed backup, and rejects the task if no thread is free
     */
    public AdminGrpcService(
            AdminOperations administration,
            StatusOverrideLister overrides,
            BackupOperations backups,
            Executor backupThreads,
            ClusterTopology cluster,
            ConsensusView consensus,
            ResponseHeaderMapper headers) {
        this.administration = administration;
        this.overrides = overrides;
        this.backups = backups;
        this.backupThreads = backupThreads;
        this.cluster = cluster;
        this.consensus = consensus;
        this.headers = headers;
    }

    @Override
    public void status(StatusRequest request, StreamObserver<StatusResponse> observer) {
        UnaryResponder.read(observer, administration::status, status -> NodeStatusMapper.toSchema(status, headers));
    }

    @Override
    public void listMembers(ListMembersRequest request, StreamObserver<ListMembersResponse> observer) {
        UnaryResponder.read(
                observer,
                caller -> request.getWithoutStatus()
                        ? administration.membersWithoutStatus(caller)
                        : administration.members(caller),
                members -> {
                    ListMembersResponse.Builder response =
                            ListMembersResponse.newBuilder().setHeader(headers.of(administration.self()));
                    members.forEach(member -> response.addMembers(member(member)));
                    if (request.getWithoutStatus()) {
                        response.setMembersVersion(ResponseHeaderMapper.membersVersion(
                                members.stream().map(MemberReport::member).toList()));
                    }
                    return response.build();
                });
    }

    @Override
    public void listClusterEvents(
            ListClusterEventsRequest request, StreamObserver<ListClusterEventsResponse> observer) {
        UnaryResponder.read(
                observer,
                administration::events,
                events -> ListClusterEventsResponse.newBuilder()
                        .setHeader(headers.of(administration.self()))
                        .addAllEvents(
                                events.stream().map(AdminGrpcService::event).toList())
                        .setWallMillis(administration.wallMillis())
                        .build());
    }

    private static io.serviceregistry.proto.v1.ClusterEvent event(ClusterEvent event) {
        var mapped = io.serviceregistry.proto.v1.ClusterEvent.newBuilder();
        if (event.massExpiry() != null) {
            mapped.setMassExpiry(IncidentGrpcService.massExpiry(event.massExpiry()));
        }
        return mapped.setKind(ProtoEnumMapper.of(EVENTS, event.kind()))
                .setNodeId(event.nodeId())
                .setTerm(event.term())
                .setHeldService(event.heldService())
                .setWallMillis(event.wallMillis())
                .setRegistryTimeMillis(event.registryTimeMillis())
                .build();
    }

    @Override
    public void transferLeadership(
            TransferLeadershipRequest request, StreamObserver<TransferLeadershipResponse> observer) {
        UnaryResponder.write(
                observer,
                caller -> administration.transferLeadership(
                        caller, Optional.of(request.getNodeId()).filter(nodeId -> !nodeId.isEmpty())),
                done -> TransferLeadershipResponse.newBuilder()
                        .setHeader(headers.of(administration.self()))
                        .build());
    }

    @Override
    public void addMember(AddMemberRequest request, StreamObserver<AddMemberResponse> observer) {
        UnaryResponder.write(
                observer,
                caller -> administration.addMember(caller, GrpcRequestMapper.member(request)),
                done -> AddMemberResponse.newBuilder()
                        .setHeader(headers.of(administration.self()))
                        .build());
    }

    @Override
    public void removeMember(RemoveMemberRequest request, StreamObserver<RemoveMemberResponse> observer) {
        UnaryResponder.write(
                observer,
                caller -> administration.removeMember(caller, request.getNodeId()),
                done -> RemoveMemberResponse.newBuilder()
                        .setHeader(headers.of(administration.self()))
                        .build());
    }

    @Override
    public void replaceMember(ReplaceMemberRequest request, StreamObserver<ReplaceMemberResponse> observer) {
        UnaryResponder.write(
                observer,
                caller -> administration.replaceMember(caller, request.getNodeId()),
                done -> ReplaceMemberResponse.newBuilder()
                        .setHeader(headers.of(administration.self()))
                        .build());
    }

    @Override
    public void bootstrapCluster(BootstrapClusterRequest request, StreamObserver<BootstrapClusterResponse> observer) {
        UnaryResponder.write(
                observer,
                administration::bootstrap,
                status -> BootstrapClusterResponse.newBuilder()
                        .setHeader(headers.of(status))
                        .build());
    }

    @Override
    public void finalizeUpgrade(FinalizeUpgradeRequest request, StreamObserver<FinalizeUpgradeResponse> observer) {
        UnaryResponder.write(
                observer,
                administration::finalizeUpgrade,
                done -> FinalizeUpgradeResponse.newBuilder()
                        .setHeader(headers.of(administration.self()))
                        .setFeatureLevel(administration.self().featureLevel())
                        .build());
    }

    @Override
    public void setOverride(SetOverrideRequest request, StreamObserver<SetOverrideResponse> observer) {
        UnaryResponder.write(
                observer,
                caller -> administration
                        .setOverride(
                                caller,
                                GrpcRequestMapper.request(request.hasRequestId(), request.getRequestId()),
                                GrpcRequestMapper.scope(request),
                                GrpcRequestMapper.overrideStatus(request.getStatus(), request.getStatusValue()),
                                request.getReason(),
                                request.getOwner(),
                                request.getExpiresAfterMillis())
                        .thenCompose(position -> overrides
                                .countInstances(caller, GrpcRequestMapper.scope(request), position.revision())
                                .thenApply(registered -> response(position, registered))),
                response -> response);
    }

    private SetOverrideResponse response(CommandPosition position, OptionalInt registered) {
        SetOverrideResponse.Builder response = SetOverrideResponse.newBuilder().setHeader(headers.of(position));
        registered.ifPresent(response::setRegistered);
        return response.build();
    }

    @Override
    public void clearOverride(ClearOverrideRequest request, StreamObserver<ClearOverrideResponse> observer) {
        UnaryResponder.write(
                observer,
                caller -> administration.clearOverride(
                        caller,
                        GrpcRequestMapper.request(request.hasRequestId(), request.getRequestId()),
                        GrpcRequestMapper.scope(request)),
                position -> ClearOverrideResponse.newBuilder()
                        .setHeader(headers.of(position))
                        .build());
    }

    @Override
    public void listOverrides(ListOverridesRequest request, StreamObserver<ListOverridesResponse> observer) {
        UnaryResponder.read(
                observer,
                caller -> overrides.page(
                        caller,
                        request.getNamespace(),
                        Integer.toUnsignedLong(request.getPageSize()),
                        request.getPageToken(),
                        GrpcRequestMapper.read(request.getRead())),
                page -> ListOverridesResponse.newBuilder()
                        .setHeader(headers.of(page.from()))
                        .addAllOverrides(page.overrides().stream()
                                .map(InstanceProtoMapper::listedOverride)
                                .toList())
                        .setNextPageToken(page.nextPageToken())
                        .build());
    }

    @Override
    public void setWeightOverride(
            SetWeightOverrideRequest request, StreamObserver<SetWeightOverrideResponse> observer) {
        UnaryResponder.write(
                observer,
                caller -> administration.setWeightOverride(
                        caller,
                        GrpcRequestMapper.request(request.hasRequestId(), request.getRequestId()),
                        GrpcRequestMapper.weightOverride(request)),
                position -> SetWeightOverrideResponse.newBuilder()
                        .setHeader(headers.of(position))
                        .build());
    }

    @Override
    public void clearWeightOverride(
            ClearWeightOverrideRequest request, StreamObserver<ClearWeightOverrideResponse> observer) {
        UnaryResponder.write(
                observer,
                caller -> administration.clearWeightOverride(
                        caller,
                        GrpcRequestMapper.request(request.hasRequestId(), request.getRequestId()),
                        GrpcRequestMapper.scope(request)),
                position -> ClearWeightOverrideResponse.newBuilder()
                        .setHeader(headers.of(position))
                        .build());
    }

    @Override
    public void listWeightOverrides(
            ListWeightOverridesRequest request, StreamObserver<ListWeightOverridesResponse> observer) {
        UnaryResponder.read(
                observer,
                caller -> overrides.weightPage(
                        caller,
                        request.getNamespace(),
                        Integer.toUnsignedLong(request.getPageSize()),
                        request.getPageToken(),
                        GrpcRequestMapper.read(request.getRead())),
                page -> ListWeightOverridesResponse.newBuilder()
                        .setHeader(headers.of(page.from()))
                        .addAllOverrides(page.overrides().stream()
                                .map(InstanceProtoMapper::weightOverride)
                                .toList())
                        .setNextPageToken(page.nextPageToken())
                        .build());
    }

    @Override
    public void releaseHold(ReleaseHoldRequest request, StreamObserver<ReleaseHoldResponse> observer) {
        UnaryResponder.write(
                observer,
                caller -> administration.releaseHold(
                        caller,
                        GrpcRequestMapper.request(request.hasRequestId(), request.getRequestId()),
                        new ServiceKey(request.getNamespace(), request.getService())),
                position -> ReleaseHoldResponse.newBuilder()
                        .setHeader(headers.of(position))
                        .build());
    }

    @Override
    public void backup(BackupRequest request, StreamObserver<BackupResponse> observer) {
        BackupStream stream = BackupStream.create((ServerCallStreamObserver<BackupResponse>) observer);
        try {
            var unused = backups.state(CallerContext.forStreamStart(), GrpcRequestMapper.read(request.getRead()))
                    .whenComplete((from, failure) -> {
                        if (failure == null) {
                            write(stream, from);
                        } else {
                            stream.fail(failure);
                        }
                    });
        } catch (RuntimeException e) {
            stream.fail(e);
        }
    }

    private void write(BackupStream stream, AuthorizedReadView from) {
        List<String> peerAddresses = cluster.members().stream()
                .map(member -> member.peer().toString())
                .toList();
        BackupMetadata origin = new BackupMetadata(
                cluster.id(), consensus.nodeId(), backups.version(), backups.wallMillis(), peerAddresses);
        try {
            backupThreads.execute(() -> stream.write(from.view(), origin, headers.of(from)));
        } catch (RejectedExecutionException | OutOfMemoryError e) { // OutOfMemoryError: no thread could be started
            stream.fail(new BackupRejectedException("too many backups are running on this node; retry later"));
        }
    }

    private Member member(MemberReport report) {
        var member = report.member();
        Member.Builder mapped = Member.newBuilder()
                .setNodeId(member.id())
                .setGrpcAddress(cluster.advertisesMembers() ? member.grpc().toString() : "")
                .setPeerAddress(member.peer().toString())
                .setRaftAddress(member.raft().toString())
                .setHttpAddress(member.http().map(HostPort::toString).orElse(""))
                .setVoter(report.voter());
        report.status().ifPresent(status -> mapped.setStatus(NodeStatusMapper.toSchema(status, headers)));
        return mapped.build();
    }
}
