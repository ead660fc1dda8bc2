package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.serviceregistry.proto.v1.RegisterRequest;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a node during a migration from Consul: behind a load balancer and bridged to a Consul server. The test fakes both. */
class ConsulMigrationClusterTest {
    private static final HttpClient CLIENT = HttpClient.newHttpClient();

    @TempDir
    private static Path directory;

    private static InProcessCluster nodes;
    private static HttpServer other;

    @BeforeAll
    static void start() throws Exception {
        other = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        other.createContext("/", exchange -> {
            String path = exchange.getRequestURI().getPath();
            exchange.getResponseHeaders().add("Location", path.equals("/node") ? nodes.http("n1") + "/livez" : "/up");
            exchange.sendResponseHeaders(path.equals("/up") ? 204 : 302, -1);
            exchange.close();
        });
        other.createContext("/v1/kv/", exchange -> {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(exchange.getRequestURI().getPath().getBytes(StandardCharsets.UTF_8));
            exchange.close();
        });
        other.start();
        nodes = new InProcessCluster(
                1,
                directory,
                InProcessCluster.QUICK_STOP
                        + """
                auth: {trusted-proxies: [127.0.0.0/8]}
                audit: {file: '%s'}
                checks: {allow: loopback}
                consul: {enabled: true, bridge: 'http://127.0.0.1:%d'}
                """.formatted(
                                directory.resolve("audit"), other.getAddress().getPort()));
        eventually(() -> assertThat(nodes.status("n1").getReady()).isTrue());
    }

    @AfterAll
    static void stop() throws Exception {
        nodes.close();
        other.stop(0);
    }

    @Test
    void hostsBehindATrustedProxyKeepTheirOwnServices() throws Exception {
        for (String host : new String[] {"192.0.2.1", "192.0.2.2"}) {
            send(host, "PUT", "agent/service/register", "{'Name':'web'}");
        }
        send("192.0.2.2, 192.0.2.1", "PUT", "agent/service/deregister/web", "");

        assertThat(get("catalog/service/web")).contains("192.0.2.2").doesNotContain("192.0.2.1");
        assertAudited("\"from\":\"192.0.2.1\",\"what\":\"deregister default/web/192.0.2.1/web\"");
    }

    @Test
    void aTrustedProxyForwardsTheClientAddressForGrpcToo() {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("x-forwarded-for", Metadata.ASCII_STRING_MARSHALLER), "192.0.2.3");
        RegisterRequest.Builder request = RegisterRequest.newBuilder();
        request.getInstanceBuilder().getKeyBuilder().setService("rpc").setInstanceId("r");
        nodes.registration("n1")
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                .register(request.build());

        assertAudited("\"from\":\"192.0.2.3\",\"what\":\"register default/rpc/r\"");
    }

    @Test
    void aCheckFollowsARedirectUnlessItIsDisabledOrTheAddressRulesForbidIt() throws Exception {
        String checks = """
                {'Name':'app','Checks':[{'HTTP':'URL/moved','Interval':'1s'},{'HTTP':'URL/node','Interval':'1s'},
                {'HTTP':'URL/moved','Interval':'1s','DisableRedirects':true,'Status':'passing'}]}""";
        String url = "http://127.0.0.1:" + other.getAddress().getPort();
        send("127.0.0.1", "PUT", "agent/service/register", checks.replace("URL", url));

        eventually(() -> assertThat(get("health/checks/app"))
                .containsSubsequence("HTTP 204", "redirect not probed: the address needs nodes", "HTTP 302"));
    }

    @Test
    void kvIsForwardedToTheBridgedConsulAndWritesAreAudited() throws Exception {
        assertThat(get("kv/config/app/?recurse")).isEqualTo("/v1/kv/config/app/");
        send("192.0.2.4", "PUT", "kv/a", "1");
        assertAudited("\"from\":\"192.0.2.4\",\"what\":\"forward PUT /v1/kv/a to Consul\"");
    }

    @Test
    void aSecondTtlCheckExpiresByItself() throws Exception {
        String checks = "[{'TTL':'1h','Status':'passing'},{'TTL':'100ms'},{'TCP':'127.0.0.1:%d','Interval':'1s'}]";
        send(
                "127.0.0.1",
                "PUT",
                "agent/service/register",
                "{'Name':'jobs','Checks':" + checks.formatted(other.getAddress().getPort()) + '}');
        send("127.0.0.1", "PUT", "agent/check/pass/service:jobs:2", "");

        eventually(() -> assertThat(get("health/checks/jobs"))
                .containsSubsequence("passing", "critical", "TTL expired", "connected"));
    }

    private static void assertAudited(String text) {
        eventually(() -> assertThat(directory.resolve("audit")).content().contains(text));
    }

    private static String get(String path) throws Exception {
        return send("127.0.0.1", "GET", path, "");
    }

    private static String send(String forwardedFor, String method, String path, String body) throws Exception {
        HttpResponse<String> response = CLIENT.send(
                HttpRequest.newBuilder(URI.create(nodes.http("n1") + "/v1/" + path))
                        .header("X-Forwarded-For", forwardedFor)
                        .method(method, HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return response.body();
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().pollDelay(Duration.ZERO).atMost(Duration.ofMinutes(1)).untilAsserted(assertion);
    }
}
