package io.serviceregistry.node.protocol.consul;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.linecorp.armeria.common.AggregatedHttpRequest;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.QueryParams;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServerBuilder;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.config.section.ConsulConfig;
import io.serviceregistry.node.config.value.MessageEscaper;
import io.serviceregistry.node.consumer.ConsumerProtocol;
import io.serviceregistry.node.protocol.consul.model.ConsulApiException;
import io.serviceregistry.node.protocol.consul.model.ConsulInstanceData;
import io.serviceregistry.node.protocol.consul.model.ConsulRequest;
import io.serviceregistry.node.protocol.consul.model.FilterBudget;
import io.serviceregistry.node.protocol.http.HttpCallerResolver;
import io.serviceregistry.node.protocol.http.HttpRoutes;
import io.serviceregistry.node.protocol.http.LenientQueryString;
import io.serviceregistry.node.protocol.http.MemoryLimitedRequests;
import io.serviceregistry.node.protocol.http.RawRequestPath;
import io.serviceregistry.node.protocol.http.RequestMetricsDecorator;
import io.serviceregistry.node.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Routes a Consul API request to its {@link ConsulOperation} and namespace, and identifies the caller and its Consul node. The header
 * {@code X-Registry-Node} or the path prefix {@code /_node/NAME} names the node. Otherwise {@link ConsulCallerNodes} chooses it.
 */
record ConsulRoutes(ConsulNamespaces namespaces, Clock clock, Executor costlyFilters) implements HttpRoutes {
    /**
     * The path prefixes below {@code /v1/} that are reserved for the Consul API, whether supported or not. {@code /v1/status} itself
     * belongs to the REST API.
     */
    static final List<String> ROOTS = List.of(
            "agent",
            "catalog",
            "health",
            "status/leader",
            "status/peers",
            "kv",
            "session",
            "connect",
            "txn",
            "event",
            "acl",
            "config",
            "query",
            "coordinate",
            "operator",
            "snapshot",
            "discovery-chain",
            "peering",
            "peerings",
            "partition",
            "partitions",
            "exported-services",
            "imported-services",
            "internal");

    private static final Pattern PATH = Pattern.compile("(?:/+_node/+([^/]+))?/+v1/+(.*)");
    private static final Pattern NODE = Pattern.compile(ConsulConfig.NODE_NAME);

    @Override
    public void addTo(ServerBuilder server) {
        HttpService service = (context, request) -> HttpResponse.of(MemoryLimitedRequests.aggregate(request)
                .thenCompose(aggregated -> completedFuture(aggregated)
                        .thenCompose(any -> serve(context, aggregated))
                        .exceptionally(ConsulApiException::responseTo)));
        server.serviceUnder("/_node/", service);
        ROOTS.forEach(root -> server.service("/v1/" + root, service).serviceUnder("/v1/" + root + '/', service));
    }

    /** Returns the part after {@code /v1/} of a Consul API path. */
    static String pathAfterV1(String path) {
        return PATH.matcher(path).replaceFirst("$2");
    }

    private CompletableFuture<HttpResponse> serve(ServiceRequestContext context, AggregatedHttpRequest request) {
        Matcher parts = PATH.matcher(RawRequestPath.unescape(context.rawPath()));
        if (!parts.matches()) {
            throw new ConsulApiException(404, "No such path (expected: /v1/... or /_node/NAME/v1/...)");
        }
        String path = parts.group(2);
        List<ConsulOperation> atPath = namespaces.configured().operations().stream()
                .filter(each -> each.matches(path))
                .toList();
        if (atPath.isEmpty()) {
            throw unsupported(request.headers(), path);
        }
        ConsulOperation operation = atPath.stream()
                .filter(each -> each.path().equals(atPath.get(0).path()) && each.acceptsMethod(request.headers()))
                .findFirst()
                .orElse(atPath.get(0));
        RequestMetricsDecorator.setOperation(context, operation.toString());
        if (!operation.acceptsMethod(request.headers())) {
            context.setAdditionalResponseHeader("allow", operation.method().name());
            throw new ConsulApiException(405, "method " + request.method() + " not allowed");
        }
        String encodedName =
                path.substring(Math.min(path.length(), operation.path().length()));
        String name = operation.path().equals("kv/")
                ? RawRequestPath.decodeKey(encodedName)
                        .orElseThrow(() -> ConsulApiException.invalid(
                                "Invalid key: " + MessageEscaper.quote(encodedName) + " (expected: UTF-8)"))
                : RawRequestPath.decodeSegment(encodedName);
        if (operation.hasNameParameter() && name.isEmpty() && !operation.path().equals("kv/")) {
            throw ConsulApiException.invalid("Missing name or ID (expected: " + operation + ')');
        }
        QueryParams query = LenientQueryString.parse(context);
        ApiCaller caller = caller(context, query, request.headers());
        String node = parts.group(1) == null
                ? request.headers().get("x-registry-node", "")
                : RawRequestPath.decodeSegment(parts.group(1));
        ConsulRequest call = new ConsulRequest(
                context,
                request,
                query,
                caller,
                node(node, caller),
                operation.path(),
                name,
                new FilterBudget(clock, costlyFilters, () -> context.log().isComplete()));
        return MemoryLimitedRequests.handle(
                context, request, call::caller, () -> namespaces.serve(operation, call, !node.isEmpty()));
    }

    /**
     * Returns the error for an unsupported path. python-consul shows the text only for status 400: it parses the body of a 405 as JSON, and
     * reads a 404 as an empty result.
     */
    private static ConsulApiException unsupported(RequestHeaders request, String path) {
        return new ConsulApiException(
                request.method() == HttpMethod.GET && !ConsulOperation.isFromPython(request) ? 404 : 400,
                MessageEscaper.quote("/v1/" + path) + " is not supported by this registry");
    }

    /** Identifies the caller by its token. A blank {@code token} parameter counts as absent, because clients without a token send one. */
    private static ApiCaller caller(ServiceRequestContext context, QueryParams query, RequestHeaders headers) {
        String token = query.get("token", "");
        return HttpCallerResolver.ofCompatibilityApi(
                context,
                ConsumerProtocol.CONSUL,
                token.isBlank() ? String.join(",", headers.getAll("x-consul-token")) : token);
    }

    private static ConsulInstanceData.Node node(String name, ApiCaller caller) {
        if (!name.isEmpty() && !NODE.matcher(name).matches()) {
            throw ConsulApiException.invalid("Invalid node name: " + MessageEscaper.quote(name)
                    + " (expected: 1 to 128 of A-Z a-z 0-9 . _ : -)");
        }
        // Strip the IPv6 zone id, which is meaningful only on this machine.
        String address = caller.address().split("%", 2)[0];
        return new ConsulInstanceData.Node(name.isEmpty() ? address : name, address, Map.of());
    }
}
