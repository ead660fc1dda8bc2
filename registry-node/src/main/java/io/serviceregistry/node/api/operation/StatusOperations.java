package io.serviceregistry.node.api.operation;

import com.google.protobuf.UnknownFieldSet;
import io.serviceregistry.node.api.cluster.ClusterEvent;
import io.serviceregistry.node.api.cluster.ClusterEventLog;
import io.serviceregistry.node.api.cluster.PeerStatusSource;
import io.serviceregistry.node.api.incident.MassExpiry;
import io.serviceregistry.node.api.message.IncidentMapper;
import io.serviceregistry.node.api.message.ResponseHeaderMapper;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ApiRequestKind;
import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.config.cluster.ClusterTopology;
import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.core.access.Permissions;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.mapper.ProtoEnumMapper;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.proto.v1.ClusterEventKind;
import io.serviceregistry.proto.v1.ListClusterEventsRequest;
import io.serviceregistry.proto.v1.ListClusterEventsResponse;
import io.serviceregistry.proto.v1.ListMembersRequest;
import io.serviceregistry.proto.v1.ListMembersResponse;
import io.serviceregistry.proto.v1.Member;
import io.serviceregistry.proto.v1.StatusResponse;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** API operations that report the status of the nodes and the cluster's events, even if this node is not ready. Thread-safe and non-blocking. */
public final class StatusOperations {
    private static final Map<ClusterEvent.Kind, ClusterEventKind> EVENTS =
            ProtoEnumMapper.toSchema(ClusterEvent.Kind.class, ClusterEventKind.class, "CLUSTER_EVENT_KIND_");
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(1);

    /** A cluster member and its status, which is empty if the member did not respond. */
    public record MemberReport(ClusterMember member, Optional<StatusResponse> status) {}

    private final ClusterTopology cluster;
    private final ConsensusView consensus;
    private final Supplier<StatusResponse> ownStatus;
    private final PeerStatusSource peers;
    private final ClusterEventLog eventLog;
    private final AdmissionControl admission;
    private final ResponseHeaderMapper headers;
    private final Executor scans;

    public StatusOperations(
            ClusterTopology cluster,
            ConsensusView consensus,
            Supplier<StatusResponse> ownStatus,
            PeerStatusSource peers,
            ClusterEventLog eventLog,
            AdmissionControl admission,
            ResponseHeaderMapper headers,
            Executor scans) {
        this.cluster = cluster;
        this.consensus = consensus;
        this.ownStatus = ownStatus;
        this.peers = peers;
        this.eventLog = eventLog;
        this.admission = admission;
        this.headers = headers;
        this.scans = scans;
    }

    /** Returns the status of this node, without the services that the caller may not see. */
    public CompletableFuture<StatusResponse> status(ApiCaller caller) {
        return authorizeStatusRead(caller).thenApply(visible -> filter(self(), visible));
    }

    /** Returns the status of this node without authorization. */
    public StatusResponse self() {
        return headers.complete(ownStatus.get());
    }

    /** Queries the status of every member, and returns the members sorted by id. */
    public CompletableFuture<List<MemberReport>> members(ApiCaller caller) {
        return authorizeStatusRead(caller).thenCompose(this::queryMembers);
    }

    /** Returns the members, sorted by id. Without their status, it returns only those that clients may use, and contacts none. */
    public CompletableFuture<Supplier<ListMembersResponse>> listMembers(ApiCaller caller, ListMembersRequest request) {
        if (!request.getWithoutStatus()) {
            return members(caller).thenApply(reports -> () -> {
                var response = ListMembersResponse.newBuilder().setHeader(headers.of(admission.view()));
                for (MemberReport report : reports) {
                    Member.Builder member = member(report.member());
                    report.status().ifPresent(member::setStatus);
                    response.addMembers(member);
                }
                return response.build();
            });
        }
        return authorizeLook(caller).thenApply(allowed -> () -> {
            List<ClusterMember> members = cluster.advertisesMembers() ? sortedMembers() : List.of();
            var response = ListMembersResponse.newBuilder()
                    .setHeader(headers.of(admission.view()))
                    .setMembersVersion(ResponseHeaderMapper.membersVersion(members));
            members.forEach(member -> response.addMembers(member(member)));
            return response.build();
        });
    }

    private List<ClusterMember> sortedMembers() {
        return cluster.members().stream()
                .sorted(Comparator.comparing(ClusterMember::id))
                .toList();
    }

