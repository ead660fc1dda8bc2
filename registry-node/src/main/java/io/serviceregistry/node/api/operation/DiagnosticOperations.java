package io.serviceregistry.node.api.operation;

import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ApiRequestKind;
import io.serviceregistry.node.core.access.Permissions;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.permission.AccessScope;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** API operations that expose the internals of this node. They need neither a quorum nor a ready node. Thread-safe and non-blocking. */
public final class DiagnosticOperations {
    private final AdmissionControl admission;
    private final Supplier<CompletableFuture<Map<String, String>>> reports;

    /** Creates the operations. {@code reports} starts collecting the diagnostic reports on another thread. */
    public DiagnosticOperations(AdmissionControl admission, Supplier<CompletableFuture<Map<String, String>>> reports) {
        this.admission = admission;
        this.reports = reports;
    }

    /** Authorizes a request for the metrics. Returns a filter for the services that they may name. */
    public CompletableFuture<Predicate<ServiceKey>> authorizeScrape(ApiCaller caller) {
        return authorize(caller, RequiredPermission.ANY_GRANT).thenApply(permissions -> permissions::canDiscover);
    }

    /** Returns the diagnostic reports of this node by file name. */
    public CompletableFuture<Map<String, String>> reports(ApiCaller caller) {
        return authorize(caller, RequiredPermission.of(AccessVerb.OPERATE, AccessScope.EVERYTHING))
                .thenCompose(allowed -> reports.get());
    }

    private CompletableFuture<Permissions> authorize(ApiCaller caller, RequiredPermission need) {
        return admission.authorizeLocally(admission.admit(caller, ApiRequestKind.LOOK, need));
    }
}
