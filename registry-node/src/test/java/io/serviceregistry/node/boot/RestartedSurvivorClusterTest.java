package io.serviceregistry.node.boot;

import static io.serviceregistry.node.testkit.AuthFixtures.grant;
import static io.serviceregistry.node.testkit.AuthFixtures.hash;
import static io.serviceregistry.node.testkit.AuthFixtures.rule;
import static io.serviceregistry.node.testkit.AuthFixtures.token;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.node.api.cluster.ViewFreshness;
import io.serviceregistry.node.core.access.SetGrant;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.proto.v1.BackupRequest;
import io.serviceregistry.proto.v1.Consistency;
import io.serviceregistry.proto.v1.ReadOptions;
import io.serviceregistry.proto.v1.WatchRequest;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests stale reads on a node that restarted without a majority. Its log ends with a revocation that is not known to be committed. */
class RestartedSurvivorClusterTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String WEB = "/v1/namespaces/default/services/web/instances";
    private static final String LOCAL = "?read.consistency=local";
    private static final ReadOptions LOCAL_READ = ReadOptions.newBuilder()
            .setConsistency(Consistency.CONSISTENCY_LOCAL)
            .build();
    private static final int DNS_PORT = FreePorts.find(1).get(0);
    private static final int NOERROR = 0;
    private static final int SERVFAIL = 2;

    private static InProcessCluster nodes;
    private static ClusterHttpClient http;

    @BeforeAll
    static void restartOneOfTwo(@TempDir Path directory) throws Exception {
        Path operators = Files.writeString(directory.resolve("operators"), "root " + hash("root"));
        String common = InProcessCluster.QUICK_STOP + "auth: {mode: closed, operators: " + operators + "}\n";
        String apis =
                "consul: {enabled: true}\neureka: {enabled: true}\ndns: {enabled: true, port: " + DNS_PORT + "}\n";
        nodes = new InProcessCluster(2, directory, id -> id.equals("n1") ? common + apis : common);
        http = new ClusterHttpClient(nodes);
        ClusterHttpClient root = http.withToken(token("root"));
        await().atMost(TIMEOUT)
                .untilAsserted(() -> root.grant(
                        "n1", new SetGrant("anonymous", List.of(rule(AccessVerb.DISCOVER, "*")), null, null, "")));
        root.grant("n1", grant("kept", rule(AccessVerb.DISCOVER, "*")));
        root.grant("n1", grant("revoked", rule(AccessVerb.DISCOVER, "*")));
        long registeredAt =
                root.ok("POST", "n1", WEB, """
                        {"instance": {"key": {"instance_id": "w1"}, "endpoints": [{"uri": "http://10.0.0.5:80"}],
                                      "lease": {"no_ttl": true}}}""").at("/header/log_index").asLong();
        Path mark = directory.resolve("n1/raft.low-water-mark");
        byte[] markBeforeRevocation =
                await().atMost(TIMEOUT).until(() -> Files.readAllBytes(mark), bytes -> indexIn(bytes) >= registeredAt);
        root.ok("POST", "n1", "/v1/grants:revoke", "{\"who\": \"token:revoked\"}");

        nodes.stopAll();
        Files.write(mark, markBeforeRevocation); // simulates a crash: no final low-water mark and no final snapshot
        deleteSnapshots(directory.resolve("n1"));
        nodes.start("n1");
        await().atMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> http.ok("GET", "n1", WEB + LOCAL, ""));
    }

    @AfterAll
    static void stop() throws Exception {
        nodes.close();
        assertThat(nodes.faults()).isEmpty();
    }

    @Test
    void consumersAreListedAndTheStoppedNodeIsNamed() throws Exception {
        http.withToken(token("kept")).ok("GET", "n1", WEB + LOCAL, "");

        JsonNode response = http.withToken(token("root")).ok("GET", "n1", WEB.replace("instances", "consumers"), "");

        assertThat(response.get("consumers").findValuesAsText("caller"))
                .contains("token:kept")
                .doesNotContain("token:revoked");
        assertThat(response.at("/nodes/1/node_id").asText()).isEqualTo("n2");
        assertThat(response.at("/nodes/1/status").asText()).isEqualTo("CONSUMER_NODE_STATUS_UNREACHABLE");
    }

    @Test
    void aLocalReadIsLabelledAsOfUnknownAge() throws Exception {
        JsonNode response = http.ok("GET", "n1", WEB + LOCAL, "");

        assertThat(response.get("instances")).hasSize(1);
        assertThat(response.at("/header/age_unknown").asBoolean()).isTrue();
        assertThat(response.at("/header/age_millis").asLong()).isEqualTo(ViewFreshness.UNKNOWN_AGE_MILLIS);
    }

    @ParameterizedTest
    @CsvSource({
        "/discover/web?consistency=local, x-registry-age-millis",
        "/prometheus/sd, x-registry-age-millis",
        "/eureka/apps, x-registry-age-millis",
        "/v1/health/service/web?stale, X-Consul-LastContact"
    })
    void everyApiServesItsStaleReads(String path, String ageHeader) throws Exception {
        HttpResponse<String> response = http.send("GET", "n1", path, "");

        assertThat(response.body()).contains("10.0.0.5");
        assertThat(response.headers().firstValueAsLong(ageHeader)).hasValue(ViewFreshness.UNKNOWN_AGE_MILLIS);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/readyz",
                WEB,
                WEB + LOCAL + "&read.max_age_millis=9000000000000",
                WEB + "?read.consistency=at_least&read.min_revision=1",
                "/v1/health/service/web",
                WEB + "/w2" + LOCAL,
                WEB + LOCAL + "&selector=zone%3Dnowhere",
                "/v1/namespaces/default/services/other/instances" + LOCAL,
                "/discover/other?consistency=local",
                "/prometheus/sd?service=other",
                "/eureka/apps/OTHER",
                "/eureka/vips/other",
                "/v1/health/service/other?stale",
                "/v1/catalog/node/other?stale"
            })
    void freshReadsAndEmptyResultsAreRejected(String path) throws Exception {
        HttpResponse<String> response = http.send("GET", "n1", path, "");

        assertThat(response.statusCode()).as(response.body()).isIn(500, 503);
        assertThat(response.body()).contains("has not caught up");
    }

    @Test
    void dnsServesKnownNamesAndFailsOthersWithServfail() throws IOException {
        assertThat(dnsCode("web")).isEqualTo(NOERROR);
        assertThat(dnsCode("api")).isEqualTo(SERVFAIL);
    }

    @Test
    void aWatchIsLabelledAndNeverEmpty() {
        WatchRequest request =
                WatchRequest.newBuilder().setRead(LOCAL_READ).addServices("web").build();
        var watch = nodes.discovery("n1").watch(request);

        assertThat(watch.next().getSnapshot().getInstancesCount()).isEqualTo(1);
        assertThat(watch.next().getSynced().getHeader().getAgeUnknown()).isTrue();
        assertThatThrownBy(() -> nodes.discovery("n1")
                        .watch(request.toBuilder().addServices("other").build())
                        .next())
                .hasMessageContaining("NOT_READY");
    }

    @Test
    void aLocalBackupIsServed() {
        assertThat(nodes.admin("n1")
                        .withInterceptors(AuthFixtures.bearerInterceptor(token("root")))
                        .backup(BackupRequest.newBuilder().setRead(LOCAL_READ).build()))
                .toIterable()
                .isNotEmpty();
    }

    @Test
    void aGrantThatTheTailOfTheLogRevokesIsNotHonoured() throws Exception {
        assertThat(http.withToken(token("kept")).status("GET", "n1", WEB + LOCAL, ""))
                .isEqualTo(200);
        assertThat(http.withToken(token("revoked"))
                        .send("GET", "n1", WEB + LOCAL, "")
                        .body())
                .contains("NOT_READY", "permissions");
    }

    private static int dnsCode(String threeLetters) throws IOException {
        byte[] query = ("\0\1\1\0\0\1\0\0\0\0\0\0\3" + threeLetters + "\7service\6consul\0\0\1\0\1")
                .getBytes(StandardCharsets.US_ASCII);
        DatagramPacket response = new DatagramPacket(new byte[512], 512);
        try (DatagramSocket socket = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            socket.setSoTimeout(Math.toIntExact(TIMEOUT.toMillis()));
            socket.send(new DatagramPacket(query, query.length, InetAddress.getLoopbackAddress(), DNS_PORT));
            socket.receive(response);
        }
        return response.getData()[3] & 0xf;
    }

    /** Returns the higher index of the two copies of the low-water mark. */
    private static long indexIn(byte[] markFile) {
        ByteBuffer bytes = ByteBuffer.wrap(markFile);
        return Math.max(bytes.getLong(16), bytes.getLong(512 + 16));
    }

    private static void deleteSnapshots(Path dataDir) throws IOException {
        try (Stream<Path> files = Files.walk(dataDir)) {
            for (Path file : files.toList()) {
                if (String.valueOf(file.getFileName()).startsWith("snapshot.")) {
                    Files.delete(file);
                }
            }
        }
    }
}
