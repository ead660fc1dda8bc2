package io.serviceregistry.node.health;

import io.serviceregistry.checks.HealthCheckEngine;
import io.serviceregistry.checks.HealthProber;
import io.serviceregistry.checks.HttpProbeSpec;
import io.serviceregistry.checks.ProbeGroup;
import io.serviceregistry.checks.ProbeResult;
import io.serviceregistry.checks.ProbeSchedule;
import io.serviceregistry.checks.ProbeStatus;
import io.serviceregistry.checks.ProbeTarget;
import io.serviceregistry.checks.ProbeTls;
import io.serviceregistry.internal.ProbeSyntax;
import io.serviceregistry.node.api.operation.ProbeAuthorizer;
import io.serviceregistry.node.api.validation.ParsedEndpoint;
import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.core.catalog.Endpoint;
import io.serviceregistry.node.core.catalog.HealthCheck;
import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.catalog.ProbeSpec;
import io.serviceregistry.node.core.catalog.command.ReportCheck;
import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.view.CatalogView;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * The definition of a health check that has a probe, without its result. The check keeps running as long as its definition stays equal,
 * also if its instance registers again and gets a new lease.
 *
 * @param uri the address of the probed endpoint; empty if the instance no longer has that endpoint
 */
record HealthCheckDefinition(InstanceKey key, String name, ProbeSpec probe, String uri) {
    private static final Set<String> TLS_SCHEMES = Set.of("https", "grpcs", "wss", ProbeSyntax.TCP_WITH_TLS);

    /** Returns the health checks of an instance that have a probe. */
    static List<HealthCheckDefinition> of(Instance instance) {
        List<HealthCheckDefinition> probed = new ArrayList<>();
        for (HealthCheck check : instance.spec().checks()) {
            ProbeSpec probe = check.probe();
            if (probe != null) {
                String uri = probe.findTarget(instance.spec().endpoints())
                        .map(Endpoint::uri)
                        .orElse("");
                probed.add(new HealthCheckDefinition(instance.key(), check.name(), probe, uri));
            }
        }
        return probed;
    }

    /** Returns a hash that identifies this health check of one registration in requests to other nodes. It is the same in every release. */
    long fingerprint(long leaseId) {
        return new Fingerprint(0).add(leaseId).add(name).add(probe).add(uri).value();
    }

    ProbeGroup group() {
        return new ProbeGroup(key.service().namespace(), key.service().service());
    }

    ProbeSchedule schedule() {
        Duration interval = Duration.ofMillis(probe.intervalMillis());
        return new ProbeSchedule(
                interval, Duration.ofMillis(probe.timeoutMillis()), probe.successes(), probe.failures());
    }

    HealthProber prober(HealthCheckEngine engine, ProbeTls tls) {
        if (uri.isEmpty()) {
            return () -> CompletableFuture.completedFuture(ProbeResult.critical("the instance has no such endpoint"));
        }
        ParsedEndpoint endpoint = ParsedEndpoint.of(uri);
        ProbeTarget target = new ProbeTarget(
                endpoint.host(),
                endpoint.port(),
                TLS_SCHEMES.contains(endpoint.scheme()),
                probe.skipVerify(),
                ProbeSyntax.serverName(uri),
                this::findRejection);
        return switch (probe.kind()) {
            case TCP ->
                endpoint.scheme().equals(ProbeSyntax.TCP_WITH_TLS)
                        ? engine.handshake(target, () -> tls)
                        : engine.tcp(target);
            case HTTP ->
                engine.http(
                        target,
                        new HttpProbeSpec(
                                probe.method(), probe.path(), probe.headers(), probe.statuses(), probe.bodyContains()),
                        () -> tls);
            case GRPC -> engine.grpc(target, probe.path(), probe.headers(), () -> tls);
        };
    }

    private Optional<String> findRejection(InetSocketAddress target) {
        return probe.confinedTo().isEmpty() || probe.confinedTo().contains(ProbeAuthorizer.format(target.getAddress()))
                ? Optional.empty()
                : Optional.of("not probed: another address than the registrant's needs the permission operate");
    }

    /** Returns the replicated result of this health check, or empty if the check no longer exists. */
    Optional<ProbeResult> findReplicated(CatalogView view) {
        return view.find(key)
                .flatMap(found -> found.instance().spec().findCheck(name))
                .map(check -> new ProbeResult(ProbeStatus.valueOf(check.status().name()), check.output()));
    }

    /** Returns the current lease of the instance, or empty if the instance no longer has this health check. */
    Optional<Long> findLeaseId(CatalogView view) {
        return view.find(key)
                .map(InstanceView::instance)
                .filter(instance -> of(instance).contains(this))
                .map(Instance::leaseId);
    }

    /** Returns the command that reports a check result. It takes effect only if the lease and probe are unchanged. */
    ReportCheck report(long leaseId, ProbeResult result) {
        return new ReportCheck(
                key, leaseId, name, CheckStatus.valueOf(result.health().name()), result.output(), probe);
    }
}
