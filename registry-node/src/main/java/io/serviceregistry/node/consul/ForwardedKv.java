package io.serviceregistry.node.consul;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.JsonNode;
import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.QueryParamsBuilder;
import io.serviceregistry.node.core.access.Need;
import io.serviceregistry.node.core.access.Scope;
import io.serviceregistry.node.core.access.Verb;
import io.serviceregistry.node.http.RawPath;
import io.serviceregistry.node.http.RequestJson;
import io.serviceregistry.node.service.ReadOptions;
import io.serviceregistry.node.service.Registrations;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Forwards KV, session and event requests to the bridged Consul, so that an application that migrates to the registry keeps its
 * configuration.
 *
 * <p>Consul receives the bridge's token, which may write the whole catalog, and never the caller's. Therefore this class checks the
 * caller's permissions and rebuilds each request from its parsed parts, so that no other operation can reach Consul. Thread-safe and
 * non-blocking.
 */
final class ForwardedKv implements KvApi {
    /**
     * The namespace in which grants name the resources {@code kv}, {@code session} and {@code event}. It is separate so that
     * {@code discover:*} does not reveal stored secrets.
     */
    static final String NAMESPACE = "consul-bridge";

    /**
     * Limits on concurrent forwarded requests, each of which uses one of the node's reserved file descriptors. Blocking queries and other
     * requests have separate limits, so they cannot starve each other.
     */
    private static final int MAX_BLOCKING_QUERIES = 512;

    private static final int MAX_OTHER_REQUESTS = 128;
    private static final int MAX_PENDING_WRITE_BYTES = 8 << 20;

    private final ForwardingClient consul;
    private final Catalogs catalogs;
    private final Registrations registrations;
    private final Semaphore blockingQueries = new Semaphore(MAX_BLOCKING_QUERIES);
    private final Semaphore otherRequests = new Semaphore(MAX_OTHER_REQUESTS);
    private final Semaphore writeBytes = new Semaphore(MAX_PENDING_WRITE_BYTES);

    ForwardedKv(ForwardingClient consul, Catalogs catalogs, Registrations registrations) {
        this.consul = consul;
        this.catalogs = catalogs;
        this.registrations = registrations;
    }

    @Override
    public CompletableFuture<HttpResponse> read(Call call) {
        String target = target(call);
        if (call.parameter("index").matches("0*")) {
            return authorizeRead(call)
                    .thenCompose(allowed -> send(call, target, new byte[0]))
                    .thenApply(AggregatedHttpResponse::toHttpResponse);
        }
        long waitMillis = Queries.waitMillis(call.parameter("wait"));
        // Consul adds up to 1/16 of the wait time as jitter.
        Duration timeout = ForwardingClient.TIMEOUT.plusMillis(waitMillis + waitMillis / 16);
        return authorizeRead(call)
                .thenCompose(allowed -> holding(
                        blockingQueries,
                        1,
                        MAX_BLOCKING_QUERIES + " blocking queries",
                        // Authorize again, because the permission may have been revoked during the wait.
                        () -> send(call, target, new byte[0], timeout, () -> authorizeRead(call))))
                .thenApply(AggregatedHttpResponse::toHttpResponse);
    }

    @Override
    public CompletableFuture<HttpResponse> write(Call call) {
        String target = target(call);
        boolean transaction = call.route().equals("txn");
        byte[] body =
                transaction ? keyOperations(call) : call.request().content().array();
        Need[] needs = (transaction ? Stream.of(Verb.REGISTER, Verb.DISCOVER) : Stream.of(Verb.REGISTER))
                .map(verb -> need(verb, call))
                .toArray(Need[]::new);
        // Keep session ids out of the audit log: knowing an id is enough to release the session's locks.
        String what = "forward " + call.request().method() + " /v1/" + call.route()
                + (call.route().startsWith("session") ? "" : call.name()) + " to Consul";
        return holding(
                        writeBytes,
                        call.request().content().length(),
                        MAX_PENDING_WRITE_BYTES + " bytes of writes",
                        () -> registrations.forward(call.caller(), what, () -> send(call, target, body), needs))
                .thenApply(AggregatedHttpResponse::toHttpResponse);
    }

    /**
     * Authorizes a forwarded read, linearizably unless it is a stale read. If access control is not enforced, there are no permissions to
     * confirm, so reads are forwarded even without a quorum.
     */
    private CompletableFuture<Seen> authorizeRead(Call call) {
        Need need = need(Verb.DISCOVER, call);
        return catalogs.read(call.caller(), Catalogs.LOCAL, need)
                .thenCompose(seen -> seen.from().rights().open() || call.has("stale")
                        ? completedFuture(seen)
                        : catalogs.read(call.caller(), ReadOptions.LINEARIZABLE, need));
    }

    private static Need need(Verb verb, Call call) {
        String root = call.route().split("/", 2)[0];
        return Need.of(verb, new Scope(NAMESPACE, root.equals("txn") ? "kv" : root));
    }

    private CompletableFuture<AggregatedHttpResponse> send(Call call, String target, byte[] body) {
        return holding(
                otherRequests,
                1,
                MAX_OTHER_REQUESTS + " requests",
                () -> send(call, target, body, ForwardingClient.TIMEOUT, () -> completedFuture(true)));
    }

    private CompletableFuture<AggregatedHttpResponse> send(
            Call call, String target, byte[] body, Duration timeout, Supplier<CompletableFuture<?>> beforeBody) {
        call.extendTimeout(timeout.toMillis());
        return consul.send(
                call.request().method(),
                target,
                body,
                timeout,
                beforeBody,
                call.context().log().whenComplete());
    }

    private static <T> CompletableFuture<T> holding(
            Semaphore limit, int permits, String most, Supplier<CompletableFuture<T>> request) {
        if (!limit.tryAcquire(permits)) {
            throw new Refusal(429, "A node forwards at most " + most + " to the bridged Consul at a time");
        }
        return completedFuture(request)
                .thenCompose(Supplier::get)
                .whenComplete((done, failure) -> limit.release(permits));
    }

    /**
     * Returns the path and query to forward, without the caller's token. Uses the raw path, because spaces and a trailing slash are part of
     * a key.
     */
    private static String target(Call call) {
        String path = ConsulRoutes.belowV1(RawPath.of(call.context().rawPath()));
        String encodedName = path.substring(Math.min(path.length(), call.route().length()));
        // ISO-8859-1 maps each byte to one character, so the key's bytes are preserved.
        List<String> segments = List.of(
                URLDecoder.decode(encodedName.replace("+", "%2B"), ISO_8859_1).split("/", -1));
        if (segments.contains("..") || segments.contains(".")) {
            throw Refusal.invalid("Invalid path: a segment is . or ..");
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
    private static byte[] keyOperations(Call call) {
        return Answers.bytes(Fields.list("body", RequestJson.read(call.request()), (name, operation) -> {
            List<Map.Entry<String, JsonNode>> parts = operation.properties().stream()
                    .filter(part -> !part.getValue().isNull())
                    .toList();
            if (parts.size() != 1 || !parts.get(0).getKey().equalsIgnoreCase("KV")) {
                throw Refusal.invalid("Only the KV operations of a transaction are forwarded to the bridged Consul");
            }
            return Map.of("KV", parts.get(0).getValue());
        }));
    }
}
