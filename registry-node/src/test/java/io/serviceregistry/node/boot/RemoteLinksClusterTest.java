package io.serviceregistry.node.boot;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.fasterxml.jackson.databind.JsonNode;
import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.node.config.cluster.PortType;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.datadir.LogExporter;
import io.serviceregistry.node.testkit.Shared;
import io.serviceregistry.proto.v1.KeyValueServiceGrpc;
import io.serviceregistry.proto.v1.ListKeysRequest;
import io.serviceregistry.proto.v1.WatchKeysRequest;
import io.serviceregistry.proto.v1.WatchRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import javax.naming.NamingException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Tests the settings of links and the homes of namespaces through a real node. */
class RemoteLinksClusterTest {
    private static final String TOKEN = "a-secret-of-the-remote";
    private static final String HEALTH = "/v1/health/service/at-home";
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    /** Columns: method, path and body. {@code NS} stands for the path of the default namespace. */
    private static final String REQUESTS = """
            POST   NS/services/a/instances {'instance': {'key': {'instance_id': 'i'}}}
            GET    NS/services/a/instances
            PATCH  NS/services/a/instances/i {'weight': 2}
            DELETE NS/services/a/instances/i
            GET    NS/services
            GET    NS/services/a/history
            GET    /v1/changes
            GET    /v1/watch:poll
            GET    /v1/overrides?namespace=default
            PUT    NS/zones/z/override {'status': 'DOWN'}
            POST   NS/sessions {'name': 'a'}
            GET    NS/locks
            GET    NS/keys
            PUT    NS/keys/value {'key': 'a'}
            POST   /register {'serviceName': 'a', 'host': 'h', 'port': 1}
            PUT    /heartbeat/a:h:1
            GET    /discover/a
            GET    /prometheus/sd?namespace=default
            POST   /eureka/apps/a {'app': 'a', 'hostName': 'h', 'ipAddr': '10.0.0.7', 'dataCenterInfo': {'name': 'MyOwn'}}
            PUT    /eureka/apps/a/h
            GET    /eureka/apps
            PUT    /v1/agent/service/register {'Name': 'a'}
            PUT    /v1/catalog/register {'Node': 'h', 'Address': '10.0.0.7', 'Service': {'Service': 'a'}}
            GET    /v1/health/service/a
            GET    /v1/catalog/services
            PUT    /v1/session/create
            PUT    /v1/kv/a 1
            GET    /v1/kv/a
            """;

    @TempDir
    static Path directory;

    private static InProcessCluster nodes;
    private static ClusterHttpClient http;
    private static ClusterHttpClient remoteHttp;
    private static String remoteAddress;
    private static int dnsPort;

    @BeforeAll
    static void start(@Shared SharedNode remote) throws Exception {
        remoteAddress = "127.0.0.1:" + remote.nodes().port("n1", PortType.GRPC);
        remoteHttp = new ClusterHttpClient(remote.nodes());
        dnsPort = FreePorts.find(1).get(0);
        String settings =
                "raft: {snapshot-entries: 100}\neureka: {enabled: true}\nconsul: {enabled: true}\nkv: {enabled: true}\naudit: {file: "
                        + directory.resolve("audit.log") + "}\ndns: {enabled: true, port: " + dnsPort + '}';
        nodes = new InProcessCluster(1, directory, InProcessCluster.QUICK_STOP + settings);
        http = new ClusterHttpClient(nodes);
        awaitReady();
    }

    @AfterEach
    void removeTheLink() throws Exception {
        http.send("DELETE", "n1", "/v1/remotes/west?skip_check=true", "");
    }

    @AfterAll
    static void stop() throws Exception {
        nodes.close();
    }

    @Test
    void linksSurviveASnapshotAndARestartAndNothingShowsTheirToken() throws Exception {
        Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        root.addAppender(log);
        try {
            setRemote("'namespaces': ['links'], 'token': '" + TOKEN + "\\n'");
            for (int i = 0; i < 110; i++) {
                http.ok("PUT", "n1", "/v1/namespaces/filler/zones/z/override", "{\"status\": \"DOWN\"}");
            }
            await().atMost(PATIENCE).until(RemoteLinksClusterTest::hasSnapshot);
            setRemote("'namespaces': ['links', 'more'], 'token': '(hidden)'");
            JsonNode before = http.ok("GET", "n1", "/v1/remotes", "").at("/remotes/0/remote");
            assertThat(before.get("token").asText()).isEqualTo("(hidden)");

            nodes.stop("n1");
            LogExporter.export(nodes.config("n1"), directory.resolve("export"));
            nodes.start("n1");
            awaitReady();

            assertThat(http.ok("GET", "n1", "/v1/remotes", "").at("/remotes/0/remote"))
                    .isEqualTo(before);
            for (String field : List.of(
                    "'namespaces': {'token': '%s'}",
                    "'token': ['%s']", "'token': {'a': '%s'}", "'token': %s", "'token': '%s x'", "'tokn': '%s'")) {
                HttpResponse<String> rejected = http.send("POST", "n1", "/v1/remotes", body(field.formatted(TOKEN)));
                assertThat(rejected.statusCode()).isEqualTo(400);
                assertThat(rejected.body()).doesNotContain("a-secret");
            }
        } finally {
            root.detachAppender(log);
        }
        assertThat(log.list.toString()).doesNotContain(TOKEN);
        assertThat(Files.readString(directory.resolve("audit.log")))
                .contains("set remote west")
                .doesNotContain(TOKEN);
        assertThat(Files.readString(directory.resolve("export"), StandardCharsets.ISO_8859_1))
                .contains("links")
                .doesNotContain(TOKEN);
    }

