package io.serviceregistry.node.protocol.grpc.service;

import io.grpc.stub.StreamObserver;
import io.serviceregistry.node.api.incident.HistoryFilter;
import io.serviceregistry.node.api.incident.IncidentScope;
import io.serviceregistry.node.api.incident.LostInstance;
import io.serviceregistry.node.api.incident.MassExpiry;
import io.serviceregistry.node.api.incident.PreservedService;
import io.serviceregistry.node.api.operation.AdminOperations;
import io.serviceregistry.node.api.operation.ServiceHistoryReader;
import io.serviceregistry.node.api.operation.TrafficExplainer;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.mapper.ProtoEnumMapper;
import io.serviceregistry.node.mapper.ResponseHeaderMapper;
import io.serviceregistry.node.protocol.grpc.UnaryResponder;
import io.serviceregistry.node.traffic.ExclusionCause;
import io.serviceregistry.node.traffic.ExclusionReport;
import io.serviceregistry.proto.v1.ExplainTrafficRequest;
import io.serviceregistry.proto.v1.ExplainTrafficResponse;
import io.serviceregistry.proto.v1.ExtendHoldRequest;
import io.serviceregistry.proto.v1.ExtendHoldResponse;
import io.serviceregistry.proto.v1.Hold;
import io.serviceregistry.proto.v1.IncidentServiceGrpc;
import io.serviceregistry.proto.v1.ListHoldsRequest;
import io.serviceregistry.proto.v1.ListHoldsResponse;
import io.serviceregistry.proto.v1.ListLossesRequest;
import io.serviceregistry.proto.v1.ListLossesResponse;
import io.serviceregistry.proto.v1.SearchHistoryRequest;
import io.serviceregistry.proto.v1.SearchHistoryResponse;
import io.serviceregistry.proto.v1.TrafficCauseKind;
import java.util.Map;

/** Serves the gRPC {@code IncidentService} by calling {@link ServiceHistoryReader}, {@link TrafficExplainer} and {@link AdminOperations}. */
final class IncidentGrpcService extends IncidentServiceGrpc.IncidentServiceImplBase {
    private static final Map<ExclusionCause.Kind, TrafficCauseKind> CAUSES =
            ProtoEnumMapper.toSchema(ExclusionCause.Kind.class, TrafficCauseKind.class, "TRAFFIC_CAUSE_KIND_");

    private final ServiceHistoryReader history;
    private final TrafficExplainer explainer;
    private final AdminOperations administration;
    private final ResponseHeaderMapper headers;

    IncidentGrpcService(
            ServiceHistoryReader history,
            TrafficExplainer explainer,
            AdminOperations administration,
            ResponseHeaderMapper headers) {
        this.history = history;
        this.explainer = explainer;
        this.administration = administration;
        this.headers = headers;
    }

    @Override
    public void searchHistory(SearchHistoryRequest request, StreamObserver<SearchHistoryResponse> observer) {
        UnaryResponder.read(
                observer,
                caller -> history.search(
                        caller,
                        new HistoryFilter(
                                new IncidentScope(request.getNamespace(), request.getService(), request.getZone()),
                                request.getInstanceId(),
                                request.getMinAtUnixMillis(),
                                request.getMaxAtUnixMillis()),
                        Integer.toUnsignedLong(request.getPageSize()),
                        request.getPageToken(),
                        GrpcRequestMapper.read(request.getRead())),
                page -> SearchHistoryResponse.newBuilder()
                        .setHeader(headers.of(page.from()))
                        .addAllEntries(page.items().stream()
                                .map(AccessControlMapper::entry)
                                .toList())
                        .setNextPageToken(page.nextPageToken())
                        .build());
    }

    @Override
    public void listLosses(ListLossesRequest request, StreamObserver<ListLossesResponse> observer) {
        UnaryResponder.read(
                observer,
                caller -> history.losses(
                        caller,
                        new IncidentScope(request.getNamespace(), request.getService(), request.getZone()),
                        Integer.toUnsignedLong(request.getPageSize()),
                        request.getPageToken(),
                        GrpcRequestMapper.read(request.getRead())),
                this::response);
    }

