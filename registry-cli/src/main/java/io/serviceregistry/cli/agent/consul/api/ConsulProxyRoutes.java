package io.serviceregistry.cli.agent.consul.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.serviceregistry.cli.agent.api.AgentListenAddresses;
import io.serviceregistry.cli.agent.api.BrowserRequestGuard;
import io.serviceregistry.cli.agent.consul.ConsulAgent;
import io.serviceregistry.cli.agent.consul.ConsulNamespaceAgents;
import io.serviceregistry.cli.agent.consul.ConsulRequestException;
import io.serviceregistry.cli.agent.consul.config.AgentCheckDefinition;
import io.serviceregistry.cli.agent.consul.config.AgentServiceDefinition;
import io.serviceregistry.cli.agent.consul.config.ConsulFields;
import io.serviceregistry.cli.agent.consul.upstream.ConsulCredential;
import io.serviceregistry.cli.agent.consul.upstream.ConsulReply;
import io.serviceregistry.cli.agent.consul.upstream.ConsulUpstream;
import io.serviceregistry.cli.agent.consul.upstream.UpstreamRequest;
import io.serviceregistry.cli.definition.DefinitionException;
import io.serviceregistry.client.CheckStatus;
import io.serviceregistry.internal.consul.ConsulHeaders;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Serves the requests that change the agent's own services and checks, and forwards the rest of the Consul API to the registry. */
final class ConsulProxyRoutes {
    /** The paths of the Consul API. A node's port may also serve the REST API, which the agent must not expose. */
    private static final Pattern CONSUL_PATH = Pattern.compile(
            "/v1/(agent|catalog|health|status/(leader|peers)|kv|session|txn|event|connect|acl|config|query|coordinate|operator|snapshot|discovery-chain)(/.*)?");

    private static final Pattern LOCAL_WRITE = Pattern.compile(
            "/v1/agent/(?:(service/register|check/register|maintenance|reload|leave|heartbeat|monitored)/?"
                    + "|(service/(?:deregister|maintenance)|check/(?:deregister|pass|warn|fail|update))(?:/+(.*))?)");
    /** The writes that python-consul 0.7 sends as GET. */
    private static final Pattern LEGACY_GET = Pattern.compile("service/deregister|check/(deregister|pass|warn|fail)");

    private static final Pattern DOT_SEGMENT = Pattern.compile("(?i)/(\\.|%2e){2}(/|%2f|$)");
    private static final List<String> FORWARDED_HEADERS =
            List.of("Accept", "Accept-Encoding", "Cache-Control", "Content-Type", "User-Agent");
    /** The registry's limit for a registration. */
    private static final int MAX_DEFINITION_BYTES = 64 << 10;
    /** Longer than the 10 s after which a node reports a timeout itself. */
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(15);

    private final AgentListenAddresses addresses;
    private final ConsulAgent agent;
    private final ConsulUpstream upstream;
    private final ConsulProxyReads reads;
    private final Runnable onLeave;

    ConsulProxyRoutes(
            AgentListenAddresses addresses,
            ConsulAgent agent,
            ConsulUpstream upstream,
            ConsulProxyReads reads,
            Runnable onLeave) {
        this.addresses = addresses;
        this.agent = agent;
        this.upstream = upstream;
        this.reads = reads;
        this.onLeave = onLeave;
    }

    void serve(HttpRequest request, byte[] body, ConsulProxyConnection connection) {
        try {
            route(request, body, connection);
        } catch (ConsulRequestException e) {
            connection.respond(e.toReply());
        } catch (DefinitionException e) {
            connection.respond(new ConsulReply(400, e.getMessage().replaceFirst("^request: ", "")));
        } catch (IllegalArgumentException e) { // its message quotes the query, which may contain a token
            connection.respond(new ConsulReply(400, "Malformed percent-encoding or Authorization header"));
        }
    }

    private void route(HttpRequest request, byte[] body, ConsulProxyConnection connection) {
        HttpHeaders headers = request.headers();
        BrowserRequestGuard.findBrowserEvidence(addresses, headers).ifPresent(reason -> {
            throw new ConsulRequestException(403, "Permission denied: " + reason);
        });
        if (headers.containsValue("Via", ConsulHeaders.AGENT_VIA, false)) {
            throw new ConsulRequestException(502, "This address belongs to an agent, not to a node of the registry");
        }
        RequestTarget target =
                RequestTarget.parse(request.uri()).withDefaultNamespace(headers.get(ConsulHeaders.NAMESPACE, ""));
        String path = target.path();
        if (path.equals("/")) { // health checks and start-up scripts probe this page
            connection.respond(new ConsulReply(200, "Consul Agent"));
            return;
        }
        if (!CONSUL_PATH.matcher(path).matches() || DOT_SEGMENT.matcher(path).find()) {
            throw new ConsulRequestException(404, "No such path in the Consul API");
        }
        ConsulHeaders.findUnsupportedScope(name -> target.parameters(name).toList(), headers::getAll)
                .ifPresent(error -> {
                    throw new ConsulRequestException(400, error);
                });
        ConsulCredential caller = agent.credential(token(target, headers));
        Matcher write = LOCAL_WRITE.matcher(path);
        if (write.matches()) {
            String operation = write.group(write.group(1) == null ? 2 : 1);
            if (!request.method().equals(HttpMethod.PUT) && !isLegacyGet(request, operation)) {
                throw new ConsulRequestException(405, "method " + request.method() + " not allowed");
            }
            String id = new QueryStringDecoder(Objects.requireNonNullElse(write.group(3), "")).path();
            if (write.group(2) != null && id.isEmpty()) {
                throw new ConsulRequestException(400, "Missing ID");
            }
            Supplier<CompletableFuture<ConsulReply>> change = () -> write(operation, id, target, body, caller);
            connection.respondWith(
                    operation.endsWith("/register")
                            ? () -> agent.rejections().around(() -> fields(body), change)
                            : change);
            return;
        }
        HttpHeaders forwarded = new DefaultHttpHeaders();
        FORWARDED_HEADERS.forEach(name -> forwarded.add(name, headers.getAll(name)));
        UpstreamRequest upstreamRequest = new UpstreamRequest(
                request.method(),
                target.encoded(),
                forwarded,
                body,
                caller,
                ATTEMPT_TIMEOUT,
                ATTEMPT_TIMEOUT.multipliedBy(2));
        if (request.method().equals(HttpMethod.GET)) {
            reads.serve(target, upstreamRequest, connection);
        } else {
            connection.forward(upstream, upstreamRequest);
        }
    }

