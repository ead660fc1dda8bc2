package io.serviceregistry.node.protocol.consul;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.serviceregistry.node.api.validation.LockAndKeyValidator;
import io.serviceregistry.node.core.access.RevokeGrant;
import io.serviceregistry.node.core.access.SetClosed;
import io.serviceregistry.node.core.access.SetGrant;
import io.serviceregistry.node.core.kv.ByteValue;
import io.serviceregistry.node.core.kv.KeyOperation;
import io.serviceregistry.node.core.permission.AccessRule;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.testkit.AuthFixtures;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the KV, session and event endpoints with and without a bridge. A mock HTTP server acts as the bridged Consul. */
class ConsulKvApiTest {
    private static final List<String> REQUESTS = List.of(
            "GET kv/a",
            "GET kv/a?index=6",
            "PUT kv/a 1",
            "DELETE kv/a",
            "PUT txn []",
            "GET session/list",
            "PUT session/create",
            "GET event/list",
            "PUT event/fire/a");

    private final BlockingQueue<HttpExchange> forwarded = new LinkedBlockingQueue<>();
    private final HttpServer consul = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    private ConsulApiFixture agent;

    ConsulKvApiTest() throws IOException {
        consul.createContext("/", forwarded::add);
        consul.start();
    }

    @AfterEach
    void close() throws Exception {
        agent.close();
        consul.stop(0);
    }

    @Test
    void aDisabledStoreReportsNoKeyAsAbsent() throws Exception {
        agent = new ConsulApiFixture(Optional.empty(), false);
        for (String line : List.of(
                "GET kv/a",
                "GET kv/?recurse",
                "GET kv/?keys",
                "GET event/list",
                "PUT kv/a 1",
                "PUT txn [{'KV':{'Verb':'get','Key':'a'}}]")) {
            assertThat(agent.send(line)).as(line).startsWith("400").contains("kv.enabled");
        }
    }

    @ParameterizedTest
    @CsvSource({"kv/app/a, 500", "kv/app/?recurse, 500", "kv/app/a?index=7, 500", "kv/app/, 404", "kv/other/?keys, 404"
    })
    void aKeyOfTheRegistryIsNotReportedAsAbsentBecauseConsulLacksIt(String path, int status) throws Exception {
        bridge();
        agent.node.applyAsOperator(LockAndKeyValidator.transaction(
                "default", List.of(new KeyOperation(KeyOperation.Type.SET, "app/a", ByteValue.EMPTY, 0, 0))));

        var response = agent.sendAsync("GET " + path);
        respond(next(), 404, "");

        assertThat(response.join().statusCode()).isEqualTo(status);
    }

    @Test
    void forwardsARequestWithOnlyTheCallersTokenAndReturnsTheResponse() throws Exception {
        bridge();
        var response = agent.sendAsync(
                "GET /_node/h/v1/kv/a%20%C3%BC+;b..c/?recurse&token=mine&separator=/",
                "X-Consul-Token", "other", "Authorization", "Bearer other", "Cookie", "other");
        HttpExchange request = next();
        assertThat(request.getRequestURI().getRawPath()).isEqualTo("/v1/kv/a%20%C3%BC%2B%3Bb..c/");
        assertThat(request.getRequestURI().getQuery().split("&", -1))
                .containsExactlyInAnyOrder("recurse=", "separator=/");
        assertThat(request.getRequestHeaders().get("X-Consul-Token")).containsExactly("mine");
        assertThat(request.getRequestHeaders().values().toString()).doesNotContain("other", "bridge-secret");
        request.getResponseHeaders().add("X-Consul-Token", "bridge-secret");
        respond(request, 200, "v".repeat(100_000));

        assertThat(response.join().body()).hasSize(100_000);
        assertThat(ConsulApiFixture.index(response.join())).isEqualTo(7);
        assertThat(response.join().headers().toString()).contains("sandbox").doesNotContain("bridge-secret");
    }

