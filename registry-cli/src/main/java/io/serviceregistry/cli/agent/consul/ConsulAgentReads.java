package io.serviceregistry.cli.agent.consul;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.netty.util.NetUtil;
import io.serviceregistry.cli.agent.consul.config.AgentCheckDefinition;
import io.serviceregistry.cli.agent.consul.upstream.AgentIdentity;
import io.serviceregistry.cli.agent.consul.upstream.ConsulCredential;
import io.serviceregistry.cli.agent.consul.upstream.ConsulReply;
import io.serviceregistry.cli.time.CliClock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Serves the reads of the agent's services and checks from the {@link LocalConsulState} while the registry cannot, and otherwise completes
 * the registry's responses, which have neither the type of a check nor its latest output.
 *
 * <p>The agent knows no permissions. A caller sees the services that were registered with its token, and those that the registry has
 * {@linkplain ShownServices shown} to it. Confined to the event loop, and non-blocking.
 */
public final class ConsulAgentReads {
    private static final String MAINTENANCE = "maintenance";
    private static final String SERVICE_MAINTENANCE = "_service_maintenance:";
    private static final String DEFAULT_REASON = "Maintenance mode is enabled, but no reason was provided.";
    private static final List<String> BEST_TO_WORST = List.of("passing", "warning", "critical", MAINTENANCE);

    private final LocalConsulState state;
    private final AgentIdentity identity;
    private final ShownServices shown;
    /** The reasons of the status overrides that the registry has reported, by service id. An outage must not end an operator's drain. */
    private final Map<String, String> overrides = new HashMap<>();

    ConsulAgentReads(LocalConsulState state, AgentIdentity identity, CliClock clock) {
        this.state = state;
        this.identity = identity;
        this.shown = new ShownServices(clock);
    }

    /** Returns the worst status in a response of the health endpoints. */
    public static String aggregatedStatus(JsonNode health) {
        return worst(elements(health).map(each -> each.path("AggregatedStatus").asText()));
    }

    /** Adds the local types and results to the registry's list of checks, and returns it. */
    public JsonNode withLocalResults(JsonNode checks) {
        checks.forEachEntry((id, entry) -> state.findCheck(id).ifPresent(check -> {
            // Another caller's service can have a check with the same id, and must not show this one's output.
            String service = state.findService(check.definition.serviceId())
                    .map(LocalConsulService::name)
                    .orElse("");
            if (entry instanceof ObjectNode object
                    && entry.path("ServiceName").asText().equals(service)) {
                putResult(object, check);
            }
        }));
        return checks;
    }

    /** Notes what the registry has shown to a caller. {@code current} is false if the registry may lack changes of the agent. */
    public void onShown(ConsulAgentQuery query, JsonNode response, boolean current) {
        if (query.kind() == ConsulAgentQuery.Kind.SERVICES) {
            shown.removeAll(query.caller());
        }
        Stream<JsonNode> names = switch (query.kind()) {
            case SERVICES -> response.valueStream().map(service -> service.path("Service"));
            case CHECKS -> response.valueStream().map(check -> check.path("ServiceName"));
            case SERVICE -> Stream.of(response.path("Service"));
            case HEALTH_BY_ID, HEALTH_BY_NAME -> elements(response).map(health -> health.at("/Service/Service"));
        };
        names.forEach(name -> shown.add(query.caller(), name.asText()));
        if (query.isOfHealth() && current) {
            elements(response).forEach(this::noteOverride);
        }
    }

    /** Notes that the registry has not shown the requested service to a caller. */
    public void onNotFound(ConsulAgentQuery query) {
        selected(query).forEach(service -> shown.remove(query.caller(), service.name()));
    }

    /** Notes that a caller has no permission at all. */
    public void onDenied(ConsulCredential caller) {
        shown.removeAll(caller);
    }

    /** Returns true if the local state has what a query asks for, and the caller may see all of that. */
    public boolean knowsResult(ConsulAgentQuery query) {
        List<LocalConsulService> services = selected(query);
        return !services.isEmpty() && services.stream().allMatch(service -> maySee(query.caller(), service));
    }

    /** Serves a query. Returns empty if the result depends on a permission that the agent does not know. */
    public Optional<ConsulReply> findLocal(ConsulAgentQuery query) {
        List<LocalConsulService> services = selected(query).stream()
                .filter(service -> maySee(query.caller(), service))
                .toList();
        if (services.isEmpty() && !query.kind().isList()) {
            // A caller from which a service is hidden must not learn which ids exist.
            return state.services().stream().allMatch(service -> maySee(query.caller(), service))
                    ? Optional.of(notFound(query))
                    : Optional.empty();
        }
        JsonNode json = switch (query.kind()) {
            case SERVICES -> byField("ID", services.stream().map(ConsulAgentReads::toJson));
            case CHECKS -> byField("CheckID", visibleChecks(query.caller(), services));
            case SERVICE -> withHash(toJson(services.get(0)));
            case HEALTH_BY_ID -> health(services.get(0));
            case HEALTH_BY_NAME ->
                JsonNodeFactory.instance
                        .arrayNode()
                        .addAll(services.stream().map(this::health).toList());
        };
        int status = switch (query.isOfHealth() ? aggregatedStatus(json) : "passing") {
            case "passing" -> 200;
            case "warning" -> 429;
            default -> 503;
        };
        return Optional.of(new ConsulReply(status, json.toString()));
    }

    private List<LocalConsulService> selected(ConsulAgentQuery query) {
        return state.services().stream().filter(query::selects).toList();
    }

    private boolean maySee(ConsulCredential caller, LocalConsulService service) {
        return identity.areSame(service.owner(), caller) || shown.use(caller, service.name());
    }

