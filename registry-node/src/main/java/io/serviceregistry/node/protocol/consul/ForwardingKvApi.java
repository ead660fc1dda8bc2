package io.serviceregistry.node.protocol.consul;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.JsonNode;
import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.QueryParamsBuilder;
import io.serviceregistry.node.api.operation.KeyValueOperations;
import io.serviceregistry.node.api.operation.RegistrationOperations;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.core.access.Permissions;
import io.serviceregistry.node.core.common.QualifiedName;
import io.serviceregistry.node.core.permission.AccessRule;
import io.serviceregistry.node.core.permission.AccessScope;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.protocol.common.ExternalHttpClient;
import io.serviceregistry.node.protocol.consul.catalog.ConsulCatalogCache;
import io.serviceregistry.node.protocol.consul.model.ConsulApiException;
import io.serviceregistry.node.protocol.consul.model.ConsulJsonObject;
import io.serviceregistry.node.protocol.consul.model.ConsulReadOptions;
import io.serviceregistry.node.protocol.consul.model.ConsulRequest;
import io.serviceregistry.node.protocol.http.RawRequestPath;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Forwards KV, session and event requests to the bridged Consul, so that an application that migrates to the registry keeps its
 * configuration.
 *
 * <p>Consul receives the bridge's token only if access control is enforced, and the caller is an admin or has its own grant that names
 * {@link #NAMESPACE}. Otherwise it receives the caller's Consul token, if there is one, and applies its own ACLs. The bridge's token may
 * write the whole catalog, so this class rebuilds each request from its parsed parts, and no other operation can reach Consul.
 * Thread-safe and non-blocking.
 */
final class ForwardingKvApi implements ConsulKvApi {
    /**
     * The namespace in which grants name the resources {@code kv}, {@code session} and {@code event}. It is separate so that
     * {@code discover:*} does not reveal stored secrets.
     */
    static final String NAMESPACE = AccessRule.CONSUL_BRIDGE;

    /**
     * Limits on concurrent forwarded requests, each of which uses one of the node's reserved file descriptors. Blocking queries and other
     * requests have separate limits, so they cannot starve each other.
     */
    private static final int MAX_BLOCKING_QUERIES = 512;

    private static final int MAX_OTHER_REQUESTS = 128;
    private static final int MAX_PENDING_WRITE_BYTES = 8 << 20;

    private final ConsulForwardingClient consul;
    private final ConsulCatalogCache catalogs;
    private final RegistrationOperations registrations;
    private final Semaphore blockingQueries = new Semaphore(MAX_BLOCKING_QUERIES);
    private final Semaphore otherRequests = new Semaphore(MAX_OTHER_REQUESTS);
    private final Semaphore writeBytes = new Semaphore(MAX_PENDING_WRITE_BYTES);

    ForwardingKvApi(ConsulForwardingClient consul, ConsulCatalogCache catalogs, RegistrationOperations registrations) {
        this.consul = consul;
        this.catalogs = catalogs;
        this.registrations = registrations;
    }

    @Override
    public CompletableFuture<HttpResponse> read(ConsulRequest call) {
        String target = target(call);
        if (call.parameter("index").matches("0*")) {
            return authorizeRead(call)
                    .thenCompose(token -> send(call, target, token, new byte[0]))
                    .thenCompose(response -> unlessStoredHere(call, response));
        }
        long waitMillis = ConsulReadOptions.waitMillis(call.parameter("wait"));
        // Consul adds up to 1/16 of the wait time as jitter.
        Duration timeout = ExternalHttpClient.TIMEOUT.plusMillis(waitMillis + waitMillis / 16);
        return authorizeRead(call)
                .thenCompose(token -> withPermits(
                        blockingQueries,
                        1,
                        MAX_BLOCKING_QUERIES + " blocking queries",
                        () -> send(call, target, token, new byte[0], timeout, () -> authorizeAgain(call, token))))
                .thenCompose(response -> unlessStoredHere(call, response));
    }

    /** Fails instead of reporting a key as absent that was stored in the registry before the bridge was set. */
    private CompletableFuture<HttpResponse> unlessStoredHere(ConsulRequest call, AggregatedHttpResponse response) {
        if (!call.route().equals("kv/") || !response.status().equals(HttpStatus.NOT_FOUND)) {
            return completedFuture(response.toHttpResponse());
        }
        QualifiedName name = new QualifiedName(catalogs.namespace(), call.name());
        boolean prefix = call.has("recurse") || call.has("keys");
        return catalogs.read(call.caller(), ReadConsistencyParameters.LOCAL, permission(AccessVerb.DISCOVER, call))
                .thenApply(authorized -> {
                    // A key sorts before all others that it is a prefix of.
                    if (authorized.readView().view().keys().withPrefix(name).keySet().stream()
                            .limit(1)
                            .anyMatch(key -> (prefix || key.equals(name))
                                    && KeyValueOperations.mayRead(authorized.readView(), key))) {
                        throw new ConsulApiException(
                                500,
                                "Consul lacks this key, but the registry stores it. This node forwards keys to consul.bridge: set kv.enabled: true to serve its own");
                    }
                    return response.toHttpResponse();
                });
    }

    @Override
    public CompletableFuture<HttpResponse> write(ConsulRequest call) {
        String target = target(call);
        boolean transaction = call.route().equals("txn");
        byte[] body =
                transaction ? keyOperations(call) : call.request().content().array();
        RequiredPermission[] needs = (transaction
                        ? Stream.of(AccessVerb.REGISTER, AccessVerb.DISCOVER)
                        : Stream.of(AccessVerb.REGISTER))
                .map(verb -> permission(verb, call))
                .toArray(RequiredPermission[]::new);
        // Keep session ids out of the audit log: knowing an id is enough to release the session's locks.
        String auditText = "forward " + call.request().method() + " /v1/" + call.route()
                + (call.route().startsWith("session") ? "" : call.name()) + " to Consul";
        return withPermits(
                        writeBytes,
                        call.request().content().length(),
                        MAX_PENDING_WRITE_BYTES + " bytes of writes",
                        () -> registrations.forwardWithPermissions(
                                call.caller(),
                                auditText,
                                permissions -> send(call, target, token(call, permissions, needs), body),
                                needs))
                .thenApply(AggregatedHttpResponse::toHttpResponse);
    }

    /**
     * Authorizes a forwarded read, linearizably unless it is a stale read. If access control is not enforced, there are no permissions to
     * confirm, so reads are forwarded even without a quorum. Returns the token for Consul.
     */
    private CompletableFuture<String> authorizeRead(ConsulRequest call) {
        RequiredPermission permission = permission(AccessVerb.DISCOVER, call);
        return catalogs.read(call.caller(), ReadConsistencyParameters.LOCAL, permission)
                .thenCompose(authorized -> authorized.readView().permissions().unenforced() || call.has("stale")
                        ? completedFuture(authorized)
                        : catalogs.read(call.caller(), ReadConsistencyParameters.LINEARIZABLE, permission))
                .thenApply(authorized -> token(call, authorized.readView().permissions(), permission));
    }

    /** Authorizes a blocking query after its wait, during which the caller may have lost the permission or the use of the bridge's token. */
    private CompletableFuture<Void> authorizeAgain(ConsulRequest call, String sentToken) {
        return authorizeRead(call).thenAccept(token -> {
            if (!sentToken.equals(token) && !sentToken.equals(CallerConsulToken.of(call))) {
                throw new ConsulApiException(403, "Permission denied");
            }
        });
    }

    /** Returns the token for Consul, or an empty string for none. A grant to {@code anonymous} never gives the use of the bridge's token. */
    private String token(ConsulRequest call, Permissions permissions, RequiredPermission... needs) {
        Permissions own = permissions.withoutAnonymous();
        boolean granted = !permissions.unenforced()
                && (own.allows(RequiredPermission.MANAGE_GRANTS)
                        || Stream.of(needs).allMatch(need -> allowsByName(own, need)));
        return granted ? consul.bridgeToken() : CallerConsulToken.of(call);
    }

    /** Ignores rules with a wildcard for the namespace. They are meant for services, as in a token for monitoring, and not for Consul's secrets. */
    private static boolean allowsByName(Permissions permissions, RequiredPermission need) {
        AccessVerb verb = Objects.requireNonNull(need.verb());
        return permissions.rules().stream()
                .anyMatch(rule -> rule.namespace().equals(NAMESPACE) && rule.allows(verb, need.scope()));
    }

    private static RequiredPermission permission(AccessVerb verb, ConsulRequest call) {
        String root = call.route().split("/", 2)[0];
        return RequiredPermission.of(verb, new AccessScope(NAMESPACE, root.equals("txn") ? "kv" : root));
    }

    private CompletableFuture<AggregatedHttpResponse> send(
            ConsulRequest call, String target, String token, byte[] body) {
        return withPermits(
                otherRequests,
                1,
                MAX_OTHER_REQUESTS + " requests",
                () -> send(call, target, token, body, ExternalHttpClient.TIMEOUT, () -> completedFuture(true)));
    }

    private CompletableFuture<AggregatedHttpResponse> send(
            ConsulRequest call,
            String target,
            String token,
            byte[] body,
            Duration timeout,
            Supplier<CompletableFuture<?>> beforeBody) {
        call.extendTimeout(timeout.toMillis());
        return consul.send(
                call.request().method(),
                target,
                token,
                body,
                timeout,
                beforeBody,
                call.context().log().whenComplete());
    }

    private static <T> CompletableFuture<T> withPermits(
            Semaphore limit, int permits, String limitText, Supplier<CompletableFuture<T>> request) {
        if (!limit.tryAcquire(permits)) {
            throw new ConsulApiException(
                    429, "A node forwards at most " + limitText + " to the bridged Consul at a time");
        }
        return completedFuture(request)
                .thenCompose(Supplier::get)
                .whenComplete((done, failure) -> limit.release(permits));
    }

    /**
     * Returns the path and query to forward, without the caller's token. Uses the raw path, because spaces and a trailing slash are part of
     * a key.
     */
    private static String target(ConsulRequest call) {
        String path =
                ConsulRoutes.pathAfterV1(RawRequestPath.unescape(call.context().rawPath()));
        String encodedName = path.substring(Math.min(path.length(), call.route().length()));
        // ISO-8859-1 maps each byte to one character, so the key's bytes are preserved.
        List<String> segments = List.of(
                URLDecoder.decode(encodedName.replace("+", "%2B"), ISO_8859_1).split("/", -1));
        if (segments.contains("..") || segments.contains(".")) {
            throw ConsulApiException.invalid("Invalid path: a segment is . or ..");
        }
        QueryParamsBuilder query = call.query().toBuilder();
        call.query().names().stream().filter("token"::equalsIgnoreCase).forEach(query::remove);
        return call.route()
                + segments.stream()
                        .map(segment -> URLEncoder.encode(segment, ISO_8859_1).replace("+", "%20"))
                        .collect(Collectors.joining("/"))
                + (query.isEmpty() ? "" : '?' + query.toQueryString());
    }

    /**
     * Returns the body of a transaction, which must contain only KV operations. Operations on nodes, services or checks would bypass the
     * permissions on services.
     */
    private static byte[] keyOperations(ConsulRequest call) {
        return ConsulResponses.bytes(ConsulJsonObject.list("body", call.json(), (name, operation) -> {
            List<Map.Entry<String, JsonNode>> parts = operation.properties().stream()
                    .filter(part -> !part.getValue().isNull())
                    .toList();
            if (parts.size() != 1 || !parts.get(0).getKey().equalsIgnoreCase("KV")) {
                throw ConsulApiException.invalid(
                        "Only the KV operations of a transaction are forwarded to the bridged Consul");
            }
            return Map.of("KV", parts.get(0).getValue());
        }));
    }
}
