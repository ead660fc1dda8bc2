package io.serviceregistry.node.rpc;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.serviceregistry.node.codec.BackupOrigin;
import io.serviceregistry.node.config.Address;
import io.serviceregistry.node.config.Cluster;
import io.serviceregistry.node.core.command.Position;
import io.serviceregistry.node.core.model.ServiceKey;
import io.serviceregistry.node.door.EnumPairs;
import io.serviceregistry.node.door.Failures.Kind;
import io.serviceregistry.node.door.HeaderMapper;
import io.serviceregistry.node.door.NodeStatusMapper;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.service.Administration;
import io.serviceregistry.node.service.Administration.MemberReport;
import io.serviceregistry.node.service.BackupRefusedException;
import io.serviceregistry.node.service.Backups;
import io.serviceregistry.node.service.Caller;
import io.serviceregistry.node.service.ClusterEvent;
import io.serviceregistry.node.service.OverrideList;
import io.serviceregistry.node.service.ReadView;
import io.serviceregistry.proto.v1.AddMemberRequest;
import io.serviceregistry.proto.v1.AddMemberResponse;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.BackupRequest;
import io.serviceregistry.proto.v1.BackupResponse;
import io.serviceregistry.proto.v1.ClearOverrideRequest;
import io.serviceregistry.proto.v1.ClearOverrideResponse;
import io.serviceregistry.proto.v1.ClusterEventKind;
import io.serviceregistry.proto.v1.ListClusterEventsRequest;
import io.serviceregistry.proto.v1.ListClusterEventsResponse;
import io.serviceregistry.proto.v1.ListMembersRequest;
import io.serviceregistry.proto.v1.ListMembersResponse;
import io.serviceregistry.proto.v1.ListOverridesRequest;
import io.serviceregistry.proto.v1.ListOverridesResponse;
import io.serviceregistry.proto.v1.Member;
import io.serviceregistry.proto.v1.ReleaseHoldRequest;
import io.serviceregistry.proto.v1.ReleaseHoldResponse;
import io.serviceregistry.proto.v1.RemoveMemberRequest;
import io.serviceregistry.proto.v1.RemoveMemberResponse;
import io.serviceregistry.proto.v1.ReplaceMemberRequest;
import io.serviceregistry.proto.v1.ReplaceMemberResponse;
import io.serviceregistry.proto.v1.SetOverrideRequest;
import io.serviceregistry.proto.v1.SetOverrideResponse;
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

/** Serves the gRPC {@code AdminService} by calling {@link Administration}. */
public final class AdminGrpcService extends AdminServiceGrpc.AdminServiceImplBase {
    private static final Map<ClusterEvent.Kind, ClusterEventKind> EVENTS =
            EnumPairs.toSchema(ClusterEvent.Kind.class, ClusterEventKind.class, "CLUSTER_EVENT_KIND_");

    private final Administration administration;
    private final OverrideList overrides;
    private final Backups backups;
    private final Cluster cluster;
    private final ConsensusView consensus;
    private final Executor backupThreads;
    private final HeaderMapper headers;

    /**
     * Creates the service.
     *
     * @param backupThreads runs one task per streamed backup, and rejects the task if no thread is free
     */
    public AdminGrpcService(
            Administration administration,
            OverrideList overrides,
            Backups backups,
            Executor backupThreads,
            Cluster cluster,
            ConsensusView consensus,
            HeaderMapper headers) {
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
        UnaryCall.answer(
                observer,
                Kind.READ,
                () -> administration.status(Callers.current()),
                status -> NodeStatusMapper.toSchema(status, headers));
    }

    @Override
    public void listMembers(ListMembersRequest request, StreamObserver<ListMembersResponse> observer) {
        UnaryCall.answer(observer, Kind.READ, () -> administration.members(Callers.current()), members -> {
            ListMembersResponse.Builder response =
                    ListMembersResponse.newBuilder().setHeader(headers.of(administration.self()));
            members.forEach(member -> response.addMembers(member(member)));
            return response.build();
        });
    }

    @Override
    public void listClusterEvents(
            ListClusterEventsRequest request, StreamObserver<ListClusterEventsResponse> observer) {
        UnaryCall.answer(
                observer,
                Kind.READ,
                () -> administration.events(Callers.current()),
                events -> ListClusterEventsResponse.newBuilder()
                        .setHeader(headers.of(administration.self()))
                        .addAllEvents(
                                events.stream().map(AdminGrpcService::event).toList())
                        .setWallMillis(administration.wallMillis())
                        .build());
    }

    private static io.serviceregistry.proto.v1.ClusterEvent event(ClusterEvent event) {
        return io.serviceregistry.proto.v1.ClusterEvent.newBuilder()
                .setKind(EnumPairs.of(EVENTS, event.kind()))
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
        UnaryCall.answer(
                observer,
                Kind.WRITE,
                () -> administration.transferLeadership(
                        Callers.current(), Optional.of(request.getNodeId()).filter(nodeId -> !nodeId.isEmpty())),
                done -> TransferLeadershipResponse.newBuilder()
                        .setHeader(headers.of(administration.self()))
                        .build());
    }