    @Override
    public void listHolds(ListHoldsRequest request, StreamObserver<ListHoldsResponse> observer) {
        UnaryResponder.read(
                observer,
                caller -> history.preserved(
                        caller,
                        new IncidentScope(request.getNamespace(), request.getService(), request.getZone()),
                        Integer.toUnsignedLong(request.getPageSize()),
                        request.getPageToken(),
                        GrpcRequestMapper.read(request.getRead())),
                page -> ListHoldsResponse.newBuilder()
                        .setHeader(headers.of(page.from()))
                        .addAllHolds(page.items().stream()
                                .map(IncidentGrpcService::hold)
                                .toList())
                        .setNextPageToken(page.nextPageToken())
                        .build());
    }

    @Override
    public void explainTraffic(ExplainTrafficRequest request, StreamObserver<ExplainTrafficResponse> observer) {
        UnaryResponder.read(
                observer,
                caller -> explainer.explain(
                        caller,
                        new ServiceKey(request.getNamespace(), request.getService()),
                        request.getInstanceId(),
                        request.getSelector(),
                        GrpcRequestMapper.read(request.getRead())),
                this::explanation);
    }

    @Override
    public void extendHold(ExtendHoldRequest request, StreamObserver<ExtendHoldResponse> observer) {
        UnaryResponder.write(
                observer,
                caller -> administration.extendHold(
                        caller,
                        GrpcRequestMapper.request(request.hasRequestId(), request.getRequestId()),
                        new ServiceKey(request.getNamespace(), request.getService()),
                        request.getMinRemainingMillis()),
                position -> ExtendHoldResponse.newBuilder()
                        .setHeader(headers.of(position))
                        .build());
    }

    static io.serviceregistry.proto.v1.MassExpiry massExpiry(MassExpiry expiry) {
        return io.serviceregistry.proto.v1.MassExpiry.newBuilder()
                .setSummary(expiry.summary())
                .setFirstAtUnixMillis(expiry.firstMillis())
                .setLastAtUnixMillis(expiry.lastMillis())
                .setLeases(expiry.leases())
                .setServices(expiry.services())
                .setZone(expiry.zone())
                .setService(expiry.service())
                .setHost(expiry.host())
                .build();
    }

    private ListLossesResponse response(ServiceHistoryReader.Losses losses) {
        ListLossesResponse.Builder response = ListLossesResponse.newBuilder()
                .setHeader(headers.of(losses.page().from()))
                .setNextPageToken(losses.page().nextPageToken())
                .setTotal(losses.total());
        losses.massExpiries().forEach(each -> response.addMassExpiries(massExpiry(each)));
        for (LostInstance lost : losses.page().items()) {
            response.addInstancesBuilder()
                    .setKey(InstanceProtoMapper.key(lost.key()))
                    .setZone(lost.zone())
                    .setEndpoint(lost.endpoint())
                    .setLostAtUnixMillis(lost.wallMillis())
                    .setLeaseExpired(lost.leaseExpired())
                    .setRemoved(lost.removed())
                    .setHeld(lost.held());
        }
        return response.build();
    }

    private ExplainTrafficResponse explanation(TrafficExplainer.Result result) {
        ExclusionReport report = result.report();
        ExplainTrafficResponse.Builder response = ExplainTrafficResponse.newBuilder()
                .setHeader(headers.of(result.from()))
                .setMatching(report.matching())
                .setAffectedInstances(report.affected())
                .setOmittedCauses(report.omitted());
        for (ExclusionReport.Group group : report.groups()) {
            ExclusionCause.Description description = group.description();
            response.addCausesBuilder()
                    .setKind(ProtoEnumMapper.of(CAUSES, group.cause().kind()))
                    .setSummary(description.summary())
                    .setOwner(description.owner())
                    .setSetBy(description.setBy())
                    .setReason(description.reason())
                    .setExpiresAtMillis(description.expiresAtMillis())
                    .setRemedy(description.remedy())
                    .addAllCommands(group.commands())
                    .addAllInstanceIds(group.instanceIds())
                    .setAffectedInstances(group.affected())
                    .setDecidedInstances(group.decided());
        }
        return response.build();
    }

    private static Hold hold(PreservedService service) {
        return Hold.newBuilder()
                .setNamespace(service.key().namespace())
                .setService(service.key().service())
                .setRemainingMillis(service.remainingMillis())
                .setHeldInstances(service.held())
                .setLiveInstances(service.live())
                .setMinLiveInstances(service.minLive())
                .addAllZones(service.zones())
                .build();
    }
}
