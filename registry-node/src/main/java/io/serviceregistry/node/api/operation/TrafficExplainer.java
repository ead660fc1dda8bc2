package io.serviceregistry.node.api.operation;

import io.serviceregistry.node.api.message.RequestFields;
import io.serviceregistry.node.api.message.ResponseHeaderMapper;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.validation.FieldValidator;
import io.serviceregistry.node.api.validation.InstanceValidator;
import io.serviceregistry.node.api.validation.SelectorParser;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.core.view.InstanceSelector;
import io.serviceregistry.node.mapper.ProtoEnumMapper;
import io.serviceregistry.node.traffic.ExclusionCause;
import io.serviceregistry.node.traffic.ExclusionReport;
import io.serviceregistry.proto.v1.ExplainTrafficRequest;
import io.serviceregistry.proto.v1.ExplainTrafficResponse;
import io.serviceregistry.proto.v1.TrafficCauseKind;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Explains why instances get no calls. Thread-safe and non-blocking. It records no consumer, because a diagnosis is no lookup. */
public final class TrafficExplainer {

    private static final Map<ExclusionCause.Kind, TrafficCauseKind> CAUSES =
            ProtoEnumMapper.toSchema(ExclusionCause.Kind.class, TrafficCauseKind.class, "TRAFFIC_CAUSE_KIND_");

    private final AuthorizedCatalogReader reads;
    private final ResponseHeaderMapper headers;
    private final Executor scans;

    /** Creates the operation. {@code scans} reads all instances of a service, which takes too long for an event loop. */
    public TrafficExplainer(AuthorizedCatalogReader reads, ResponseHeaderMapper headers, Executor scans) {
        this.reads = reads;
        this.headers = headers;
        this.scans = scans;
    }

    /** Explains one instance, or all if the request names none. Fails like the methods of {@link DiscoveryOperations}. */
    public CompletableFuture<Supplier<ExplainTrafficResponse>> explainTraffic(
            ApiCaller caller, ExplainTrafficRequest request) {
        var read = RequestFields.read(request.getRead());
        String instanceId = request.getInstanceId();
        ServiceKey key = InstanceValidator.service("", new ServiceKey(request.getNamespace(), request.getService()));
        if (!instanceId.isEmpty()) {
            FieldValidator.visible("instance_id", instanceId, InstanceValidator.MAX_NAME_BYTES);
        }
        InstanceSelector parsed = SelectorParser.parse("selector", request.getSelector());
        var view = reads.view(caller, RequiredPermission.of(AccessVerb.DISCOVER, key), read);
        return view.thenApplyAsync(
                from -> {
                    from.requireWaitingCaller();
                    ExclusionReport report = ExclusionReport.of(
                            from.view(),
                            key,
                            instanceId,
                            parsed::matches,
                            scope -> from.permissions().allows(scope.requiredPermission()));
                    from.requireKnown(() -> report.matching() > 0);
                    return () -> response(from, report);
                },
                scans);
    }

    private ExplainTrafficResponse response(AuthorizedReadView from, ExclusionReport report) {
        ExplainTrafficResponse.Builder response = ExplainTrafficResponse.newBuilder()
                .setHeader(headers.of(from))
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
}
