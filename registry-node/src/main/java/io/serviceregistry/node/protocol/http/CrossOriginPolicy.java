package io.serviceregistry.node.protocol.http;

import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServerBuilder;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.serviceregistry.internal.ErrorCode;
import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.config.cluster.ClusterTopology;
import io.serviceregistry.node.config.section.WebUiConfig;
import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.config.value.MessageEscaper;
import io.serviceregistry.node.config.value.NodeTlsMode;
import io.serviceregistry.node.config.value.TrustedProxies;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Protects all paths of the HTTP server from the web pages of other sites. The members of {@code cluster} are read again for each request.
 *
 * <p>Browsers send an {@code Origin} header with every write and with cross-origin reads. Other clients do not, and are unaffected.
 *
 * <ul>
 *   <li><b>Writes</b> are accepted only from this node's own origin, with a host that is safe from DNS rebinding: an IP address,
 *       {@code localhost}, or the host of a member. They are also accepted from the origins in {@code ui.origins}, whatever the
 *       {@code Host} header, which a proxy may rewrite. Writes from other origins are rejected without being parsed.
 *   <li><b>Writes with a token</b> to {@code /v1/} are also accepted from the origins of all members, if access control is enforced. The token is
 *       then verified, so a server that has taken over a member's address cannot use a visitor's browser to write as {@code anonymous}.
 *   <li><b>Reads</b> of {@code /v1/} are allowed for the origins of all members, so that the web UI keeps working if its node fails. The
 *       browser withholds the response from any other origin.
 *   <li><b>DNS rebinding</b> makes this node part of a page's own origin, so that its reads have no {@code Origin}. A browser may therefore
 *       use plaintext only with a safe host, or with the host of an entry in {@code ui.origins}. With TLS, the browser has verified the
 *       name against a certificate. Credentials make no exception, because a page can invent some, and an open cluster may ignore them.
 * </ul>
 *
 * <p>A member's request with a token needs a preflight request. No other preflight succeeds, and browser cookies and certificates are never allowed.
 *
 * @param accessEnforced returns true if this node currently rejects invalid tokens
 */
