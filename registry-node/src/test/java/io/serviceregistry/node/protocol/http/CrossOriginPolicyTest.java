package io.serviceregistry.node.protocol.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.ResponseHeaders;
import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.config.cluster.ClusterTopology;
import io.serviceregistry.node.config.section.WebUiConfig;
import io.serviceregistry.node.config.value.NodeTlsMode;
import io.serviceregistry.node.testkit.NodeConfigs;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the CORS and CSRF rules for requests from browsers. */
class CrossOriginPolicyTest {
    private static final CrossOriginPolicy POLICY = new CrossOriginPolicy(
            ClusterConfigs.withHttpAddresses(
                    "127.0.0.1:7501", "registry-2.example.com:7501", "[fd00::3]:7501", "registry-4:80"),
            NodeTlsMode.OFF,
            NodeConfigs.with("ui: {origins: 'HTTPS://LB.example.com:443/, http://lb.example.com:8080'}")
                    .ui());

    private final AtomicInteger changes = new AtomicInteger();
    private final AtomicBoolean enforced = new AtomicBoolean();
    private HttpServerFixture http;

    @BeforeEach
    void open() throws Exception {
        http = HttpServerFixture.open(unused -> server -> {
            new CrossOriginPolicy(POLICY.cluster(), POLICY.mode(), POLICY.ui(), enforced::get).addTo(server);
            server.route().post("/v1/grants").build((ctx, request) -> HttpResponse.of("written"));
            server.route().get("/v1/status").build((ctx, request) -> HttpResponse.of("read"));
            server.route().get("/v1/gone").build((ctx, request) -> HttpResponse.of(HttpStatus.NOT_FOUND));
            server.route().get("/metrics").build((ctx, request) -> HttpResponse.of("read"));
            server.route().post("/register").build((ctx, request) -> {
                changes.incrementAndGet();
                return HttpResponse.of(ResponseHeaders.builder(HttpStatus.OK)
                        .add(HttpHeaderNames.VARY, "accept")
                        .build());
            });
        });
    }

    @AfterEach
    void close() throws Exception {
        http.close();
    }

    @Test
    void allowedOriginsFollowMembershipChanges() {
        List<ClusterMember> now = new ArrayList<>(
                ClusterConfigs.withHttpAddresses("old.example:7501").members());
        CrossOriginPolicy rules = new CrossOriginPolicy(
                new ClusterTopology() {
                    @Override
                    public String id() {
                        return "local";
                    }

                    @Override
                    public List<ClusterMember> members() {
                        return now;
                    }
                },
                NodeTlsMode.OFF,
                WebUiConfig.DEFAULT);
        assertThat(rules.allowsWrite("http://old.example:7501", "old.example:7501"))
                .isTrue();
        assertThat(rules.allowsWrite("http://new.example:7501", "new.example:7501"))
                .isFalse();
        now.clear();
        now.addAll(ClusterConfigs.withHttpAddresses("new.example:7501").members());
        assertThat(rules.allowsWrite("http://old.example:7501", "old.example:7501"))
                .isFalse();
        assertThat(rules.allowsWrite("http://new.example:7501", "new.example:7501"))
                .isTrue();
    }

