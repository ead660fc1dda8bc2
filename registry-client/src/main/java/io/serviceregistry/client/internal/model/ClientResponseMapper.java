package io.serviceregistry.client.internal.model;

import io.serviceregistry.client.AnswerHeader;
import io.serviceregistry.client.ClusterResult;
import io.serviceregistry.client.EffectiveStatus;
import io.serviceregistry.client.GrantedLease;
import io.serviceregistry.client.InstanceAnswer;
import io.serviceregistry.client.Member;
import io.serviceregistry.client.Members;
import io.serviceregistry.client.NamespacePage;
import io.serviceregistry.client.NamespaceSummary;
import io.serviceregistry.client.NodeStatus;
import io.serviceregistry.client.OverrideAnswer;
import io.serviceregistry.client.OverridePage;
import io.serviceregistry.client.RenewalStatus;
import io.serviceregistry.client.Renewals;
import io.serviceregistry.client.ServiceInstances;
import io.serviceregistry.client.ServicePage;
import io.serviceregistry.client.ServiceSummary;
import io.serviceregistry.client.StateAgreement;
import io.serviceregistry.client.StatusOverride;
import io.serviceregistry.client.TlsStatus;
import io.serviceregistry.client.UpdateAnswer;
import io.serviceregistry.proto.v1.DiscoverResponse;
import io.serviceregistry.proto.v1.EmptyReason;
import io.serviceregistry.proto.v1.GetInstanceResponse;
import io.serviceregistry.proto.v1.ListMembersResponse;
import io.serviceregistry.proto.v1.ListNamespacesResponse;
import io.serviceregistry.proto.v1.ListOverridesResponse;
import io.serviceregistry.proto.v1.ListServicesResponse;
import io.serviceregistry.proto.v1.RegisterResponse;
import io.serviceregistry.proto.v1.RenewResponse;
import io.serviceregistry.proto.v1.Renewal;
import io.serviceregistry.proto.v1.ResponseHeader;
import io.serviceregistry.proto.v1.SetOverrideResponse;
import io.serviceregistry.proto.v1.StateDivergence;
import io.serviceregistry.proto.v1.StatusCount;
import io.serviceregistry.proto.v1.StatusResponse;
import io.serviceregistry.proto.v1.UpdateResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/** Converts protobuf responses to the public client types. */
public final class ClientResponseMapper {

    private ClientResponseMapper() {}

    public static AnswerHeader header(ResponseHeader header) {
        return new AnswerHeader(
                header.getClusterId(),
                header.getNodeId(),
                EnumMappings.NODE_ROLE.toPublic(header.getRole()),
                header.getLeaderId(),
                header.getLeaderAddress(),
                header.getRevision(),
                header.getLogIndex(),
                header.getCommandIndex(),
                header.getRegistryTimeMillis(),
                header.hasAgeMillis() ? Duration.ofMillis(header.getAgeMillis()) : null);
    }

    public static <T> ClusterResult<T> inCluster(T value, ResponseHeader header) {
        return new ClusterResult<>(value, clusterName(header), header.getStale());
    }

    /** Returns the name of the cluster whose state a response reflects. */
    public static String clusterName(ResponseHeader header) {
        return header.hasCluster() ? header.getCluster() : header.getClusterId();
    }

    public static GrantedLease grantedLease(RegisterResponse response) {
        return new GrantedLease(
                header(response.getHeader()), response.getLeaseId(), Duration.ofMillis(response.getTtlMillis()));
    }

    public static Renewals renewals(RenewResponse response) {
        return new Renewals(header(response.getHeader()), outcomes(response.getRenewalsList()));
    }

    /** Returns the renewal status by lease id, in the order of the list. */
    public static Map<Long, RenewalStatus> outcomes(List<Renewal> renewals) {
        Map<Long, RenewalStatus> outcomes = new LinkedHashMap<>();
        for (Renewal renewal : renewals) {
            outcomes.put(renewal.getLeaseId(), EnumMappings.RENEWAL_STATUS.toPublic(renewal.getStatus()));
        }
        return outcomes;
    }

    public static UpdateAnswer update(UpdateResponse response) {
        return new UpdateAnswer(header(response.getHeader()), response.getModifiedRevision());
    }

    public static ServiceInstances instances(DiscoverResponse response) {
        // An empty page without a reason is a later page of a non-empty result.
        boolean noneMatches = response.getEmptyReason() != EmptyReason.EMPTY_REASON_UNSPECIFIED;
        return new ServiceInstances(
                header(response.getHeader()),
                response.getService(),
                response.getInstancesList().stream()
                        .map(ClientInstanceMapper::instance)
                        .map(instance -> ClientInstanceMapper.asOf(response.getHeader(), instance))
                        .toList(),
                noneMatches ? EnumMappings.EMPTY_REASON.toPublic(response.getEmptyReason()) : null,
                response.getHeld(),
                response.getTotal(),
                response.getMatching(),
                response.getSpilledOver(),
                response.getNextPageToken());
    }

