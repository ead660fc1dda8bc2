package io.serviceregistry.client.internal.model;

import io.serviceregistry.client.HistoryQuery;
import io.serviceregistry.client.HistorySearch;
import io.serviceregistry.client.HistorySearchPage;
import io.serviceregistry.client.HoldPage;
import io.serviceregistry.client.IncidentQuery;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.LossPage;
import io.serviceregistry.client.ServiceQuery;
import io.serviceregistry.client.TrafficExplanation;
import io.serviceregistry.proto.v1.ExplainTrafficRequest;
import io.serviceregistry.proto.v1.ExplainTrafficResponse;
import io.serviceregistry.proto.v1.HistoryEntry;
import io.serviceregistry.proto.v1.ListHistoryResponse;
import io.serviceregistry.proto.v1.ListHoldsRequest;
import io.serviceregistry.proto.v1.ListHoldsResponse;
import io.serviceregistry.proto.v1.ListLossesRequest;
import io.serviceregistry.proto.v1.ListLossesResponse;
import io.serviceregistry.proto.v1.SearchHistoryRequest;
import io.serviceregistry.proto.v1.SearchHistoryResponse;
import io.serviceregistry.proto.v1.TrafficCauseKind;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Converts the messages of {@code IncidentService} between protobuf and the public client types. */
public final class ClientIncidentMapper {
    private ClientIncidentMapper() {}

    /** Returns true if {@code ListHistory}, which older nodes also have, can serve the search. */
    public static boolean isServiceHistory(HistorySearch search) {
        return !search.query().service().isEmpty()
                && search.zone().isEmpty()
                && search.since() == null
                && search.until() == null;
    }

    public static SearchHistoryRequest searchHistory(HistorySearch search) {
        HistoryQuery query = search.query();
        return SearchHistoryRequest.newBuilder()
                .setNamespace(query.namespace())
                .setService(query.service())
                .setPageSize(query.pageSize())
                .setPageToken(query.pageToken())
                .setRead(ClientRequestMapper.read(query.read()))
                .setInstanceId(query.instanceId())
                .setZone(search.zone())
                .setMinAtUnixMillis(bound(search.since()))
                .setMaxAtUnixMillis(bound(search.until()))
                .build();
    }

    public static ListLossesRequest listLosses(IncidentQuery query) {
        return ListLossesRequest.newBuilder()
                .setNamespace(query.namespace())
                .setService(query.service())
                .setPageSize(query.pageSize())
                .setPageToken(query.pageToken())
                .setRead(ClientRequestMapper.read(query.read()))
                .setZone(query.zone())
                .build();
    }

    public static ListHoldsRequest listHolds(IncidentQuery query) {
        return ListHoldsRequest.newBuilder()
                .setNamespace(query.namespace())
                .setService(query.service())
                .setPageSize(query.pageSize())
                .setPageToken(query.pageToken())
                .setRead(ClientRequestMapper.read(query.read()))
                .setZone(query.zone())
                .build();
    }

    public static HistorySearchPage matches(SearchHistoryResponse response) {
        var matches = response.getEntriesList().stream()
                .map(each -> match(each.getNamespace(), each.getService(), each))
                .toList();
        return new HistorySearchPage(
                ClientResponseMapper.header(response.getHeader()), matches, response.getNextPageToken());
    }

    /** Takes the service from the query, because older nodes do not send it. */
    public static HistorySearchPage matches(HistoryQuery query, ListHistoryResponse response) {
        String namespace = query.namespace().isEmpty() ? InstanceKey.DEFAULT_NAMESPACE : query.namespace();
        var matches = response.getEntriesList().stream()
                .map(each -> match(namespace, query.service(), each))
                .toList();
        return new HistorySearchPage(
                ClientResponseMapper.header(response.getHeader()), matches, response.getNextPageToken());
    }