    private CompletableFuture<List<MemberReport>> queryMembers(Predicate<String> visible) {
        List<CompletableFuture<MemberReport>> reports = sortedMembers().stream()
                .map(member -> queryMember(member, visible))
                .toList();
        return CompletableFuture.allOf(reports.toArray(new CompletableFuture<?>[0]))
                .thenApply(all -> reports.stream().map(CompletableFuture::join).toList());
    }

    /** Returns the cluster events that this node has observed since it started, and the mass expiries in the history, newest first. */
    public CompletableFuture<List<ClusterEvent>> events(ApiCaller caller) {
        return authorizeLook(caller).thenApplyAsync(this::visibleEvents, scans);
    }

    /** Returns the {@link #events} with the current time of the clock that has timestamped them. */
    public CompletableFuture<Supplier<ListClusterEventsResponse>> listClusterEvents(
            ApiCaller caller, ListClusterEventsRequest request) {
        return events(caller)
                .thenApply(events -> () -> ListClusterEventsResponse.newBuilder()
                        .setHeader(headers.of(admission.view()))
                        .addAllEvents(
                                events.stream().map(StatusOperations::event).toList())
                        .setWallMillis(eventLog.wallMillis())
                        .build());
    }

    private static io.serviceregistry.proto.v1.ClusterEvent event(ClusterEvent event) {
        var mapped = io.serviceregistry.proto.v1.ClusterEvent.newBuilder();
        if (event.massExpiry() != null) {
            mapped.setMassExpiry(IncidentMapper.massExpiry(event.massExpiry()));
        }
        return mapped.setKind(ProtoEnumMapper.of(EVENTS, event.kind()))
                .setNodeId(event.nodeId())
                .setTerm(event.term())
                .setHeldService(event.heldService())
                .setWallMillis(event.wallMillis())
                .setRegistryTimeMillis(event.registryTimeMillis())
                .build();
    }

    private List<ClusterEvent> visibleEvents(Permissions permissions) {
        Predicate<String> visible = visibleServices(permissions);
        List<MassExpiry> massExpiries = MassExpiry.listIn(
                admission.view(),
                change -> permissions.canSeeIncidents(change.key().service()));
        return Stream.concat(eventLog.events().stream(), massExpiries.stream().map(ClusterEvent::of))
                .filter(event -> event.heldService().isEmpty() || visible.test(event.heldService()))
                .sorted(Comparator.comparingLong(ClusterEvent::wallMillis).reversed())
                .toList();
    }

    /** Authorizes a status request. Returns a filter for the services ({@code namespace/service}) that the caller may see. */
    private CompletableFuture<Predicate<String>> authorizeStatusRead(ApiCaller caller) {
        return authorizeLook(caller).thenApply(StatusOperations::visibleServices);
    }

    private CompletableFuture<Permissions> authorizeLook(ApiCaller caller) {
        return admission.authorizeLocally(admission.admit(caller, ApiRequestKind.LOOK, RequiredPermission.ANY_GRANT));
    }

    private static Predicate<String> visibleServices(Permissions permissions) {
        return service -> {
            String[] names = service.split("/", 2);
            return permissions.canSeeIncidents(new ServiceKey(names[0], names[1]));
        };
    }

    /** Removes the services that a caller may not see, and the fields of later releases, which may name services too. */
    private static StatusResponse filter(StatusResponse status, Predicate<String> visible) {
        return status.toBuilder()
                .clearHeldServices()
                .addAllHeldServices(
                        status.getHeldServicesList().stream().filter(visible).toList())
                .setUnknownFields(UnknownFieldSet.getDefaultInstance())
                .build();
    }

    private Member.Builder member(ClusterMember member) {
        return Member.newBuilder()
                .setNodeId(member.id())
                .setGrpcAddress(cluster.advertisesMembers() ? member.grpc().toString() : "")
                .setPeerAddress(member.peer().toString())
                .setRaftAddress(member.raft().toString())
                .setHttpAddress(member.http().map(HostPort::toString).orElse(""))
                .setVoter(isVoter(member));
    }

    private boolean isVoter(ClusterMember member) {
        // During a membership change there is no committed voter set, so every configured member counts as a voter.
        return consensus
                .committedVoters()
                .map(voters -> voters.contains(member.id()))
                .orElse(true);
    }

    private CompletableFuture<MemberReport> queryMember(ClusterMember member, Predicate<String> visible) {
        if (member.id().equals(consensus.nodeId())) {
            return CompletableFuture.completedFuture(new MemberReport(member, Optional.of(filter(self(), visible))));
        }
        return peers.statusOf(member.id(), STATUS_TIMEOUT)
                .handle((status, failure) -> new MemberReport(
                        member,
                        Optional.ofNullable(status).map(reported -> filter(headers.complete(reported), visible))));
    }
}
