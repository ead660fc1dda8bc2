package io.serviceregistry.node.protocol.ui;

import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServerBuilder;
import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.config.cluster.ClusterTopology;
import io.serviceregistry.node.config.section.OidcConfig;
import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.config.value.NodeTlsMode;
import io.serviceregistry.node.protocol.http.HttpRoutes;
import io.serviceregistry.node.protocol.http.MemberCorsOrigins;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Serves the web UI at {@code /ui/}. Each file has an exact route, so that no path can reach an unlisted resource. */
public final class UiRoutes implements HttpRoutes {
    private static final String ROOT = "/ui/";
    private static final String INDEX = "index.html";

    /** All files of the web UI. A test checks this list against the resource directory. */
    static final List<String> FILES = List.of(
            INDEX,
            "signed-out.html",
            "style.css",
            "icon.svg",
            "api.js",
            "app.js",
            "catalog.js",
            "clock.js",
            "consumer-names.js",
            "dom.js",
            "drafts.js",
            "format.js",
            "groups.js",
            "health.js",
            "history.js",
            "member-sign-out.js",
            "oidc.js",
            "ownership.js",
            "permissions.js",
            "polling.js",
            "quorum.js",
            "route.js",
            "sha256.js",
            "shares.js",
            "sign-in.js",
            "signed-out.js",
            "sse.js",
            "state.js",
            "theme.js",
            "token.js",
            "values.js",
            "watch.js",
            "write.js",
            "view/access.js",
            "view/call-graph.js",
            "view/change-history.js",
            "view/charts.js",
            "view/cluster.js",
            "view/components.js",
            "view/conflict.js",
            "view/consumer-summary.js",
            "view/consumers.js",
            "view/dialog.js",
            "view/drains.js",
            "view/effect.js",
            "view/events.js",
            "view/exact-text.js",
            "view/explanation.js",
            "view/federation.js",
            "view/form-errors.js",
            "view/grant-parts.js",
            "view/hold-forms.js",
            "view/holds.js",
            "view/hosts.js",
            "view/instance.js",
            "view/instances.js",
            "view/key-forms.js",
            "view/locks.js",
            "view/loss-table.js",
            "view/losses.js",
            "view/mirror.js",
            "view/note-fields.js",
            "view/override-forms.js",
            "view/overrides.js",
            "view/overview.js",
            "view/rollout.js",
            "view/search.js",
            "view/service.js",
            "view/services.js",
            "view/session-forms.js",
            "view/shell.js",
            "view/shown-override.js",
            "view/splits.js",
            "view/token-forms.js",
            "view/tokens.js",
            "view/weight-forms.js",
            "view/weights.js",
            "lib/preact/preact.module.js",
            "lib/preact/LICENSE");

    private final ClusterTopology cluster;
    private final NodeTlsMode mode;
    private final Optional<OidcConfig> oidc;

    /** Creates the routes. The Content-Security-Policy lets the web UI connect only to the current members and the identity provider. */
    public UiRoutes(ClusterTopology cluster, NodeTlsMode mode, Optional<OidcConfig> oidc) {
        this.cluster = cluster;
        this.mode = mode;
        this.oidc = oidc;
    }

    @Override
    public void addTo(ServerBuilder server) {
        for (String path : FILES) {
            HttpService service = UiFile.read(path).service(this::contentSecurityPolicy);
            server.service("exact:" + ROOT + path, service);
            if (path.equals(INDEX)) {
                server.service("exact:" + ROOT, service);
            }
        }
        UiFile settings = UiFile.settings(oidc);
        server.service("exact:" + ROOT + settings.path(), settings.service(this::contentSecurityPolicy));
        server.route().get("exact:/ui").build((ctx, request) -> redirectToRoot());
        server.route().get("exact:/").build((ctx, request) -> redirectToRoot());
    }

    private static HttpResponse redirectToRoot() {
        return HttpResponse.of(ResponseHeaders.builder(HttpStatus.TEMPORARY_REDIRECT)
                .set("location", ROOT)
                .build());
    }

    private String contentSecurityPolicy() {
        String members = cluster.members().stream()
                .map(ClusterMember::http)
                .flatMap(Optional::stream)
                .filter(UiRoutes::isValidCspSource)
                .flatMap(address -> MemberCorsOrigins.of(address, mode))
                .map(origin -> " " + origin)
                .collect(Collectors.joining());
        String provider =
                oidc.map(config -> " " + String.join(" ", config.origins())).orElse("");
        return "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'" + members + provider
                + "; img-src 'self' data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'"
                + "; require-trusted-types-for 'script'; trusted-types 'none'";
    }

    /** Returns true if a Content-Security-Policy can list the address. Its syntax does not allow IPv6 addresses. */
    private static boolean isValidCspSource(HostPort address) {
        return address.host().matches("[A-Za-z0-9.-]+");
    }
}
