package io.serviceregistry.cli.agent.consul;

import static io.serviceregistry.cli.agent.consul.upstream.UpstreamRequest.encode;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.netty.handler.codec.http.HttpMethod;
import io.serviceregistry.cli.agent.consul.upstream.ConsulCredential;
import io.serviceregistry.cli.agent.consul.upstream.ConsulReply;
import io.serviceregistry.cli.agent.consul.upstream.ConsulUpstream;
import io.serviceregistry.cli.agent.consul.upstream.UpstreamRequest;
import java.time.Duration;
import java.util.Collection;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Makes the agent's calls to the Consul API of the registry. Each blocks until it has a reply.
 *
 * <p>Every check is registered as a TTL check with a long TTL. The agent reports each change at once, and its death shows in the node's
 * {@code serfHealth} check, so the TTL has no other job than to make the check accept reports.
 */
final class ConsulCatalogWriter {
    private static final String CHECK_TTL = "24h";
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final ConsulReply UNAVAILABLE =
            new ConsulReply(500, "No known Consul servers: the registry does not accept the agent's heartbeats");

    private final ConsulUpstream upstream;
    private final Duration nodeTtl;
    private final Consumer<String> log;
    /** False from a failed call or heartbeat until the next successful heartbeat, so that calls do not wait for one timeout after another. */
    private volatile boolean available;

    ConsulCatalogWriter(ConsulUpstream upstream, Duration nodeTtl, Consumer<String> log) {
        this.nodeTtl = nodeTtl;
        this.log = log;
        this.upstream = upstream;
    }

    boolean isAvailable() {
        return available;
    }

    void setAvailable(boolean available) {
        this.available = available;
    }

    /**
     * Registers a service with exactly these checks. A check that the registry already has keeps its status there. The maintenance
     * mode of the previous registration ends unless the service is in maintenance.
     */
    ConsulReply register(LocalConsulService service, Collection<LocalConsulCheck> checks, ConsulCredential credential) {
        ObjectNode json = service.json().deepCopy();
        ArrayNode list = json.putArray("Checks");
        checks.forEach(check -> list.add(toJson(check, "CheckID")));
        return put(
                "agent/service/register?replace-existing-checks=true&end-maintenance="
                        + (service.maintenance() == null),
                json.toString(),
                credential);
    }

    /** Sends a heartbeat that changes no field of the node. */
    ConsulReply renewNode(ConsulCredential credential) {
        return put("agent/heartbeat", "{\"TTL\":\"" + nodeTtl.toMillis() + "ms\"}", credential);
    }

    /** Makes all services of the node critical except for these. Needs only the agent's permission for the node. */
    ConsulReply failAllExcept(Collection<String> serviceIds) {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        serviceIds.forEach(json.putArray("Services")::add);
        return put("agent/monitored", json.toString(), ConsulCredential.AGENT);
    }

    /** Returns true if the registry reports that the node has no service with this id. */
    boolean lacksService(String serviceId, ConsulCredential credential) {
        return get("agent/service/" + encode(serviceId), credential).status() == 404;
    }

    ConsulReply registerNodeCheck(LocalConsulCheck check, ConsulCredential credential) {
        return put("agent/check/register", toJson(check, "ID").toString(), credential);
    }

    ConsulReply update(String checkId, LocalConsulCheck.Result result, ConsulCredential credential) {
        ObjectNode json = JsonNodeFactory.instance
                .objectNode()
                .put("Status", result.statusName())
                .put("Output", result.output());
        return put("agent/check/update/" + encode(checkId), json.toString(), credential);
    }

    ConsulReply deregister(String serviceId, ConsulCredential credential) {
        return put("agent/service/deregister/" + encode(serviceId), "", credential);
    }

    ConsulReply deregisterCheck(String checkId, ConsulCredential credential) {
        return put("agent/check/deregister/" + encode(checkId), "", credential);
    }

    /** Enables maintenance mode, or disables it if the reason is null. An empty service id means the node. */
    ConsulReply setMaintenance(String serviceId, @Nullable String reason, ConsulCredential credential) {
        String path = serviceId.isEmpty() ? "agent/maintenance" : "agent/service/maintenance/" + encode(serviceId);
        return put(path + (reason == null ? "?enable=false" : "?enable=true&reason=" + encode(reason)), "", credential);
    }

    ConsulReply get(String path, ConsulCredential credential) {
        return call(HttpMethod.GET, path, "", credential);
    }

    private ConsulReply put(String path, String json, ConsulCredential credential) {
        return call(HttpMethod.PUT, path, json, credential);
    }

    private ConsulReply call(HttpMethod method, String path, String json, ConsulCredential credential) {
        if (!available) {
            return UNAVAILABLE;
        }
        ConsulReply reply = upstream.call(UpstreamRequest.of(method, path, json, credential, TIMEOUT))
                .join();
        if (reply.status() >= 500) {
            available = false;
            log.accept("Cannot sync with the registry: " + reply);
        }
        return reply;
    }

    private static ObjectNode toJson(LocalConsulCheck check, String idField) {
        return JsonNodeFactory.instance
                .objectNode()
                .put(idField, check.definition.id())
                .put("Name", check.definition.name())
                .put("Notes", check.definition.notes())
                .put("Status", check.result().statusName())
                .put("TTL", CHECK_TTL);
    }
}
