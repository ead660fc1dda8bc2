package io.serviceregistry.cli.agent.api;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.serviceregistry.cli.agent.Agent;
import io.serviceregistry.cli.agent.ManagedInstanceStatus;
import io.serviceregistry.cli.definition.DefinitionException;
import io.serviceregistry.cli.definition.DefinitionReader;
import io.serviceregistry.cli.definition.YamlMapping;
import io.serviceregistry.cli.definition.YamlOrJsonParser;
import io.serviceregistry.cli.definition.YamlValue;
import io.serviceregistry.cli.output.json.InstanceJson;
import io.serviceregistry.client.Check;
import io.serviceregistry.client.ClusterChoice;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.ViewQuery;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Routes HTTP requests to the agent and builds the responses. {@code reference.yaml} lists the routes. */
final class AgentApiRoutes {
    static final Duration MAX_WAIT = Duration.ofMinutes(5);

    private static final String LOCATION = "request";
    private static final Pattern SERVICE = Pattern.compile("/v1/services/([^/]+)/?");
    private static final Pattern INSTANCES = Pattern.compile("/v1/instances/?");
    private static final Pattern INSTANCE =
            Pattern.compile("/v1/instances/([^/]+)/([^/]+)(?:(/drain)|/checks/([^/]+))?/?");
    private static final List<String> PARAMETERS =
            List.of("namespace", "after", "wait", "cluster", "failover", "passing");

    private final Agent agent;
    private final ServiceViewCache views;
    private final String defaultNamespace;

    AgentApiRoutes(Agent agent, ServiceViewCache views, String defaultNamespace) {
        this.defaultNamespace = defaultNamespace;
        this.agent = agent;
        this.views = views;
    }

    CompletableFuture<AgentResponse> handle(String method, String uri, String body) {
        try {
            return route(method, new QueryStringDecoder(uri), body.replaceFirst("^\uFEFF", ""));
        } catch (DefinitionException | IllegalArgumentException e) { // also a malformed percent escape
            return AgentResponse.error(400, "INVALID_FIELD", e.getMessage()).asFuture();
        }
    }

    private CompletableFuture<AgentResponse> route(String method, QueryStringDecoder uri, String body) {
        if (!PARAMETERS.containsAll(uri.parameters().keySet())) {
            throw new DefinitionException(
                    LOCATION, "parameters " + uri.parameters().keySet() + " (expected: of " + PARAMETERS + ')');
        }
        YamlValue namespace = parameter(uri, "namespace", defaultNamespace);
        Matcher service = SERVICE.matcher(uri.rawPath());
        Matcher instance = INSTANCE.matcher(uri.rawPath());
        if (method.equals("GET") && service.matches()) {
            return discover(namespace, segment("service", service.group(1)), uri);
        }
        if (!cluster(uri).equals(ClusterChoice.DEFAULT) || passingOnly(uri)) {
            throw new DefinitionException(
                    LOCATION, "cluster, failover and passing apply only to GET /v1/services/SERVICE");
        }
        if (method.equals("GET") && INSTANCES.matcher(uri.rawPath()).matches()) {
            return listInstances().asFuture();
        }
        boolean put = method.equals("PUT");
        if (instance.matches() && (put || (method.equals("DELETE") && instance.group(4) == null))) {
            InstanceKey key = DefinitionReader.key(
                    namespace, segment("service", instance.group(1)), segment("id", instance.group(2)));
            return change(key, instance, put, body).asFuture();
        }
        // Not 404, because services treat 404 as a signal to register again.
        return AgentResponse.error(
                        400,
                        "NO_SUCH_ROUTE",
                        method + ' ' + uri.rawPath() + " (expected: GET /v1/services/SERVICE, GET /v1/instances,"
                                + " PUT or DELETE /v1/instances/SERVICE/ID[/drain], PUT /v1/instances/SERVICE/ID/checks/NAME)")
                .asFuture();
    }