    private CompletableFuture<ConsulReply> write(
            String operation, String id, RequestTarget target, byte[] body, ConsulCredential caller) {
        ConsulNamespaceAgents agents = agent.namespaces();
        String namespace = target.namespace();
        return switch (operation) {
            case "service/register" -> {
                ConsulFields fields = fields(body);
                String selected = fields.namespace(namespace);
                AgentServiceDefinition service = AgentServiceDefinition.read(fields);
                boolean replace = target.findParameter("replace-existing-checks")
                        .filter(value -> !value.equals("false"))
                        .isPresent();
                yield agents.register(selected, writes -> writes.register(service, replace, caller));
            }
            case "check/register" -> {
                ConsulFields fields = fields(body);
                String selected = fields.namespace(namespace);
                AgentCheckDefinition check = AgentCheckDefinition.read(fields);
                yield agents.changeService(
                        check.serviceId().isEmpty() ? "" : selected,
                        check.serviceId(),
                        writes -> writes.registerCheck(check, caller));
            }
            case "service/deregister" -> agents.changeService(namespace, id, writes -> writes.deregister(id, caller));
            case "check/deregister" ->
                agents.changeCheck(namespace, id, owner -> owner.write(writes -> writes.deregisterCheck(id, caller)));
            case "check/pass" -> report(namespace, id, CheckStatus.PASSING, target.parameter("note"), caller);
            case "check/warn" -> report(namespace, id, CheckStatus.WARNING, target.parameter("note"), caller);
            case "check/fail" -> report(namespace, id, CheckStatus.CRITICAL, target.parameter("note"), caller);
            case "check/update" -> {
                ConsulFields update = fields(body);
                CheckStatus status = update.find("status")
                        .orElseThrow(() -> new ConsulRequestException(400, "Invalid check status: ''"))
                        .status();
                yield report(namespace, id, status, update.text("output"), caller);
            }
            case "maintenance", "service/maintenance" -> {
                String reason = isEnabled(target.parameter("enable")) ? target.parameter("reason") : null;
                yield agents.changeService(
                        id.isEmpty() ? "" : namespace, id, writes -> writes.setMaintenance(id, reason, caller));
            }
            case "reload" -> agent.reload();
            case "leave" ->
                agent.leave(caller).thenApply(reply -> {
                    if (reply.isOk()) {
                        onLeave.run();
                    }
                    return reply;
                });
            default ->
                throw new ConsulRequestException(
                        403, "Permission denied: only the agent reports the health of its node");
        };
    }

    private CompletableFuture<ConsulReply> report(
            String namespace, String id, CheckStatus status, String output, ConsulCredential caller) {
        return agent.namespaces().changeCheck(namespace, id, owner -> owner.report(id, status, output, caller));
    }

    /** Returns true for a write by GET that no web page can have sent: a page cannot set the user agent without a preflight. */
    private static boolean isLegacyGet(HttpRequest request, String operation) {
        HttpHeaders headers = request.headers();
        return request.method().equals(HttpMethod.GET)
                && LEGACY_GET.matcher(operation).matches()
                && headers.get("User-Agent", "").toLowerCase(Locale.ROOT).startsWith("python")
                && Stream.of("Referer", "Sec-Fetch-Site", "Accept-Language").noneMatch(headers::contains);
    }

    /** Returns the caller's token from any of the places where the registry accepts one, or an empty string. */
    private static String token(RequestTarget target, HttpHeaders headers) {
        String authorization = headers.get("Authorization", "").strip();
        String explicit = Stream.of(target.parameter("token"), headers.get("X-Consul-Token", ""))
                .filter(token -> !token.isBlank())
                .findFirst()
                .orElse("");
        if (!explicit.isEmpty()) {
            return explicit.strip();
        }
        if (authorization.matches("(?i)Basic .*")) {
            String pair = new String(
                    Base64.getDecoder()
                            .decode(authorization.substring("Basic ".length()).strip()),
                    UTF_8);
            return pair.substring(pair.indexOf(':') + 1);
        }
        return authorization.matches("(?i)Bearer .*")
                ? authorization.substring("Bearer ".length()).strip()
                : "";
    }

    private static boolean isEnabled(String value) {
        if (!value.matches("(?i)true|false|[10tf]")) {
            throw new ConsulRequestException(400, "Missing or invalid value for enable (expected: true or false)");
        }
        return value.matches("(?i)true|[1t]");
    }

    private static ConsulFields fields(byte[] body) {
        if (body.length > MAX_DEFINITION_BYTES) {
            throw new ConsulRequestException(
                    413, "Request body too large, max size: " + MAX_DEFINITION_BYTES + " bytes");
        }
        if (!ByteBufUtil.isText(Unpooled.wrappedBuffer(body), UTF_8)) {
            throw new ConsulRequestException(400, "Request decode failed: the body is not UTF-8");
        }
        return ConsulFields.ofRequest(new String(body, UTF_8).replaceFirst("^\uFEFF", ""));
    }
}