    @ParameterizedTest
    @CsvSource(
            nullValues = "-",
            value = {
                // origin, requested authority, whether a write is allowed
                "http://127.0.0.1:7501, 127.0.0.1:7501, true",
                "https://127.0.0.1:7501, 127.0.0.1:7501, true",
                "http://10.9.8.7:7501, 10.9.8.7:7501, true",
                "http://[fd00::3]:7501, [fd00::3]:7501, true",
                "http://localhost:7501, localhost:7501, true",
                "http://LOCALHOST:7501, localhost:7501, true",
                "http://registry-2.example.com:7501, registry-2.example.com:7501, true",
                "http://registry-2.example.com:8080, registry-2.example.com:8080, true",
                "http://registry-4, registry-4, true",
                // another node, port or scheme
                "http://127.0.0.1:7502, 127.0.0.1:7501, false",
                "http://registry-2.example.com:7501, 127.0.0.1:7501, false",
                "http://127.0.0.1, 127.0.0.1:7501, false",
                "ftp://127.0.0.1:7501, 127.0.0.1:7501, false",
                // ui.origins: the scheme, host and port must all match, but a proxy may rewrite the authority
                "https://lb.example.com, lb.example.com, true",
                "https://lb.example.com, 127.0.0.1:7501, true",
                "http://lb.example.com:8080, lb.example.com:8080, true",
                "http://lb.example.com, lb.example.com, false",
                "https://lb.example.com:8080, lb.example.com:8080, false",
                "https://a.lb.example.com, a.lb.example.com, false",
                "https://lb.example.com.evil.example, lb.example.com.evil.example, false",
                "https://evil.example, lb.example.com, false",
                // DNS rebinding and other foreign hosts
                "http://rebound.example:7501, rebound.example:7501, false",
                "http://127.0.0.1.example:7501, 127.0.0.1.example:7501, false",
                "http://localhost.example:7501, localhost.example:7501, false",
                "http://evil.example, 127.0.0.1:7501, false",
                "http://a@127.0.0.1:7501, 127.0.0.1:7501, false",
                // sandboxed page, local file, malformed origins
                "null, 127.0.0.1:7501, false",
                "null, null, false",
                "'', '', false",
                "http://, '', false",
                "http://%, %, false",
                "http://127.0.0.1:7501, -, false",
            })
    void allowsWritesOnlyFromOwnOrigin(String origin, String authority, boolean allowed) {
        assertThat(POLICY.allowsWrite(origin, authority)).isEqualTo(allowed);
    }

    @ParameterizedTest
    @CsvSource({
        "10.9.8.7:7501, true",
        "[fd00::9]:7501, true",
        "[::1], true",
        "LOCALHOST:8080, true",
        "registry-2.example.com:7501, true",
        "lb.example.com, true",
        "lb.example.com:8080, true",
        "rebound.example:7501, false",
        "under_score.example:7501, false",
        "127.0.0.1.example:7501, false",
        "localhost.example, false",
        "a.lb.example.com, false",
        "lb.example.com.evil.example, false",
        "'', false",
    })
    void allowsAPageWithoutTlsOnlyAtAKnownHost(String authority, boolean allowed) {
        assertThat(POLICY.allowsPlaintextPage(authority)).isEqualTo(allowed);
    }

    @ParameterizedTest
    @CsvSource({
        "http://127.0.0.1:7501, true",
        "http://registry-2.example.com:7501, true",
        "http://[fd00::3]:7501, true",
        "http://registry-4, true",
        "https://127.0.0.1:7501, false",
        "http://127.0.0.1:7502, false",
        "http://localhost:7501, false",
        "http://evil.example, false",
        "https://lb.example.com, false",
        "null, false",
    })
    void allowsReadsFromMemberOrigins(String origin, boolean allowed) throws Exception {
        for (String path : new String[] {"/v1/status", "/v1/gone", "/v1/nothing"}) {
            var response = http.send(http.request(path).header("origin", origin));
            assertThat(response.headers().firstValue("access-control-allow-origin"))
                    .as(path)
                    .isEqualTo(allowed ? Optional.of(origin) : Optional.empty());
            assertThat(response.headers().allValues("vary")).as(path).contains("origin");
            assertThat(response.headers().firstValue("access-control-allow-credentials"))
                    .isEmpty();
        }
        var elsewhere = http.send(http.request("/metrics").header("origin", origin));
        assertThat(elsewhere.headers().firstValue("access-control-allow-origin"))
                .isEmpty();
    }

    @Test
    void rejectsCrossOriginWriteBeforeItsHandlerRuns() throws Exception {
        var rejected = http.send(http.request("/register")
                .header("origin", "http://evil.example")
                .POST(BodyPublishers.ofString("{}")));
        assertThat(rejected.statusCode()).isEqualTo(403);
        assertThat(http.json(rejected).get("reason").asText()).isEqualTo("FOREIGN_ORIGIN");
        assertThat(http.json(rejected).get("detail").asText()).contains("http://evil.example", "ui.origins");
        assertThat(http.json(rejected).get("particulars").get("outcome").asText())
                .isEqualTo("not_applied");
        assertThat(changes).hasValue(0);
    }