    @Test
    void withoutAccessControlConsulGetsTheCallersConsulTokenOrNone() throws Exception {
        bridge();
        agent.node.applyAsOperator(AuthFixtures.grant("app", AccessRule.EVERYTHING));
        for (String line : REQUESTS) {
            assertThat(forwardedToken(line)).as(line).isNull();
            assertThat(forwardedToken(line, "X-Consul-Token", "mine")).as(line).isEqualTo("mine");
        }
        assertThat(forwardedToken("GET kv/a?token=", "Authorization", "bearer mine"))
                .isEqualTo("mine");
        assertThat(forwardedToken("GET kv/a", "Authorization", "Basic dXNlcjpwYXNzd29yZA=="))
                .isNull();
        for (String ofTheRegistry : List.of(AuthFixtures.token("app"), "eyJhbGciOiJSUzI1NiJ9.e30.c2lnbmF0dXJl")) {
            assertThat(forwardedToken("GET kv/a", "X-Consul-Token", ofTheRegistry))
                    .isNull();
        }
        assertThat(agent.send("GET kv/a?token=two%0Alines")).isEqualTo("403 ACL not found");
    }

    @Test
    void theBridgesTokenNeedsAGrantOfTheCallerItself() throws Exception {
        bridge();
        List<AccessVerb> verbs = List.of(AccessVerb.DISCOVER, AccessVerb.REGISTER);
        AccessRule rule = new AccessRule(verbs, ForwardingKvApi.NAMESPACE, AccessRule.ALL);
        agent.node.applyAsOperator(
                new SetGrant("anonymous", List.of(rule), null, null, ""),
                AuthFixtures.grant("app", rule),
                AuthFixtures.grant("other", AuthFixtures.rule(AccessVerb.DISCOVER, "*")),
                new SetClosed(true));
        for (String line : REQUESTS) {
            assertThat(forwardedToken(line)).as(line).isNull();
            assertThat(forwardedToken(line, "X-Consul-Token", AuthFixtures.token("other")))
                    .as(line)
                    .isNull();
            assertThat(forwardedToken(line, "X-Consul-Token", AuthFixtures.token("app")))
                    .as(line)
                    .isEqualTo("bridge-secret");
        }

        var waiting = agent.sendAsync("GET kv/a?index=6", "X-Consul-Token", AuthFixtures.token("app"));
        HttpExchange blocked = next();
        agent.node.applyAsOperator(
                new SetGrant("token:app", List.of(AuthFixtures.rule(AccessVerb.DISCOVER, "*")), null, null, ""));
        blocked.sendResponseHeaders(200, -1);
        assertThat(waiting.join().statusCode()).isEqualTo(403);
    }

    @Test
    void aWildcardForTheNamespaceGivesTheBridgesTokenOnlyToAnAdmin() throws Exception {
        bridge();
        List<AccessVerb> verbs = List.of(AccessVerb.DISCOVER, AccessVerb.REGISTER);
        AccessRule everywhere = new AccessRule(verbs, AccessRule.ALL, AccessRule.ALL);
        agent.node.applyAsOperator(
                AuthFixtures.grant("everywhere", everywhere),
                AuthFixtures.grant("prefix", new AccessRule(verbs, "consul-*", AccessRule.ALL)),
                AuthFixtures.grant(
                        "reader",
                        everywhere,
                        new AccessRule(List.of(AccessVerb.DISCOVER), ForwardingKvApi.NAMESPACE, "kv")),
                AuthFixtures.grant("admin", AccessRule.EVERYTHING),
                new SetClosed(true));
        for (String line : REQUESTS) {
            for (String caller : List.of("everywhere", "prefix", "reader", "admin")) {
                boolean granted = caller.equals("admin") || (caller.equals("reader") && line.startsWith("GET kv/"));
                assertThat(forwardedToken(line, "X-Consul-Token", AuthFixtures.token(caller)))
                        .as("%s by %s", line, caller)
                        .isEqualTo(granted ? "bridge-secret" : null);
            }
        }
    }

    @Test
    void writesAreForwardedWithTheirBodies() throws Exception {
        bridge();
        for (String line : List.of(
                "PUT kv/a?cas=0 " + "v".repeat(500_000),
                "DELETE kv/a ",
                "PUT session/create {'TTL':'10s'}",
                "PUT event/fire/deploy now",
                "PUT txn [{'KV':{'Verb':'get','Key':'a'}}]")) {
            var response = agent.sendAsync(line);
            HttpExchange request = next();
            String body = new String(request.getRequestBody().readAllBytes(), UTF_8).replace('"', '\'');
            assertThat(request.getRequestMethod() + ' ' + request.getRequestURI() + ' ' + body)
                    .isEqualTo(line.replaceFirst(" ", " /v1/"));
            respond(request, 409, "conflict");
            assertThat(response.join()).returns(409, HttpResponse::statusCode).returns("conflict", HttpResponse::body);
        }
    }