    private void noteOverride(JsonNode health) {
        overrides.keySet().removeIf(id -> state.findService(id).isEmpty());
        state.findService(health.at("/Service/ID").asText())
                .filter(service ->
                        service.name().equals(health.at("/Service/Service").asText()))
                .ifPresent(service -> {
                    overrides.remove(service.id());
                    health.path("Checks")
                            .valueStream()
                            .filter(check -> check.path("CheckID").asText().equals(SERVICE_MAINTENANCE + service.id()))
                            .filter(check -> service.maintenance() == null) // the agent's own mode has the same id
                            .forEach(check -> overrides.put(
                                    service.id(), check.path("Notes").asText()));
                });
    }

    private static ConsulReply notFound(ConsulAgentQuery query) {
        return query.kind() == ConsulAgentQuery.Kind.HEALTH_BY_NAME
                ? new ConsulReply(404, "ServiceName \"" + query.name() + "\" Not Found")
                : ConsulRequestException.unknown("service", query.name()).toReply();
    }

    private static ObjectNode toJson(LocalConsulService service) {
        ObjectNode json = service.json().deepCopy().put("Service", service.name());
        if (!json.has("Weights")) {
            json.putObject("Weights").put("Passing", 1).put("Warning", 1);
        }
        String address = json.path("Address").asText();
        if (NetUtil.isValidIpV4Address(address) || NetUtil.isValidIpV6Address(address)) {
            String family = NetUtil.isValidIpV4Address(address) ? "_ipv4" : "_ipv6";
            ObjectNode own = json.objectNode().put("Address", address).set("Port", json.get("Port"));
            json.withObjectProperty("TaggedAddresses").putIfAbsent("lan" + family, own);
            json.withObjectProperty("TaggedAddresses").putIfAbsent("wan" + family, own);
        }
        return json.without("Name");
    }

    private static ObjectNode withHash(ObjectNode service) {
        return service.put("ContentHash", Integer.toHexString(service.toString().hashCode()));
    }

    private ObjectNode health(LocalConsulService service) {
        List<ObjectNode> checks = new ArrayList<>(checksOf(null));
        checks.addAll(checksOf(service));
        ObjectNode json = JsonNodeFactory.instance
                .objectNode()
                .put(
                        "AggregatedStatus",
                        worst(checks.stream()
                                .map(check -> check.path("Type").asText().equals(MAINTENANCE)
                                        ? MAINTENANCE
                                        : check.path("Status").asText())));
        json.set("Service", toJson(service));
        json.putArray("Checks").addAll(checks);
        return json;
    }

    /** As in the registry, a caller that sees a service also sees the checks of its node. */
    private Stream<ObjectNode> visibleChecks(ConsulCredential caller, List<LocalConsulService> services) {
        boolean seesNode =
                !services.isEmpty() || identity.areSame(ConsulCredential.AGENT, caller) || shown.use(caller, "");
        Stream<ObjectNode> ofNode = checksOf(null).stream()
                .filter(json -> seesNode
                        || state.findCheck(json.path("CheckID").asText())
                                .filter(check -> identity.areSame(check.owner, caller))
                                .isPresent());
        return Stream.concat(ofNode, services.stream().flatMap(service -> checksOf(service).stream()));
    }

    /** Returns the checks of a service, or of the node if the service is null, including the one that stands for maintenance mode. */
    private List<ObjectNode> checksOf(@Nullable LocalConsulService service) {
        List<ObjectNode> checks = new ArrayList<>();
        for (LocalConsulCheck check : state.checksOf(service == null ? "" : service.id())) {
            AgentCheckDefinition definition = check.definition;
            ObjectNode json = check(definition.id(), definition.name(), definition.notes(), service)
                    .put("Status", check.result().statusName());
            putResult(json, check);
            checks.add(json);
        }
        String reason =
                service == null ? state.nodeMaintenance() : overrides.getOrDefault(service.id(), service.maintenance());
        if (reason != null) {
            checks.add(check(
                            service == null ? "_node_maintenance" : SERVICE_MAINTENANCE + service.id(),
                            service == null ? "Node Maintenance Mode" : "Service Maintenance Mode",
                            reason.isEmpty() ? DEFAULT_REASON : reason,
                            service)
                    .put("Status", "critical")
                    .put("Type", MAINTENANCE));
        }
        return checks;
    }

    private ObjectNode check(String id, String name, String notes, @Nullable LocalConsulService service) {
        ObjectNode json = JsonNodeFactory.instance
                .objectNode()
                .put("Node", state.node())
                .put("CheckID", id)
                .put("Name", name)
                .put("Notes", notes)
                .put("Output", "")
                .put("ServiceID", service == null ? "" : service.id())
                .put("ServiceName", service == null ? "" : service.name());
        ArrayNode tags = json.putArray("ServiceTags");
        if (service != null) {
            service.json().path("Tags").forEach(tags::add);
        }
        json.putObject("Definition");
        return json;
    }

    private static void putResult(ObjectNode entry, LocalConsulCheck check) {
        entry.put("Type", check.definition.type());
        if (check.isKnown()) {
            LocalConsulCheck.Result result = check.result();
            entry.put("Status", result.statusName()).put("Output", result.output());
        }
    }

    private static ObjectNode byField(String field, Stream<ObjectNode> rows) {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        rows.forEach(row -> json.set(row.path(field).asText(), row));
        return json;
    }

    private static Stream<JsonNode> elements(JsonNode health) {
        return health.isArray() ? health.valueStream() : Stream.of(health);
    }

    private static String worst(Stream<String> statuses) {
        return statuses.max(Comparator.comparingInt(BEST_TO_WORST::indexOf)).orElse("passing");
    }
}