    @Test
    void storesALinkOnlyIfItsCheckPasses() throws Exception {
        String checked = body("'namespaces': ['links'], 'tls': TLS").replace("true}", "false}");

        assertThat(http.send("POST", "n1", "/v1/remotes", checked.replace("TLS", "true"))
                        .body())
                .contains("REMOTE_CHECK_FAILED", "\"cause\":\"TLS\"");
        assertThat(http.ok("GET", "n1", "/v1/remotes", "").path("remotes")).isEmpty();

        http.ok("POST", "n1", "/v1/remotes", checked.replace("TLS", "false"));
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(http.ok("GET", "n1", "/v1/remotes", "")
                                .at("/remotes/0/mirrors/0/state")
                                .asText())
                        .isEqualTo("MIRROR_STATE_FRESH"));
    }

    @Test
    void everyProtocolNamesTheHomeOfANamespace() throws Exception {
        setRemote("'homeNamespaces': ['default']");

        for (String line :
                REQUESTS.replace("NS", "/v1/namespaces/default").lines().toList()) {
            String[] row = line.split(" +", 3);
            HttpResponse<String> response =
                    http.send(row[0], "n1", row[1], row.length > 2 ? row[2].replace('\'', '"') : "");
            assertThat(response.statusCode()).as(line).isEqualTo(400);
            if (!line.endsWith("/eureka/apps/a/h")) { // the response to a Eureka heartbeat has no body
                assertThat(response.body()).as(line).contains("the cluster west", remoteAddress);
            }
        }
    }

    @Test
    void openWatchesEndWhenTheirNamespaceMoves() throws Exception {
        var keys = KeyValueServiceGrpc.newFutureStub(nodes.channel("n1"));
        long revision =
                keys.listKeys(ListKeysRequest.getDefaultInstance()).get().getRevision();
        var poll = keys.watchKeys(WatchKeysRequest.newBuilder()
                .setNamespace("moving")
                .setAfterRevision(revision)
                .setWaitMillis(25_000)
                .build());
        var watch = nodes.discovery("n1")
                .watch(WatchRequest.newBuilder().setNamespace("moving").build());
        watch.next();

        setRemote("'homeNamespaces': ['moving']");

        assertThatThrownBy(() -> watch.forEachRemaining(message -> {})).hasMessageContaining(remoteAddress);
        assertThatThrownBy(() -> poll.get(15, SECONDS)).hasMessageContaining(remoteAddress);
    }

    @Test
    void consulDnsAndEurekaServeANamespaceFromTheMirrorOfItsHome() throws Exception {
        remoteHttp.ok(
                "POST",
                "n1",
                "/v1/namespaces/default/services/at-home/instances",
                "{'instance': {'key': {'instance_id': 'i'}, 'endpoints': [{'uri': 'http://10.1.0.7:80'}]}}"
                        .replace('\'', '"'));
        setRemote("'namespaces': ['default']");
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(get(HEALTH + "?dc=west").body()).contains("10.1.0.7"));
        var names = block("/v1/catalog/services");
        var health = block(HEALTH);

        setRemote("'namespaces': ['default'], 'homeNamespaces': ['default']");

        assertThat(names.get(15, SECONDS).body()).contains("at-home");
        assertThat(health.get(15, SECONDS).body()).contains("10.1.0.7");
        assertThat(get("/v1/catalog/services").body()).contains("at-home");
        assertThat(get("/eureka/apps").body()).contains("10.1.0.7");
        assertThat(get("/eureka/apps/AT-HOME").body()).contains("10.1.0.7");
        assertThat(ProtocolReader.records(dnsPort, "at-home.service.consul", "A"))
                .containsExactly("10.1.0.7");

        health = block(HEALTH);
        setRemote("'namespaces': ['default']");
        assertThat(health.get(15, SECONDS).statusCode()).isEqualTo(200);
        assertThat(get(HEALTH).body()).doesNotContain("10.1.0.7");
    }

    @Test
    void dnsAndBlockingQueriesFailIfTheHomeIsNotMirrored() throws Exception {
        var names = block("/v1/catalog/services");

        setRemote("'homeNamespaces': ['default']");

        assertThat(names.get(15, SECONDS).body()).contains("the cluster west");
        assertThatThrownBy(() -> ProtocolReader.records(dnsPort, "at-home.service.consul", "A"))
                .isInstanceOf(NamingException.class);
    }

    /** Starts a Consul blocking query at the current index, and returns once a later one with the same index has timed out. */
    private static Future<HttpResponse<String>> block(String path) throws Exception {
        String query = path + "?index="
                + get(path).headers().firstValue("X-Consul-Index").orElseThrow();
        var blocked = HttpClient.newHttpClient()
                .sendAsync(
                        HttpRequest.newBuilder(URI.create(nodes.http("n1") + query))
                                .build(),
                        HttpResponse.BodyHandlers.ofString());
        get(query + "&wait=200ms");
        assertThat(blocked).isNotDone();
        return blocked;
    }

    private static HttpResponse<String> get(String path) throws Exception {
        return http.send("GET", "n1", path, "");
    }

    private static void setRemote(String fields) throws Exception {
        http.ok("POST", "n1", "/v1/remotes", body(fields));
    }

    private static String body(String fields) {
        return ("{'remote': {'name': 'west', 'addresses': ['" + remoteAddress + "'], " + fields
                        + "}, 'skipCheck': true}")
                .replace('\'', '"');
    }

    private static boolean hasSnapshot() {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.anyMatch(file -> file.getFileName().toString().matches("snapshot\\.\\d+_\\d{3,}"));
        } catch (IOException | UncheckedIOException e) {
            return false; // a file was renamed during the listing
        }
    }

    private static void awaitReady() {
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(nodes.status("n1"))
                        .matches(status -> status.getReady() && status.getFeatureLevel() == FeatureLevel.NEWEST));
    }
}
