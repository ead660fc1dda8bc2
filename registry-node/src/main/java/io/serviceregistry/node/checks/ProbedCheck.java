package io.serviceregistry.node.checks;

import io.serviceregistry.checks.CheckEngine;
import io.serviceregistry.checks.Finding;
import io.serviceregistry.checks.Health;
import io.serviceregistry.checks.HttpQuestion;
import io.serviceregistry.checks.Prober;
import io.serviceregistry.checks.Schedule;
import io.serviceregistry.checks.Target;
import io.serviceregistry.node.core.command.ReportCheck;
import io.serviceregistry.node.core.model.Check;
import io.serviceregistry.node.core.model.CheckStatus;
import io.serviceregistry.node.core.model.Endpoint;
import io.serviceregistry.node.core.model.Fingerprint;
import io.serviceregistry.node.core.model.Instance;
import io.serviceregistry.node.core.model.InstanceKey;
import io.serviceregistry.node.core.model.Probe;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.service.EndpointUri;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * The definition of a health check that has a probe, without its result. The check keeps running as long as its definition stays equal.
 *
 * @param uri the address of the probed endpoint; empty if the instance no longer has that endpoint
 */
record ProbedCheck(InstanceKey key, long leaseId, String name, Probe probe, String uri) {
    private static final Set<String> WITH_TLS = Set.of("https", "grpcs", "wss");

    /** Returns the health checks of an instance that have a probe. */
    static List<ProbedCheck> of(Instance instance) {
        List<ProbedCheck> probed = new ArrayList<>();
        for (Check check : instance.spec().checks()) {
            Probe probe = check.probe();
            if (probe != null) {
                String uri = probe.findTarget(instance.spec().endpoints())
                        .map(Endpoint::uri)
                        .orElse("");
                probed.add(new ProbedCheck(instance.key(), instance.leaseId(), check.name(), probe, uri));
            }
        }
        return probed;
    }

    /** Returns a hash that identifies this health check in requests to other nodes. */
    long fingerprint() {
        return new Fingerprint(0).add(leaseId).add(name).add(probe).add(uri).value();
    }

    Schedule schedule() {
        return new Schedule(
                Duration.ofMillis(probe.intervalMillis()),
                Duration.ofMillis(probe.timeoutMillis()),
                probe.successes(),
                probe.failures());
    }

    Prober prober(CheckEngine engine) {
        if (uri.isEmpty()) {
            return () -> CompletableFuture.completedFuture(Finding.critical("the instance has no such endpoint"));
        }
        EndpointUri endpoint = EndpointUri.of(uri);
        Target target =
                new Target(endpoint.host(), endpoint.port(), WITH_TLS.contains(endpoint.scheme()), probe.skipVerify());
        return switch (probe.kind()) {
            case TCP -> engine.tcp(target);
            case HTTP ->
                engine.http(
                        target,
                        new HttpQuestion(
                                probe.method(), probe.path(), probe.headers(), probe.statuses(), probe.bodyContains()));
            case GRPC -> engine.grpc(target, probe.path(), probe.headers());
        };
    }

    /** Returns the replicated result of this health check, or empty if the check no longer exists. */
    Optional<Finding> findLogged(CatalogView view) {
        return view.find(key)
                .flatMap(found -> found.instance().spec().findCheck(name))
                .map(check -> new Finding(Health.valueOf(check.status().name()), check.output()));
    }

    /** Returns the command that reports a check result. It takes effect only if the lease and probe are unchanged. */
    ReportCheck report(Finding finding) {
        return new ReportCheck(
                key, leaseId, name, CheckStatus.valueOf(finding.health().name()), finding.output(), probe);
    }
}