    private CompletableFuture<AgentResponse> discover(YamlValue namespace, YamlValue service, QueryStringDecoder uri) {
        String after = parameter(uri, "after", "").text();
        ViewQuery query = ViewQuery.of(service.name(DefinitionReader.MAX_NAME))
                .inNamespace(namespace.name(DefinitionReader.MAX_NAME));
        return views.discover(
                passingOnly(uri) ? query.withPassingOnly() : query,
                cluster(uri),
                after,
                parameter(uri, "wait", after.isEmpty() ? "5s" : "30s").duration(Duration.ZERO, MAX_WAIT));
    }

    private static boolean passingOnly(QueryStringDecoder uri) {
        YamlValue passing = parameter(uri, "passing", "false");
        return passing.text().isEmpty() || passing.flag();
    }

    /** Returns the cluster that the parameters select. The value of {@code failover} is a flag, or the minimum of healthy instances. */
    private static ClusterChoice cluster(QueryStringDecoder uri) {
        String name = uri.parameters().containsKey("cluster")
                ? parameter(uri, "cluster", "").name(DefinitionReader.MAX_NAME)
                : "";
        String failover = String.join(",", uri.parameters().getOrDefault("failover", List.of("false")));
        if (!failover.matches("|true|false|[0-9]{1,6}")) {
            throw new DefinitionException(
                    LOCATION, "invalid failover (expected: true, false, or a number of healthy instances)");
        }
        return new ClusterChoice(
                name,
                switch (failover) {
                    case "false" -> 0;
                    case "", "true" -> 1;
                    default -> Integer.parseInt(failover);
                });
    }

    private AgentResponse change(InstanceKey key, Matcher path, boolean put, String body) {
        if (path.group(4) != null) {
            YamlMapping report = new YamlMapping(YamlOrJsonParser.json(LOCATION, body));
            Check check = new Check(
                    segment("name", path.group(4)).text(),
                    report.required("status").status(),
                    report.find("output").map(YamlValue::text).orElse(""));
            report.rejectUnknownKeys();
            return responseFor(agent.report(key, check), "ttl check " + check.name() + " of " + key);
        }
        if (path.group(3) != null) {
            return responseFor(agent.drain(key, put), "instance " + key);
        }
        return responseFor(put ? agent.register(key, body) : agent.deregister(key), "instance " + key);
    }

    private static AgentResponse responseFor(Agent.ChangeResult result, String subject) {
        return switch (result) {
            case ACCEPTED -> new AgentResponse(202, JsonNodeFactory.instance.objectNode());
            case UNKNOWN -> AgentResponse.error(404, "NOT_FOUND", "this agent has no " + subject);
            case DEFINED_ELSEWHERE ->
                AgentResponse.error(409, "DEFINED_ELSEWHERE", "a file or a container defines " + subject);
            case FULL ->
                AgentResponse.error(
                        429,
                        "TOO_MANY_INSTANCES",
                        "an agent manages at most " + DefinitionReader.MAX_INSTANCES + " instances");
            case ENDING -> AgentResponse.error(503, "UNAVAILABLE", "the agent is shutting down");
        };
    }

    private AgentResponse listInstances() {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        ArrayNode instances = json.putArray("instances");
        for (ManagedInstanceStatus status : agent.statuses()) {
            InstanceSpec spec = status.spec();
            instances
                    .addObject()
                    .put("instance_id", spec.key().instanceId())
                    .put("namespace", spec.key().namespace())
                    .put("service", spec.key().service())
                    .put("defined_by", status.location())
                    .put("registration", status.registration())
                    .put("reported_status", spec.status().name())
                    .set("checks", InstanceJson.checks(spec));
        }
        agent.errors().forEach(json.putArray("mistakes")::add);
        return new AgentResponse(200, json);
    }

    private static YamlValue parameter(QueryStringDecoder uri, String name, String otherwise) {
        return YamlValue.of(LOCATION, name, String.join(",", uri.parameters().getOrDefault(name, List.of(otherwise))));
    }

    /** Decodes a URL path segment. Unlike in a query string, a plus sign does not mean a space. */
    private static YamlValue segment(String name, String raw) {
        return YamlValue.of(LOCATION, name, new QueryStringDecoder(raw).path());
    }
}
