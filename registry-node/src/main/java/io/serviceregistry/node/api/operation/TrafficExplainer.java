package io.serviceregistry.node.api.operation;

import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.api.validation.FieldValidator;
import io.serviceregistry.node.api.validation.InstanceValidator;
import io.serviceregistry.node.api.validation.SelectorParser;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.core.view.InstanceSelector;
import io.serviceregistry.node.traffic.ExclusionReport;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Explains why instances get no calls. Thread-safe and non-blocking. It records no consumer, because a diagnosis is no lookup. */
public final class TrafficExplainer {

    /** A report, and the view that it describes. */
    public record Result(AuthorizedReadView from, ExclusionReport report) {}

    private final AuthorizedCatalogReader reads;
    private final Executor scans;

    /** Creates the operation. {@code scans} reads all instances of a service, which takes too long for an event loop. */
    public TrafficExplainer(ConsistentViewProvider consistency, AdmissionControl admission, Executor scans) {
        this.reads = new AuthorizedCatalogReader(consistency, admission);
        this.scans = scans;
    }

    /** Explains one instance, or all if {@code instanceId} is empty. Fails like the methods of {@link DiscoveryOperations}. */
    public CompletableFuture<Result> explain(
            ApiCaller caller, ServiceKey service, String instanceId, String selector, ReadConsistencyParameters read) {
        ServiceKey key = InstanceValidator.service("", service);
        if (!instanceId.isEmpty()) {
            FieldValidator.visible("instance_id", instanceId, InstanceValidator.MAX_NAME_BYTES);
        }
        InstanceSelector parsed = SelectorParser.parse("selector", selector);
        var view = reads.view(caller, RequiredPermission.of(AccessVerb.DISCOVER, key), read);
        return view.thenApplyAsync(
                from -> {
                    ExclusionReport report = ExclusionReport.of(
                            from.view(),
                            key,
                            instanceId,
                            parsed::matches,
                            scope -> from.permissions().allows(scope.requiredPermission()));
                    from.requireKnown(() -> report.matching() > 0);
                    return new Result(from, report);
                },
                scans);
    }
}