    @Test
    void doesNotForwardOtherOperations() throws Exception {
        bridge();
        for (String line : List.of(
                "GET kv/../agent/self",
                "GET kv/%2e%2e%2Fagent/self",
                "PUT session/other",
                "PUT txn [{'Service':{'Verb':'delete'}}]",
                "PUT txn [{'KV':{},'node':{'Verb':'delete'}}]")) {
            assertThat(agent.send(line)).as(line).startsWith("400");
        }
        assertThat(forwarded).isEmpty();
    }

    @Test
    void requiresAKvPermissionBeforeAndAfterABlockingQuery() throws Exception {
        bridge();
        agent.node.applyAsOperator(
                AuthFixtures.grant(
                        "services",
                        AuthFixtures.rule(AccessVerb.DISCOVER, "*"),
                        AuthFixtures.rule(AccessVerb.REGISTER, "*")),
                AuthFixtures.grant(
                        "reader", new AccessRule(List.of(AccessVerb.DISCOVER), ForwardingKvApi.NAMESPACE, "kv")),
                AuthFixtures.grant(
                        "writer", new AccessRule(List.of(AccessVerb.REGISTER), ForwardingKvApi.NAMESPACE, "kv")),
                new SetClosed(true));
        assertDenied("", "GET kv/a", "PUT kv/a");
        assertDenied(AuthFixtures.token("services"), "GET kv/a", "PUT kv/a", "GET event/list", "PUT session/create");
        assertDenied(AuthFixtures.token("reader"), "PUT kv/a", "DELETE kv/a", "PUT txn []", "GET session/list");
        assertDenied(AuthFixtures.token("writer"), "GET kv/a", "PUT txn []", "PUT event/fire/a");
        assertThat(forwarded).isEmpty();

        var written = agent.sendAsync("PUT kv/a", "X-Consul-Token", AuthFixtures.token("writer"));
        respond(next(), 200, "true");
        assertThat(written.join().body()).isEqualTo("true");

        var waiting = agent.sendAsync("GET kv/a?index=6", "X-Consul-Token", AuthFixtures.token("reader"));
        HttpExchange blocked = next();
        agent.node.applyAsOperator(new RevokeGrant("token:reader"));
        // The permission check can take seconds, so it runs before the body is read; otherwise hundreds of bodies would
        // wait on the heap.
        blocked.sendResponseHeaders(200, 0);
        blocked.getResponseBody().flush();
        assertThat(waiting.join().statusCode()).isEqualTo(403);
        assertThatIOException().as("the connection is closed").isThrownBy(() -> {
            for (int megabytes = 0; megabytes < 256; megabytes++) {
                blocked.getResponseBody().write(new byte[1 << 20]);
            }
        });
    }

    @Test
    void reportsAConsulFailureAsAnErrorAndNotAsAMissingKey() throws Exception {
        bridge();
        var response = agent.sendAsync("PUT kv/a 1");
        next().close();
        assertThat(response.join().statusCode()).isEqualTo(500);
        assertThat(response.join().body()).contains("bridged Consul").doesNotContain("bridge-secret");
    }

    private void bridge() throws Exception {
        agent = new ConsulApiFixture(Optional.of(
                "http://:bridge-secret@127.0.0.1:" + consul.getAddress().getPort()));
    }

    /** Returns the token with which Consul receives a request, or null if there is none. */
    private String forwardedToken(String line, String... headers) throws Exception {
        var response = agent.sendAsync(line, headers);
        HttpExchange request = next();
        respond(request, 200, "true");
        assertThat(response.join().statusCode()).isEqualTo(200);
        return request.getRequestHeaders().getFirst("X-Consul-Token");
    }

    private void assertDenied(String token, String... lines) {
        for (String line : lines) {
            assertThat(agent.send(line, "X-Consul-Token", token)).as(line).startsWith("403");
        }
    }

    private HttpExchange next() throws InterruptedException {
        return Objects.requireNonNull(forwarded.poll(1, TimeUnit.MINUTES));
    }

    private static void respond(HttpExchange request, int status, String body) throws IOException {
        try (request) {
            request.getResponseHeaders().add("X-Consul-Index", "7");
            request.sendResponseHeaders(status, 0);
            request.getResponseBody().write(body.getBytes(UTF_8));
        }
    }
}