    @Override
    public void addMember(AddMemberRequest request, StreamObserver<AddMemberResponse> observer) {
        UnaryCall.answer(
                observer,
                Kind.WRITE,
                () -> administration.addMember(Callers.current(), RequestMapper.member(request)),
                done -> AddMemberResponse.newBuilder()
                        .setHeader(headers.of(administration.self()))
                        .build());
    }

    @Override
    public void removeMember(RemoveMemberRequest request, StreamObserver<RemoveMemberResponse> observer) {
        UnaryCall.answer(
                observer,
                Kind.WRITE,
                () -> administration.removeMember(Callers.current(), request.getNodeId()),
                done -> RemoveMemberResponse.newBuilder()
                        .setHeader(headers.of(administration.self()))
                        .build());
    }

    @Override
    public void replaceMember(ReplaceMemberRequest request, StreamObserver<ReplaceMemberResponse> observer) {
        UnaryCall.answer(
                observer,
                Kind.WRITE,
                () -> administration.replaceMember(Callers.current(), request.getNodeId()),
                done -> ReplaceMemberResponse.newBuilder()
                        .setHeader(headers.of(administration.self()))
                        .build());
    }

    @Override
    public void setOverride(SetOverrideRequest request, StreamObserver<SetOverrideResponse> observer) {
        Caller caller = Callers.current();
        UnaryCall.answer(
                observer,
                Kind.WRITE,
                () -> administration
                        .setOverride(
                                caller,
                                request.hasRequestId() ? RequestMapper.request(request.getRequestId()) : null,
                                RequestMapper.scope(request),
                                RequestMapper.overrideStatus(request.getStatus(), request.getStatusValue()),
                                request.getReason(),
                                request.getOwner(),
                                request.getExpiresAfterMillis())
                        .thenCompose(position -> overrides
                                .registered(caller, RequestMapper.scope(request), position.revision())
                                .thenApply(registered -> response(position, registered))),
                response -> response);
    }

    private SetOverrideResponse response(Position position, OptionalInt registered) {
        SetOverrideResponse.Builder response = SetOverrideResponse.newBuilder().setHeader(headers.of(position));
        registered.ifPresent(response::setRegistered);
        return response.build();
    }

    @Override
    public void clearOverride(ClearOverrideRequest request, StreamObserver<ClearOverrideResponse> observer) {
        UnaryCall.answer(
                observer,
                Kind.WRITE,
                () -> administration.clearOverride(
                        Callers.current(),
                        request.hasRequestId() ? RequestMapper.request(request.getRequestId()) : null,
                        RequestMapper.scope(request)),
                position -> ClearOverrideResponse.newBuilder()
                        .setHeader(headers.of(position))
                        .build());
    }

    @Override
    public void listOverrides(ListOverridesRequest request, StreamObserver<ListOverridesResponse> observer) {
        UnaryCall.answer(
                observer,
                Kind.READ,
                () -> overrides.page(
                        Callers.current(),
                        request.getNamespace(),
                        Integer.toUnsignedLong(request.getPageSize()),
                        request.getPageToken(),
                        RequestMapper.read(request.getRead())),
                page -> ListOverridesResponse.newBuilder()
                        .setHeader(headers.of(page.from()))
                        .addAllOverrides(page.overrides().stream()
                                .map(InstanceMapper::override)
                                .toList())
                        .setNextPageToken(page.nextPageToken())
                        .build());
    }

    @Override
    public void releaseHold(ReleaseHoldRequest request, StreamObserver<ReleaseHoldResponse> observer) {
        UnaryCall.answer(
                observer,
                Kind.WRITE,
                () -> administration.releaseHold(
                        Callers.current(),
                        request.hasRequestId() ? RequestMapper.request(request.getRequestId()) : null,
                        new ServiceKey(request.getNamespace(), request.getService())),
                position -> ReleaseHoldResponse.newBuilder()
                        .setHeader(headers.of(position))
                        .build());
    }

    @Override
    public void backup(BackupRequest request, StreamObserver<BackupResponse> observer) {
        BackupStream stream = BackupStream.to((ServerCallStreamObserver<BackupResponse>) observer);
        try {
            var unused = backups.state(Callers.starting(), RequestMapper.read(request.getRead()))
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

    private void write(BackupStream stream, ReadView from) {
        List<String> peerAddresses = cluster.members().stream()
                .map(member -> member.peer().toString())
                .toList();
        BackupOrigin origin = new BackupOrigin(
                cluster.id(), consensus.nodeId(), backups.version(), backups.wallMillis(), peerAddresses);
        try {
            backupThreads.execute(() -> stream.write(from.view(), origin, headers.of(from)));
        } catch (RejectedExecutionException | OutOfMemoryError e) { // OutOfMemoryError: no thread could be started
            stream.fail(new BackupRefusedException("too many backups are running on this node; retry later"));
        }
    }

    private Member member(MemberReport report) {
        var member = report.member();
        Member.Builder mapped = Member.newBuilder()
                .setNodeId(member.id())
                .setGrpcAddress(member.grpc().toString())
                .setPeerAddress(member.peer().toString())
                .setRaftAddress(member.raft().toString())
                .setHttpAddress(member.http().map(Address::toString).orElse(""))
                .setVoter(report.voter());
        report.status().ifPresent(status -> mapped.setStatus(NodeStatusMapper.toSchema(status, headers)));
        return mapped.build();
    }
}