    public static LossPage losses(ListLossesResponse response) {
        var instances = response.getInstancesList().stream()
                .map(each -> new LossPage.Loss(
                        new InstanceKey(
                                each.getKey().getNamespace(),
                                each.getKey().getService(),
                                each.getKey().getInstanceId()),
                        each.getZone(),
                        each.getEndpoint(),
                        Instant.ofEpochMilli(each.getLostAtUnixMillis()),
                        each.getLeaseExpired(),
                        each.getRemoved(),
                        each.getHeld()))
                .toList();
        var massExpiries = response.getMassExpiriesList().stream()
                .map(each -> new LossPage.MassExpiry(
                        each.getSummary(),
                        Instant.ofEpochMilli(each.getFirstAtUnixMillis()),
                        Instant.ofEpochMilli(each.getLastAtUnixMillis()),
                        each.getLeases(),
                        each.getServices(),
                        each.getZone(),
                        each.getService(),
                        each.getHost()))
                .toList();
        return new LossPage(
                ClientResponseMapper.header(response.getHeader()),
                instances,
                response.getTotal(),
                massExpiries,
                response.getNextPageToken());
    }

    public static HoldPage holds(ListHoldsResponse response) {
        var holds = response.getHoldsList().stream()
                .map(each -> new HoldPage.Hold(
                        each.getNamespace(),
                        each.getService(),
                        Duration.ofMillis(each.getRemainingMillis()),
                        each.getHeldInstances(),
                        each.getLiveInstances(),
                        each.getMinLiveInstances(),
                        each.getZonesList()))
                .toList();
        return new HoldPage(ClientResponseMapper.header(response.getHeader()), holds, response.getNextPageToken());
    }

    public static ExplainTrafficRequest explainTraffic(ServiceQuery query, String instanceId) {
        return ExplainTrafficRequest.newBuilder()
                .setNamespace(query.namespace())
                .setService(query.service())
                .setInstanceId(instanceId)
                .setSelector(query.selector())
                .setRead(ClientRequestMapper.read(query.read()))
                .build();
    }

    public static TrafficExplanation explanation(ExplainTrafficResponse response) {
        var causes = response.getCausesList().stream()
                .map(each -> new TrafficExplanation.Cause(
                                kind(each.getKind()),
                                each.getSummary(),
                                each.getOwner(),
                                each.getReason(),
                                each.getExpiresAtMillis(),
                                each.getRemedy(),
                                each.getCommandsList(),
                                each.getInstanceIdsList(),
                                each.getAffectedInstances(),
                                each.getDecidedInstances())
                        .withSetBy(each.getSetBy()))
                .toList();
        return new TrafficExplanation(
                ClientResponseMapper.header(response.getHeader()),
                response.getMatching(),
                response.getAffectedInstances(),
                causes,
                response.getOmittedCauses());
    }

    private static TrafficExplanation.Kind kind(TrafficCauseKind kind) {
        return switch (kind) {
            case TRAFFIC_CAUSE_KIND_LEASE -> TrafficExplanation.Kind.LEASE;
            case TRAFFIC_CAUSE_KIND_SELF_PRESERVATION -> TrafficExplanation.Kind.SELF_PRESERVATION;
            case TRAFFIC_CAUSE_KIND_CHECK -> TrafficExplanation.Kind.CHECK;
            case TRAFFIC_CAUSE_KIND_REPORTED_STATUS -> TrafficExplanation.Kind.REPORTED_STATUS;
            case TRAFFIC_CAUSE_KIND_DRAIN -> TrafficExplanation.Kind.DRAIN;
            case TRAFFIC_CAUSE_KIND_SHARE -> TrafficExplanation.Kind.SHARE;
            case TRAFFIC_CAUSE_KIND_WEIGHT -> TrafficExplanation.Kind.WEIGHT;
            case TRAFFIC_CAUSE_KIND_UNSPECIFIED, UNRECOGNIZED -> TrafficExplanation.Kind.UNRECOGNIZED;
        };
    }

    private static HistorySearchPage.Match match(String namespace, String service, HistoryEntry entry) {
        return new HistorySearchPage.Match(
                new InstanceKey(namespace, service, entry.getInstanceId()),
                entry.getZone(),
                entry.getEndpoint(),
                ClientAccessMapper.historyEntry(entry));
    }

    /** The field is unsigned, and 0 means no limit. */
    private static long bound(@Nullable Instant time) {
        return time == null ? 0 : Math.max(1, time.toEpochMilli());
    }
}