public record CrossOriginPolicy(
        ClusterTopology cluster, NodeTlsMode mode, WebUiConfig ui, BooleanSupplier accessEnforced)
        implements HttpRoutes {
    private static final Set<HttpMethod> SAFE_METHODS =
            Set.of(HttpMethod.GET, HttpMethod.HEAD, HttpMethod.OPTIONS, HttpMethod.TRACE);

    /** The methods with which the page of another member may write. */
    private static final List<String> WRITE_METHODS = List.of("POST", "PUT", "PATCH", "DELETE");

    private static final Pattern BEARER_TOKEN = Pattern.compile("Bearer +\\S+", Pattern.CASE_INSENSITIVE);

    /**
     * Time for which browsers may cache a CORS preflight, instead of their default of 5 s. A removed member gains nothing from it, because
     * every response checks the origin again.
     */
    private static final int PREFLIGHT_SECONDS = 600;

    /** Creates a policy that accepts no writes from the pages of other members. */
    public CrossOriginPolicy(ClusterTopology cluster, NodeTlsMode mode, WebUiConfig ui) {
        this(cluster, mode, ui, () -> false);
    }

    @Override
    public void addTo(ServerBuilder server) {
        server.decorator(this::serve);
    }

    private HttpResponse serve(HttpService path, ServiceRequestContext ctx, HttpRequest request) throws Exception {
        String origin = request.headers().get(HttpHeaderNames.ORIGIN);
        if (ctx.path().startsWith("/v1/")) {
            ctx.addAdditionalResponseHeader(HttpHeaderNames.VARY, HttpHeaderNames.ORIGIN);
            if (origin != null && isAllowedForMembers(request) && isMember(lower(origin))) {
                ctx.setAdditionalResponseHeader(HttpHeaderNames.ACCESS_CONTROL_ALLOW_ORIGIN, origin);
                if (request.method() == HttpMethod.OPTIONS) {
                    return preflightResponse(request);
                }
                if (request.method() != HttpMethod.GET) {
                    return path.serve(ctx, request);
                }
            }
        }
        String authority = request.headers().authority();
        if (origin != null && !SAFE_METHODS.contains(request.method())) {
            return allowsWrite(origin, authority)
                    ? path.serve(ctx, request)
                    : rejection("origin: " + MessageEscaper.quote(origin) + " may not make changes");
        }
        if (authority != null && mayBeRebound(ctx, request) && !allowsPlaintextPage(authority)) {
            return rejection("host: " + MessageEscaper.quote(authority) + " may not be used by a browser without TLS");
        }
        return path.serve(ctx, request);
    }

    /** The TLS connection of a proxy does not count, because the proxy may have accepted plaintext. */
    private static boolean mayBeRebound(ServiceRequestContext ctx, HttpRequest request) {
        return BrowserRequests.mayBeFromPlaintextPage(request.headers())
                && (HttpCallerResolver.session(ctx) == null || request.headers().contains(TrustedProxies.HEADER));
    }

    private static HttpResponse rejection(String problem) {
        String detail = problem
                + " (expected: a page of this node at an IP address, localhost or"
                + " the host name of a member). If this is the address of your load balancer, add it to "
                + WebUiConfig.ORIGINS + " on every node";
        Map<String, String> outcome =
                Map.of(ErrorCode.Outcome.METADATA_KEY, ErrorCode.Outcome.NOT_APPLIED.metadataValue());
        return new ProblemDetails(HttpStatus.FORBIDDEN, "FOREIGN_ORIGIN", detail, outcome).toHttpResponse();
    }

    private boolean isAllowedForMembers(HttpRequest request) {
        boolean isPreflight = request.method() == HttpMethod.OPTIONS;
        String method =
                isPreflight ? requestedMethod(request) : request.method().name();
        return method.equals("GET")
                || (WRITE_METHODS.contains(method)
                        && (isPreflight || hasToken(request))
                        && accessEnforced.getAsBoolean());
    }

    private static String requestedMethod(HttpRequest preflight) {
        return preflight.headers().get(HttpHeaderNames.ACCESS_CONTROL_REQUEST_METHOD, "");
    }

    private static boolean hasToken(HttpRequest request) {
        return BEARER_TOKEN
                .matcher(request.headers().get(HttpHeaderNames.AUTHORIZATION, ""))
                .matches();
    }

    private static HttpResponse preflightResponse(HttpRequest preflight) {
        String method = requestedMethod(preflight);
        return HttpResponse.of(ResponseHeaders.builder(HttpStatus.NO_CONTENT)
                .add(HttpHeaderNames.ACCESS_CONTROL_ALLOW_METHODS, method)
                .add(
                        HttpHeaderNames.ACCESS_CONTROL_ALLOW_HEADERS,
                        method.equals("GET") ? "authorization" : "authorization, content-type")
                .addInt(HttpHeaderNames.ACCESS_CONTROL_MAX_AGE, PREFLIGHT_SECONDS)
                .build());
    }

    /** Returns true if a page from this origin may send writes to this authority ({@code host:port}). */
    boolean allowsWrite(String origin, @Nullable String authority) {
        if (ui.origins().contains(lower(origin))) {
            return true;
        }
        if (authority == null) {
            return false;
        }
        String own = lower(authority);
        String given = lower(origin);
        return (given.equals("http://" + own) || given.equals("https://" + own)) && isTrustedHost(hostOf(own));
    }

    /** Returns true if a browser may read from this authority ({@code host:port}) without TLS. */
    boolean allowsPlaintextPage(String authority) {
        String host = hostOf(lower(authority));
        return isTrustedHost(host)
                || ui.origins().stream().map(CrossOriginPolicy::hostOf).anyMatch(host::equals);
    }

    private boolean isTrustedHost(String host) {
        return isIpAddress(host) || host.equals("localhost") || isMemberHost(host);
    }

    /** Returns the host of an origin or an authority. {@code URI} finds none in a name with an underscore. */
    private static String hostOf(String address) {
        return address.replaceFirst("^https?://", "").replaceFirst(":[0-9]*$", "");
    }

    private boolean isMember(String origin) {
        return members().flatMap(address -> MemberCorsOrigins.of(address, mode)).anyMatch(origin::equals);
    }

    private boolean isMemberHost(String host) {
        return members().anyMatch(address -> lower(address.host()).equals(host));
    }

    private Stream<HostPort> members() {
        return cluster.members().stream().map(ClusterMember::http).flatMap(Optional::stream);
    }

    /** Returns true for an IP address as browsers format it. A host name never ends in a number, so it cannot match. */
    private static boolean isIpAddress(String host) {
        return host.startsWith("[") || host.matches("[0-9]{1,3}(\\.[0-9]{1,3}){3}");
    }

    private static String lower(String text) {
        return text.toLowerCase(Locale.ROOT);
    }
}
