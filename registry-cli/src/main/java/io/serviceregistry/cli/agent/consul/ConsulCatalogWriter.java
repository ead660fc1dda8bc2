package io.serviceregistry.cli.agent.consul;

import static io.serviceregistry.cli.agent.consul.upstream.UpstreamRequest.encode;

import com.fasterxml.jackson.databind.JsonNode;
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
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes the agent's calls to the Consul API of the registry. Each blocks until it has a reply, except for {@link #startUpdate}.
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
    private final String namespace;
    private final Duration nodeTtl;
    private final Consumer<String> log;
    /** False from a failed call or heartbeat until the next successful heartbeat, so that calls do not wait for one timeout after another. */
    private volatile boolean available;

    ConsulCatalogWriter(ConsulUpstream upstream, String namespace, Duration nodeTtl, Consumer<String> log) {
        this.namespace = namespace;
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

    /** Removes another node and its services if its agent has failed. Returns true if it was removed. */
    boolean removeIfFailed(String node) {
        boolean failed = get("health/node/" + encode(node), ConsulCredential.AGENT).findJson().stream()
                .flatMap(JsonNode::valueStream)
                .anyMatch(check -> check.path("CheckID").asText().equals("serfHealth")
                        && check.path("Status").asText().equals("critical"));
        UpstreamRequest leave = UpstreamRequest.of(HttpMethod.PUT, "agent/leave", "", ConsulCredential.AGENT, TIMEOUT)
                .in(namespace);
        return failed
                && upstream.call(leave.with("/_node/" + encode(node) + leave.target(), leave.headers()))
                        .join()
                        .isOk();
    }

    /** Returns true if the registry reports that the node has no service with this id. */
    boolean lacksService(String serviceId, ConsulCredential credential) {
        return get("agent/service/" + encode(serviceId), credential).status() == 404;
    }

    ConsulReply registerNodeCheck(LocalConsulCheck check, ConsulCredential credential) {
        return put("agent/check/register", toJson(check, "ID").toString(), credential);
    }

    ConsulReply update(String checkId, LocalConsulCheck.Result result, ConsulCredential credential) {
        return startUpdate(checkId, result, credential).get();
    }

    /** Sends the result of a check. The returned supplier waits for the reply. */
    Supplier<ConsulReply> startUpdate(String checkId, LocalConsulCheck.Result result, ConsulCredential credential) {
        ObjectNode json = JsonNodeFactory.instance
                .objectNode()
                .put("Status", result.statusName())
                .put("Output", result.output());
        return start(HttpMethod.PUT, "agent/check/update/" + encode(checkId), json.toString(), credential);
    }

    /** Deregisters a service, as crashed if there is a reason. */
    ConsulReply deregister(String serviceId, @Nullable String crash, ConsulCredential credential) {
        String query = crash == null ? "" : "?crashed=" + encode(crash);
        return put("agent/service/deregister/" + encode(serviceId) + query, "", credential);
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
        return start(HttpMethod.GET, path, "", credential).get();
    }

    private ConsulReply put(String path, String json, ConsulCredential credential) {
        return start(HttpMethod.PUT, path, json, credential).get();
    }

    private Supplier<ConsulReply> start(HttpMethod method, String path, String json, ConsulCredential credential) {
        if (!available) {
            return () -> UNAVAILABLE;
        }
        CompletableFuture<ConsulReply> sent = upstream.call(
                UpstreamRequest.of(method, path, json, credential, TIMEOUT).in(namespace));
        return () -> {
            ConsulReply reply = sent.join();
            if (reply.status() >= 500 && available) {
                available = false;
                log.accept("Cannot sync with the registry: " + reply);
            }
            return reply;
        };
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
