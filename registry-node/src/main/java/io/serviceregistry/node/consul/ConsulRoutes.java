package io.serviceregistry.node.consul;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.linecorp.armeria.common.AggregatedHttpRequest;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.QueryParams;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServerBuilder;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.serviceregistry.node.config.Quoted;
import io.serviceregistry.node.http.GuestQuery;
import io.serviceregistry.node.http.HttpCallers;
import io.serviceregistry.node.http.HttpRoutes;
import io.serviceregistry.node.http.ObservedRequests;
import io.serviceregistry.node.http.RawPath;
import io.serviceregistry.node.service.Caller;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Routes a Consul API request to its {@link Operation}, and identifies the caller and its Consul node. The node name is the caller's
 * address, unless the header {@code X-Registry-Node} or the path prefix {@code /_node/NAME} sets one, which is necessary behind NAT or an
 * untrusted proxy.
 */
record ConsulRoutes(List<Operation> operations, String datacenter) implements HttpRoutes {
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
            "discovery-chain");

    private static final Pattern PATH = Pattern.compile("(?:/+_node/+([^/]+))?/+v1/+(.*)");
    private static final Pattern NODE = Pattern.compile("[\\w.:-]{1,128}");

    @Override
    public void addTo(ServerBuilder server) {
        HttpService service = (context, request) -> HttpResponse.of(request.aggregate()
                .thenCompose(whole -> completedFuture(whole)
                        .thenCompose(any -> serve(context, whole))
                        .exceptionally(failure -> Refusal.of(failure).toResponse())));
        server.serviceUnder("/_node/", service);
        ROOTS.forEach(root -> server.service("/v1/" + root, service).serviceUnder("/v1/" + root + '/', service));
    }

    /** Returns the part after {@code /v1/} of a Consul API path. */
    static String belowV1(String path) {
        return PATH.matcher(path).replaceFirst("$2");
    }

    static void requireDatacenter(String asked, String own) {
        if (!asked.isEmpty() && !asked.equalsIgnoreCase(own)) {
            throw new Refusal(
                    500, "No path to datacenter " + Quoted.of(asked) + ": this is " + own + " (consul.datacenter)");
        }
    }

    private CompletableFuture<HttpResponse> serve(ServiceRequestContext context, AggregatedHttpRequest request) {
        Matcher parts = PATH.matcher(RawPath.of(context.rawPath()));
        if (!parts.matches()) {
            throw new Refusal(404, "No such path (expected: /v1/... or /_node/NAME/v1/...)");
        }
        String path = parts.group(2);
        List<Operation> atPath =
                operations.stream().filter(each -> each.isAt(path)).toList();
        if (atPath.isEmpty()) {
            throw unserved(request.method(), path);
        }
        Operation operation = atPath.stream()
                .filter(each -> each.path().equals(atPath.get(0).path()) && each.takes(request.headers()))
                .findFirst()
                .orElse(atPath.get(0));
        ObservedRequests.named(context, operation.toString());
        if (!operation.takes(request.headers())) {
            context.setAdditionalResponseHeader("allow", operation.method().name());
            throw new Refusal(405, "method " + request.method() + " not allowed");
        }
        String name = RawPath.name(
                path.substring(Math.min(path.length(), operation.path().length())));
        if (operation.takesName() && name.isEmpty() && !operation.path().equals("kv/")) {
            throw Refusal.invalid("Missing name or ID (expected: " + operation + ')');
        }
        QueryParams query = GuestQuery.of(context);
        Caller caller = caller(context, query, request.headers());
        String node =
                parts.group(1) == null ? request.headers().get("x-registry-node", "") : RawPath.name(parts.group(1));
        Call call = new Call(context, request, query, caller, node(node, caller), operation.path(), name);
        requireHere(call);
        return operation.answer().apply(call);
    }

    /** Returns the error for an unsupported path. Avoids status 405, whose body python-consul tries to parse as JSON. */
    private static Refusal unserved(HttpMethod method, String path) {
        return new Refusal(
                method == HttpMethod.GET ? 404 : 400, Quoted.of("/v1/" + path) + " is not supported by this registry");
    }

    /** Identifies the caller by its token. A blank {@code token} parameter counts as absent, because clients without a token send one. */
    private static Caller caller(ServiceRequestContext context, QueryParams query, RequestHeaders headers) {
        String token = query.get("token", "");
        return HttpCallers.ofGuest(
                context, token.isBlank() ? String.join(",", headers.getAll("x-consul-token")) : token);
    }

    private static Document.Node node(String name, Caller caller) {
        if (!name.isEmpty() && !NODE.matcher(name).matches()) {
            throw Refusal.invalid(
                    "Invalid node name: " + Quoted.of(name) + " (expected: 1 to 128 of A-Z a-z 0-9 . _ : -)");
        }
        // Strip the IPv6 zone id, which is meaningful only on this machine.
        String address = caller.address().replaceFirst("%.*", "");
        return new Document.Node(name.isEmpty() ? address : name, address, Map.of());
    }

    private void requireHere(Call call) {
        requireDatacenter(call.parameter("dc"), datacenter);
        for (String parameter : List.of("ns", "partition", "peer")) {
            if (!call.parameters(parameter).stream().allMatch("default"::equals)) {
                throw Refusal.invalid('?' + parameter + " is not supported by this registry");
            }
        }
    }
}
