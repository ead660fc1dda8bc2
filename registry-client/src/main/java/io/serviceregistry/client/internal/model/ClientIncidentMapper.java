package io.serviceregistry.client.internal.model;

import io.serviceregistry.client.ServiceQuery;
import io.serviceregistry.client.TrafficExplanation;
import io.serviceregistry.proto.v1.ExplainTrafficRequest;
import io.serviceregistry.proto.v1.ExplainTrafficResponse;
import io.serviceregistry.proto.v1.TrafficCauseKind;

/** Converts the messages of {@code ExplainTraffic} between protobuf and the public client types. */
public final class ClientIncidentMapper {
    private ClientIncidentMapper() {}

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
                        each.getDecidedInstances(),
                        each.getSetBy()))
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
}