    @Test
    void acceptsWriteFromOwnOriginOrWithoutOrigin() throws Exception {
        String own = "http://127.0.0.1:" + http.port();
        var byPage = http.request("/register").header("origin", own).POST(BodyPublishers.noBody());
        assertThat(http.send(byPage).statusCode()).isEqualTo(200);
        var byProgram = http.request("/register").POST(BodyPublishers.noBody());
        assertThat(http.send(byProgram).statusCode()).isEqualTo(200);
        assertThat(changes).hasValue(2);
    }

    @Test
    void allowsPreflightForReadWithTokenFromMemberOrigin() throws Exception {
        var response = http.send(preflight("http://127.0.0.1:7501", "GET", "/v1/status"));
        assertThat(response.statusCode()).isEqualTo(204);
        assertThat(response.headers().map())
                .containsEntry("access-control-allow-origin", List.of("http://127.0.0.1:7501"))
                .containsEntry("access-control-allow-methods", List.of("GET"))
                .containsEntry("access-control-allow-headers", List.of("authorization"))
                .doesNotContainKey("access-control-allow-credentials");
    }

    @ParameterizedTest
    @CsvSource({
        "http://127.0.0.1:7501, PUT, /v1/status",
        "http://127.0.0.1:7501, POST, /v1/status",
        "http://127.0.0.1:7501, GET, /metrics",
        "https://127.0.0.1:7501, GET, /v1/status",
        "http://evil.example, GET, /v1/status",
        "null, GET, /v1/status",
    })
    void rejectsAllOtherPreflights(String origin, String method, String path) throws Exception {
        var response = http.send(preflight(origin, method, path));
        assertThat(response.statusCode()).isIn(403, 405);
        assertThat(response.headers().map().keySet()).noneMatch(name -> name.startsWith("access-control-"));
    }

    @ParameterizedTest
    @CsvSource({
        // origin, path, Authorization, whether access control is enforced, whether the write is allowed
        "http://registry-4, /v1/grants, Bearer reg_a_b, true, true",
        "http://registry-4, /v1/grants, Bearer reg_a_b, false, false",
        "http://registry-4, /v1/grants, , true, false",
        "http://registry-4, /v1/grants, '', true, false",
        "http://registry-4, /v1/grants, Bearer, true, false",
        "http://registry-4, /v1/grants, Basic YTpi, true, false",
        "http://registry-4, /register, Bearer reg_a_b, true, false",
        "http://registry-4:8080, /v1/grants, Bearer reg_a_b, true, false",
        "http://evil.example, /v1/grants, Bearer reg_a_b, true, false",
        "null, /v1/grants, Bearer reg_a_b, true, false",
    })
    void acceptsAWriteFromAnotherMemberOnlyWithATokenThatWillBeVerified(
            String origin, String path, String authorization, boolean isEnforced, boolean allowed) throws Exception {
        enforced.set(isEnforced);
        var request = http.request(path).header("origin", origin).POST(BodyPublishers.noBody());
        var response = http.send(authorization == null ? request : request.header("authorization", authorization));

        assertThat(response.statusCode()).isEqualTo(allowed ? 200 : 403);
        assertThat(response.headers().firstValue("access-control-allow-origin"))
                .isEqualTo(allowed ? Optional.of(origin) : Optional.empty());
    }

    @Test
    void allowsPreflightForWriteOnlyFromMemberOriginIfAccessControlIsEnforced() throws Exception {
        enforced.set(true);

        assertThat(http.send(preflight("http://registry-4", "DELETE", "/v1/grants"))
                        .headers()
                        .map())
                .containsEntry("access-control-allow-methods", List.of("DELETE"))
                .containsEntry("access-control-allow-headers", List.of("authorization, content-type"))
                .doesNotContainKey("access-control-allow-credentials");
        assertThat(http.send(preflight("http://evil.example", "DELETE", "/v1/grants"))
                        .statusCode())
                .isIn(403, 405);
    }

    private HttpRequest.Builder preflight(String origin, String method, String path) {
        return http.request(path)
                .header("origin", origin)
                .header("access-control-request-method", method)
                .header("access-control-request-headers", "authorization")
                .method("OPTIONS", BodyPublishers.noBody());
    }
}
