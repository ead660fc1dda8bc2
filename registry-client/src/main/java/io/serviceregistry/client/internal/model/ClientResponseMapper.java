package io.serviceregistry.client.internal.model;

import io.serviceregistry.client.AnswerHeader;
import io.serviceregistry.client.ClusterResult;
import io.serviceregistry.client.EffectiveStatus;
import io.serviceregistry.client.GrantedLease;
import io.serviceregistry.client.InstanceAnswer;
import io.serviceregistry.client.RenewalStatus;
import io.serviceregistry.client.Renewals;
import io.serviceregistry.client.ServiceInstances;
import io.serviceregistry.client.ServicePage;
import io.serviceregistry.client.ServiceSummary;
import io.serviceregistry.client.UpdateAnswer;
import io.serviceregistry.proto.v1.DiscoverResponse;
import io.serviceregistry.proto.v1.EmptyReason;
import io.serviceregistry.proto.v1.GetInstanceResponse;
import io.serviceregistry.proto.v1.ListServicesResponse;
import io.serviceregistry.proto.v1.RegisterResponse;
import io.serviceregistry.proto.v1.RenewResponse;
import io.serviceregistry.proto.v1.Renewal;
import io.serviceregistry.proto.v1.ResponseHeader;
import io.serviceregistry.proto.v1.StatusCount;
import io.serviceregistry.proto.v1.UpdateResponse;
import java.time.Duration;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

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
                response.getNextPageToken(),
                response.getOtherNamespacesList());
    }

    public static InstanceAnswer instance(GetInstanceResponse response) {
        return new InstanceAnswer(
                header(response.getHeader()),
                ClientInstanceMapper.asOf(response.getHeader(), ClientInstanceMapper.instance(response.getInstance())));
    }

    /** Converts a list of services. If it is {@code qualified}, each name includes its namespace. */
    public static ServicePage services(ListServicesResponse response, boolean qualified) {
        List<ServiceSummary> services = response.getServicesList().stream()
                .map(summary -> summary(summary, qualified))
                .toList();
        return new ServicePage(header(response.getHeader()), services, response.getNextPageToken());
    }

    private static ServiceSummary summary(io.serviceregistry.proto.v1.ServiceSummary summary, boolean qualified) {
        Map<EffectiveStatus, Integer> counts = new EnumMap<>(EffectiveStatus.class);
        for (StatusCount count : summary.getCountsList()) {
            counts.merge(EnumMappings.EFFECTIVE_STATUS.toPublic(count.getStatus()), count.getCount(), Integer::sum);
        }
        return new ServiceSummary(
                qualified ? summary.getNamespace() + '/' + summary.getService() : summary.getService(),
                counts,
                summary.getTotal(),
                summary.getHealthy(),
                summary.getHeld(),
                summary.getModifiedRevision());
    }
}