    public static InstanceAnswer instance(GetInstanceResponse response) {
        return new InstanceAnswer(
                header(response.getHeader()),
                ClientInstanceMapper.asOf(response.getHeader(), ClientInstanceMapper.instance(response.getInstance())));
    }

    /** Converts a page of status overrides, and omits those with a scope that this library does not recognize. */
    public static OverridePage overrides(ListOverridesResponse response) {
        List<StatusOverride> overrides = response.getOverridesList().stream()
                .flatMap(override ->
                        ClientInstanceMapper.scope(override)
                                .map(scope -> ClientInstanceMapper.override(override, scope))
                                .stream())
                .toList();
        return new OverridePage(header(response.getHeader()), overrides, response.getNextPageToken());
    }

    public static ServicePage services(ListServicesResponse response) {
        List<ServiceSummary> services = response.getServicesList().stream()
                .map(ClientResponseMapper::summary)
                .toList();
        return new ServicePage(header(response.getHeader()), services, response.getNextPageToken());
    }

    public static NamespacePage namespaces(ListNamespacesResponse response) {
        List<NamespaceSummary> namespaces = response.getNamespacesList().stream()
                .map(each -> new NamespaceSummary(
                        each.getNamespace(),
                        each.getServices(),
                        each.getImpairedServices(),
                        each.getHeldServices(),
                        each.getTotal(),
                        each.getHealthy()))
                .toList();
        return new NamespacePage(header(response.getHeader()), namespaces, response.getNextPageToken());
    }

    public static OverrideAnswer override(SetOverrideResponse response) {
        return new OverrideAnswer(
                header(response.getHeader()),
                response.hasRegistered() ? OptionalLong.of(response.getRegistered()) : OptionalLong.empty());
    }

    public static NodeStatus status(StatusResponse response) {
        return new NodeStatus(
                header(response.getHeader()),
                response.getVersion(),
                response.getReady(),
                response.getNotReadyReason(),
                response.getTerm(),
                response.getCommitIndex(),
                response.getStateDigest(),
                response.getInstances(),
                response.getLeases(),
                response.getServices(),
                response.getHeldServicesList(),
                Duration.ofMillis(response.getUptimeMillis()),
                response.getSnapshotIndex(),
                Duration.ofMillis(response.getDiskSlowMillis()),
                new StateAgreement(
                        response.getComparedIndex(),
                        response.getAgreedIndex(),
                        response.getNotComparedList(),
                        response.hasDivergence() ? divergence(response.getDivergence()) : null),
                level(response.getFeatureLevel()),
                level(response.getSupportedFeatureLevel()),
                response.hasTls() ? tls(response.getTls()) : TlsStatus.OFF,
                ClientAccessMapper.mode(response.getAccessMode()));
    }

    private static TlsStatus tls(io.serviceregistry.proto.v1.TlsStatus tls) {
        long expiresAtMillis = tls.getCertificateExpiresAtMillis();
        return new TlsStatus(
                EnumMappings.TLS_MODE.toPublic(tls.getMode()),
                expiresAtMillis == 0 ? null : Instant.ofEpochMilli(expiresAtMillis),
                tls.getPlaintextBeyondLoopback());
    }

    /** Returns the feature level. An older node that reports none is at level 1. */
    private static int level(int reported) {
        return Math.max(1, reported);
    }

    private static StateAgreement.Divergence divergence(StateDivergence divergence) {
        return new StateAgreement.Divergence(
                divergence.getLogIndex(), divergence.getDigest(), divergence.getMajorityDigest());
    }

    public static Members members(ListMembersResponse response) {
        List<Member> members = response.getMembersList().stream()
                .map(ClientResponseMapper::member)
                .toList();
        return new Members(header(response.getHeader()), members);
    }

    public static Member member(io.serviceregistry.proto.v1.Member member) {
        return new Member(
                member.getNodeId(),
                member.getGrpcAddress(),
                member.getPeerAddress(),
                member.getRaftAddress(),
                member.getHttpAddress(),
                member.getVoter(),
                member.hasStatus() ? status(member.getStatus()) : null);
    }

    private static ServiceSummary summary(io.serviceregistry.proto.v1.ServiceSummary summary) {
        Map<EffectiveStatus, Integer> counts = new EnumMap<>(EffectiveStatus.class);
        for (StatusCount count : summary.getCountsList()) {
            counts.merge(EnumMappings.EFFECTIVE_STATUS.toPublic(count.getStatus()), count.getCount(), Integer::sum);
        }
        return new ServiceSummary(
                summary.getService(),
                counts,
                summary.getTotal(),
                summary.getHealthy(),
                summary.getHeld(),
                summary.getModifiedRevision());
    }
}
