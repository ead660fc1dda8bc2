package io.serviceregistry.cli.agent.consul;

import com.fasterxml.jackson.databind.JsonNode;
import io.netty.handler.codec.http.HttpMethod;
import io.serviceregistry.checks.HealthProber;
import io.serviceregistry.checks.ProbeResult;
import io.serviceregistry.checks.ProbeStatus;
import io.serviceregistry.cli.agent.consul.upstream.ConsulCredential;
import io.serviceregistry.cli.agent.consul.upstream.ConsulReply;
import io.serviceregistry.cli.agent.consul.upstream.ConsulUpstream;
import io.serviceregistry.cli.agent.consul.upstream.UpstreamRequest;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;

/**
 * A Consul alias check: mirrors the worst check of a node and, if an id is given, of one of its services. While the registry is
 * unavailable, the check keeps its status.
 *
 * @param ownId the id of the alias check, which must not mirror itself
 */
record ConsulAliasProber(
        ConsulUpstream upstream,
        String namespace,
        String node,
        String serviceId,
        String ownId,
        ConsulCredential credential)
        implements HealthProber {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    @Override
    public CompletableFuture<ProbeResult> probe() {
        return read("catalog/node/").thenCombine(read("health/node/"), this::toResult);
    }

    /** A critical status could deregister a live service during an outage of the registry, in which no caller sees this check. */
    @Override
    public boolean keepsStatusIfSkipped() {
        return true;
    }

    private CompletableFuture<ConsulReply> read(String path) {
        return upstream.call(UpstreamRequest.of(
                        HttpMethod.GET, path + UpstreamRequest.encode(node) + "?stale", "", credential, TIMEOUT)
                .in(namespace));
    }

    private ProbeResult toResult(ConsulReply catalog, ConsulReply health) {
        if (catalog.isUnavailable() || health.isUnavailable()) {
            throw new RejectedExecutionException("the registry is unavailable");
        }
        JsonNode entry = catalog.findJson().orElse(null);
        JsonNode checks = health.findJson().orElse(null);
        if (entry == null || checks == null) {
            return ProbeResult.critical(health.isOk() ? "Node not registered." : health.body());
        }
        if (!serviceId.isEmpty() && !entry.path("Services").has(serviceId)) {
            return ProbeResult.critical("Service " + serviceId + " could not be found on node " + node);
        }
        ProbeResult worst = ProbeResult.passing("All checks passing.");
        for (JsonNode check : checks) {
            String service = check.path("ServiceID").asText();
            String status = check.path("Status").asText();
            boolean mirrored = (service.isEmpty() || service.equals(serviceId))
                    && !check.path("CheckID").asText().equals(ownId);
            if (mirrored && !status.equals("passing") && worst.health() != ProbeStatus.CRITICAL) {
                worst = new ProbeResult(
                        status.equals("warning") ? ProbeStatus.WARNING : ProbeStatus.CRITICAL,
                        "Aliased check \"" + check.path("Name").asText() + "\" failing: "
                                + check.path("Output").asText());
            }
        }
        return worst;
    }
}
