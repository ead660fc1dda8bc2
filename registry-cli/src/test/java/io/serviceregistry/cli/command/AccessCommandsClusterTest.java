package io.serviceregistry.cli.command;

import static io.serviceregistry.cli.agent.TestProcesses.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.cli.agent.AgentProcess;
import io.serviceregistry.cli.command.common.ProcessContext;
import io.serviceregistry.cli.testkit.RecordingTerminal;
import io.serviceregistry.cli.time.SystemCliClock;
import io.serviceregistry.client.ClientTls;
import io.serviceregistry.client.internal.admin.Token;
import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.node.boot.Node;
import io.serviceregistry.node.boot.SharedFederation;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.node.testkit.NodeConfigs;
import io.serviceregistry.node.testkit.RecordingFaultHandler;
import io.serviceregistry.node.testkit.Shared;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the token, certificate, grant and access commands against one real node. */
@Timeout(180)
class AccessCommandsClusterTest {
    private static final String ANA = " --token-file ana.token";

    @TempDir
    private static Path folder;

    private static Node node;
    private static URI metrics;
    private static String address = "";

    @BeforeAll
    static void start() throws Exception {
        run(0, "certs init ~/certs --cluster prod n1=127.0.0.1");
        Files.writeString(folder.resolve("operators"), "\uFEFF# of Notepad, without an end of line");
        run(0, "token new ana --out ~/ana.token --operators ~/operators");
        List<Integer> ports = FreePorts.find(5);
        metrics = URI.create("https://127.0.0.1:" + ports.get(4) + "/metrics");
        address = "127.0.0.1:" + ports.get(0);
        String yaml = """
                cluster:
                  id: prod
                  members: [{id: n1, grpc: "%s", peer: "127.0.0.1:%d", raft: "127.0.0.1:%d", http: "127.0.0.1:%d"}]
                node: {id: n1, data-dir: "~/data"}
                tls: {mode: required, cert: "~/certs/n1/node.pem", key: "~/certs/n1/node.key", ca: "~/certs/ca.pem"}
                auth: {operators: "~/operators"}
                consul: {enabled: true, port: %d}
                """.formatted(address, ports.get(1), ports.get(2), ports.get(4), ports.get(3));
        node = Node.start(NodeConfigs.disposable(yaml.replace("~", folder.toString())), new RecordingFaultHandler());
        await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> run(0, "access close" + ANA));
    }

    @AfterAll
    static void stop() {
        assertThat(node.stop()).isEmpty();
    }

    @Test
    void aQuotaRejectsRegistrationsUntilItIsCleared() {
        String register = "register web -n limited --ttl 1h" + ANA + " --id ";
        run(2, "quota set limited --max-instances 0" + ANA);
        run(0, "quota set limited --max-instances 1 --max-size 1MB" + ANA);
        run(0, register + "a");

        assertThat(run(1, register + "b")).contains("quota of 1 instances", "limited/web");
        assertThat(run(0, "quota list" + ANA)).containsPattern("limited +1 +1 +[0-9.]+ K?i?B +1.0 MiB");
        run(0, "quota clear limited" + ANA);
        run(0, register + "b");
        run(0, "deregister web a -n limited" + ANA);
        run(0, "deregister web b -n limited" + ANA);
    }

    @Test
    void tokenGrantsItsRulesUntilRevokedAndAppearsInTheHistory() throws IOException {
        String pay = " --token-file pay.token";
        assertThat(run(0, "token create pay --allow register:payments --note team --out ~/pay.token" + ANA))
                .doesNotContain("reg_");
        assertThat(Files.getPosixFilePermissions(folder.resolve("pay.token")))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThat(run(1, "token create pay --allow none --out ~/pay.token --force -o json" + ANA))
                .contains("TOKEN_EXISTS");

        run(0, "register payments --id p1" + pay);
        assertThat(run(7, "watch payments" + pay)).contains("token:pay", "DISCOVER");
        assertThat(run(0, "token list" + ANA))
                .containsPattern("token:pay +register:default/payments +- +current +.+ +team");
        assertThat(run(0, "history payments p1" + ANA)).containsPattern("p1 +REGISTERED +token:pay");

        run(0, "token revoke pay" + ANA);
        assertThat(run(7, "cluster status" + pay)).contains("--token-file");
    }

    @Test
    void aRotatedTokenKeepsItsRulesAndListsTheUseOfEachSecret() throws IOException {
        run(0, "token create turn --allow discover:turn --note kept --out ~/turn-1.token" + ANA);
        assertThat(run(0, "token rotate turn --overlap 24h --out ~/turn-2.token" + ANA))
                .contains("expires in 1d")
                .doesNotContain("reg_");

        run(0, "services --token-file turn-1.token");
        eventually()
                .untilAsserted(() -> assertThat(run(0, "token list" + ANA))
                        .containsPattern("token:turn +discover:default/turn +- +current +none recorded +kept")
                        .containsPattern("token:turn +discover:default/turn +.*23h.* +previous +.+ ago +kept"));

        run(0, "token revoke turn --previous" + ANA);
        assertThat(run(0, "token revoke turn --previous" + ANA)).contains("no previous");
        run(7, "whoami --token-file turn-1.token");
        assertThat(run(0, "whoami --token-file turn-2.token")).contains("token:turn", "discover:default/turn");
        eventually()
                .untilAsserted(() -> assertThat(folder.resolve("data/audit.log"))
                        .content()
                        .contains("rotate token:turn, with an overlap of 86400000 ms"));
    }

    @Test
    void aLeadManagesOnlyTheTokensOfItsTeam() throws IOException {
        String lead = " --token-file lead.token";
        run(0, "token create lead --allow admin,register,discover:shop/* --for 30d --out ~/lead.token" + ANA);

        assertThat(run(7, "token create cart --allow register:shop/cart --for 1d" + lead))
                .contains("NAMESPACE.NAME");
        assertThat(run(7, "token create shop.cart --allow operate:shop/cart --for 1d" + lead))
                .contains("rules it has itself");
        assertThat(run(7, "token create shop.cart --allow register:shop/cart" + lead))
                .contains("within 720h", "--for");
        run(0, "token create shop.cart --allow register:shop/cart --for 1d" + lead);
        run(0, "token rotate shop.cart" + lead);
        assertThat(run(0, "token list" + lead)).contains("token:shop.cart").doesNotContain("token:lead");

        Files.writeString(folder.resolve("lead.yaml"), "grants: [{who: 'jwt:me', allow: ['register:shop/*']}]");
        assertThat(run(7, "apply --file ~/lead.yaml --set lead" + lead)).contains("admin");
        run(7, "backup save ~/lead.backup" + lead);
        run(0, "token revoke shop.cart" + lead);
    }

    @Test
    void aBackupJobSavesBackupsButManagesNoToken() {
        String job = " --token-file job.token";
        run(0, "token create job --allow backup --out ~/job.token" + ANA);

        run(0, "backup save ~/job.backup" + job);
        run(7, "token create more --allow backup" + job);
        run(7, "token list" + job);

        run(0, "token revoke job" + ANA);
        run(0, "backup import ~/job.backup --grants token:job" + ANA);
        run(0, "backup save ~/second.backup" + job);
    }

    @Test
    void onlyItsOwnTeamSeesTheConsumersOfAService() throws Exception {
        run(0, "token create ledger --allow register,discover:ledger --out ~/ledger.token" + ANA);
        run(0, "token create billing --allow discover:ledger --out ~/billing.token" + ANA);
        run(0, "register ledger --id l1 --token-file ledger.token");
        run(0, "discover ledger --token-file billing.token");
        run(0, "discover ledger --token-file ledger.token");
        run(7, "discover vault --token-file billing.token");
        run(0, "weight set ledger --all --weight 5" + ANA); // looks up the service, but is no consumer
        run(0, "deregister ledger l1 --token-file ledger.token");

        assertThat(run(0, "consumers ledger --limit 1 --token-file ledger.token"))
                .containsPattern("token:billing +127.0.0.1 +grpc +service +\\w+ ago +n1")
                .contains("n1 started only", "has no instances", "raise --limit")
                .doesNotContain("token:ledger");
        assertThat(run(0, "consumers vault -o json" + ANA))
                .containsPattern("\"complete\" ?: ?false")
                .doesNotContain("billing");
        run(7, "consumers ledger --token-file billing.token");
    }

    @Test
    void onlyItsOwnTeamSeesTheMetricAndTheHistoryOfARemovedService() throws Exception {
        run(0, "token create cart --allow register,discover:cart --out ~/cart.token" + ANA);
        run(0, "token create other --allow register:cart discover:mail --out ~/other.token" + ANA);
        run(0, "register cart --id c1 --ttl 1s --remove-after 0s --token-file cart.token");

        eventually()
                .untilAsserted(
                        () -> assertThat(scrape("cart.token")).contains("cause=\"removed\",service_name=\"cart\""));
        assertThat(scrape("other.token"))
                .contains("registry_services_unavailable")
                .doesNotContain("cart");
        assertThat(run(0, "history cart --token-file cart.token")).containsPattern("c1 +EXPIRED");
        assertThat(run(7, "history cart --token-file other.token")).contains("or REGISTER and DISCOVER");
        run(7, "history mail --token-file other.token");
        run(7, "history mail --token-file cart.token");
    }

    @Test
    @LongForm
    void operatorFindsAZoneOutageAndManagesItsSelfPreservation() throws Exception {
        HttpClient http = httpClient();
        for (int i = 0; i <= 10; i++) {
            String body = """
    {"instance": {"key": {"instance_id": "i%d"}, "zone": "z%d", "lease": {"ttl_millis": 2000},
     "endpoints": [{"uri": "http://127.0.0.7:%d"}]}}""".formatted(i, i / 5, i < 5 ? 80 : 81);
            String path = "/v1/namespaces/outage/services/" + (i < 5 ? "one" : "two") + "/instances";
            HttpRequest request = request(path, "ana.token")
                    .POST(HttpRequest.BodyPublishers.ofString(body))
                    .build();
            assertThat(http.send(request, HttpResponse.BodyHandlers.ofString()).body())
                    .contains("lease_id");
        }
        run(0, "token create one --allow operate:outage/one discover:outage/two --out ~/one.token" + ANA);
        eventually()
                .untilAsserted(() ->
                        assertThat(run(0, "hold list" + ANA)).containsPattern("outage/two +\\w+ +6 +0 +\\d +z1,z2"));

        assertThat(run(0, "losses --zone z0 --limit 2" + ANA))
                .contains("5 leases expired in z0", "2 of 5")
                .containsPattern("Z +outage/one +i4 +z0 +http://127.0.0.7:80 +lease +held");
        assertThat(run(0, "history --zone z2 --since 1h" + ANA))
                .contains("outage/two/i10")
                .doesNotContain("z1");
        assertThat(run(0, "history outage/one --until 2020-01-01T00:00+02:00" + ANA))
                .contains("No changes");
        assertThat(run(0, "history --since 2999-01-01T00:00:00+0200" + ANA)).contains("No changes");
        run(2, "history --since 2020-01-01T00:00" + ANA);
        assertThat(run(7, "hold extend --all --for 2h --token-file one.token")).contains("Skipped outage/two");
        assertThat(run(0, "hold release --zone z0 --dry-run" + ANA)).containsPattern("outage/one +(2h|1h59m)");
        assertThat(run(0, "hold release --zone z1" + ANA)).contains("Skipped outage/two", "Released 0");
        run(2, "hold release" + ANA);
        run(1, "hold extend --zone typo --for 1h" + ANA);
        run(1, "hold release one typo -n outage" + ANA);
        assertThat(run(0, "hold extend outage/one outage/two --for 1h" + ANA)).contains("for 2 services");
        assertThat(scrape("ana.token")).containsPattern("registry_self_preservation_remaining_seconds [1-9]");
        assertThat(run(0, "hold release --zone z0" + ANA)).contains("outage/one", "Released 1 service");
        assertThat(run(0, "hold release --all -n outage" + ANA)).contains("outage/two", "Released 1 service");
        assertThat(run(0, "hold list -n outage" + ANA)).contains("No service");
    }

    private static String scrape(String tokenFile) throws IOException, InterruptedException {
        return httpClient()
                .send(request("/metrics", tokenFile).build(), HttpResponse.BodyHandlers.ofString())
                .body();
    }

    private static HttpRequest.Builder request(String path, String tokenFile) throws IOException {
        String token = Files.readString(folder.resolve(tokenFile)).strip();
        return HttpRequest.newBuilder(metrics.resolve(path)).header("authorization", "Bearer " + token);
    }

    private static HttpClient httpClient() {
        return HttpClient.newBuilder()
                .sslContext(ClientTls.trusting(folder.resolve("certs/ca.pem")).loadSslContext())
                .build();
    }

    @Test
    void debugNeedsOperateOnEverythingAndSavesNoSecret() throws IOException {
        run(0, "token create team --allow operate:* --out ~/team.token" + ANA);
        run(0, "token create sre --allow operate:*/* --out ~/sre.token" + ANA);
        run(
                0,
                "register vault --id v1 --zone z9 --endpoint http://u:hunter2@v1:80"
                        + " --meta password=hunter2 --check db=critical:hunter2" + ANA);
        run(7, "debug ~/debug.zip --token-file team.token");
        run(0, "debug ~/debug.zip --token-file sre.token");
        run(2, "debug ~/debug.zip --token-file sre.token");

        Map<String, String> reports = new TreeMap<>();
        try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(folder.resolve("debug.zip")))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                reports.put(entry.getName(), new String(zip.readAllBytes(), StandardCharsets.UTF_8));
            }
        }
        assertThat(reports.get("n1/status.json")).contains("\"ready\": true");
        assertThat(reports.get("n1/settings.txt")).contains("tls.mode: required");
        assertThat(reports.get("n1/metrics.txt")).contains("registry_raft_term");
        assertThat(reports.get("n1/events.txt")).contains("NODE_STARTED n1");
        assertThat(reports.get("n1/changes.txt")).contains("default/vault/v1 REGISTERED in z9 at http://v1:80");
        assertThat(reports.get("top.txt"))
                .containsPattern("token:team +127.0.0.1 +grpc +GetDiagnostics .* \\(PERMISSION_DENIED\\)");
        assertThat(reports.get("n1/threads.txt")).contains("n1-propose");
        assertThat(reports.toString()).doesNotContain("hunter2", "PRIVATE KEY").doesNotContainPattern("[0-9a-f]{64}");
    }

    @Test
    void grantsWarnOfRulesThatDifferFromConsul() {
        String grant = "grant set jwt:shop --allow ";
        assertThat(run(0, grant + "kv-write:shop/*" + ANA)).contains("'kv-write:default/shop/*'");
        assertThat(run(0, grant + "lock,kv-write:default/shop/*" + ANA)).contains("'lock:default/consul/NODE'");
        assertThat(run(0, grant + "lock,kv-write:shop/* register:shop/*" + ANA)).doesNotContain("Warning", "Note");
    }

    @Test
    void renewedCertificateIdentifiesItsCaller() throws IOException {
        run(2, "certs client ~/certs n1");
        run(0, "certs client ~/certs orders");
        String first = Files.readString(folder.resolve("certs/orders/client.pem"));
        run(0, "certs renew ~/certs");
        run(0, "grant set spiffe://prod/workload/* --allow discover:*/*" + ANA);

        assertThat(folder.resolve("certs/orders/client.pem")).content().isNotEqualTo(first);
        assertThat(run(0, "whoami -o json --cert certs/orders/client.pem --key certs/orders/client.key"))
                .isEqualTo("""
                {"names":["spiffe://prod/workload/orders"],"user":null,"rules":["discover:*/*"],"access":"closed"}
                """);
    }

    @Test
    @LongForm
    void theConsulAgentPassesTokensOnAndDoesNotLendItsCertificate() throws IOException {
        run(0, "certs client ~/certs host");
        run(0, "grant set spiffe://prod/workload/host --allow register:*" + ANA);
        run(0, "token create shop --allow register:shop --out ~/shop.token" + ANA);
        String anonymous = "Host: localhost";
        String shop = anonymous + "\r\nX-Consul-Token: "
                + Files.readString(folder.resolve("shop.token")).strip();
        Files.writeString(
                folder.resolve("db.hcl"),
                "service { name = \"db\", check { ttl = \"1h\" } }\ncheck { name = \"disk\", ttl = \"1h\" }");
        AgentProcess agent = new AgentProcess(
                folder.resolve("agent"),
                List.of(("--address=" + address
                                + " --ca=../certs/ca.pem --cert=../certs/host/client.pem --key=../certs/host/client.key"
                                + " --consul-config=../db.hcl --consul-node=host --consul-port=0 --consul-data-dir=data")
                        .split(" ")));
        try {
            eventually().untilAsserted(() -> run(0, "instance db host/db" + ANA));
            eventually()
                    .untilAsserted(
                            () -> assertThat(agent.call("PUT /v1/agent/service/register", shop, "{'Name': 'shop'}"))
                                    .startsWith("200"));

            eventually()
                    .untilAsserted(() -> assertThat(List.of(
                                    agent.call("GET /v1/catalog/service/db", anonymous, ""),
                                    agent.call("PUT /v1/agent/service/deregister/shop", anonymous, ""),
                                    agent.call("PUT /v1/agent/service/deregister/db", shop, ""),
                                    agent.call("PUT /v1/agent/service/register", shop, "{'Name': 'shop', 'ID': 'db'}"),
                                    agent.call("PUT /v1/agent/check/deregister/disk", shop, ""),
                                    agent.call("PUT /v1/agent/check/pass/service:db", shop, ""),
                                    agent.call("PUT /v1/agent/maintenance?enable=true", shop, ""),
                                    agent.call("PUT /v1/agent/leave", shop, "")))
                            .allMatch(response -> response.startsWith("403")));

            // The registry lets the caller reuse the ids of db for its own service. That gives it no control over db.
            String sameIds =
                    "{'Node': 'host', 'SkipNodeUpdate': true, 'Service': {'Service': 'shop', 'ID': '%s'}, 'Checks': [%s]}";
            assertThat(agent.call("PUT /v1/catalog/register", shop, sameIds.formatted("db", "")))
                    .startsWith("200");
            assertThat(agent.call("PUT /v1/agent/service/maintenance/db?enable=true", shop, ""))
                    .startsWith("403");
            assertThat(agent.call(
                            "PUT /v1/catalog/register",
                            shop,
                            sameIds.formatted("x", "{'CheckID': 'service:db', 'Name': 'c', 'ServiceID': 'x'}")))
                    .startsWith("200");
            assertThat(agent.call("PUT /v1/agent/service/deregister/db", shop, ""))
                    .startsWith("40");
            run(0, "instance db host/db" + ANA);
            run(0, "instance shop host/shop" + ANA);

            run(0, "token create admin --allow register:db --allow register:host --out ~/admin.token" + ANA);
            String admin = anonymous + "\r\nX-Consul-Token: "
                    + Files.readString(folder.resolve("admin.token")).strip();
            for (String path : List.of("check/pass/service:db", "check/deregister/disk", "service/deregister/db")) {
                eventually()
                        .untilAsserted(() -> assertThat(agent.call("PUT /v1/agent/" + path, admin, ""))
                                .startsWith("200"));
            }
        } finally {
            agent.process.destroyForcibly().onExit().join();
        }
    }

    @Test
    void accessCloseRequiresForceIfACallerWouldBeRejected() {
        run(0, "access open" + ANA);
        run(0, "discover ledger");

        assertThat(run(1, "access check" + ANA)).containsPattern("anonymous .*DISCOVER on default/ledger .*refused");
        run(1, "access close" + ANA);
        run(0, "discover ledger");

        run(0, "access close --force" + ANA);
        run(7, "discover ledger");
    }

    @Test
    @LongForm
    void anInvitationExportsOnlyItsServicesAndIsRotatedByRepeatingIt(@Shared SharedFederation clusters)
            throws IOException {
        run(0, "register exported --id e1 -n partner --ttl none" + ANA);
        run(0, "register private --id p1 -n partner --ttl none" + ANA);
        String invite = "federation invite west -n partner --service export* --out ~/invitation --force" + ANA;
        assertThat(run(0, invite)).contains("token:federation-west.1").doesNotContain("reg_");
        assertThat(Files.getPosixFilePermissions(folder.resolve("invitation")))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        Files.copy(folder.resolve("invitation"), folder.resolve("first-invitation"));
        Map<String, String> west = Map.of("REGISTRY_ADDRESSES", clusters.address(SharedFederation.WEST));

        run(0, "federation connect --invitation ~/invitation", west);
        assertThat(run(0, "services -n partner --cluster prod", west))
                .contains("exported")
                .doesNotContain("private");
        run(0, "federation connect prod --priority 2", west); // keeps the token and the CA
        run(0, "certs init ~/other --cluster other n1=127.0.0.1");
        String otherCa = "federation connect prod --remote-ca ~/other/ca.pem";
        assertThat(run(2, otherCa, west)).contains("--remote-token-file");
        assertThat(run(1, otherCa + " --remote-token-file ~/invitation -o json", west))
                .contains("\"cause\":\"TLS\"");

        assertThat(run(0, invite)).contains("Rotated token:federation-west.1. The previous secret expires in 1d");
        run(0, "federation connect --invitation ~/first-invitation", west);
        assertThat(run(0, invite + " --overlap 0s")).contains("The previous secret is revoked");
        run(0, "federation connect --invitation ~/invitation", west);
        assertThat(run(1, "federation connect --invitation ~/first-invitation -o json", west))
                .contains("\"cause\":\"UNAUTHENTICATED\"")
                .doesNotContain("reg_");
        run(0, "federation connect --invitation ~/invitation", west);
        assertThat(run(0, "federation status -o json", west))
                .contains("\"has_token\":true")
                .doesNotContain("reg_");
    }

    @ParameterizedTest
    @ValueSource(strings = {"whoami --token=", "whoami --token-file ", "token revoke ", "token new "})
    void redactsATokenPassedAsTheWrongArgument(String line) {
        String token = Token.generate("bob").text();
        assertThat(run(2, line + token)).doesNotContain(token);
    }

    /** Runs a command, asserts its exit code, and returns its output. {@code ~} stands for the temporary directory. */
    private static String run(int exitCode, String line) {
        return run(exitCode, line, Map.of("REGISTRY_ADDRESSES", address, "REGISTRY_CA", "certs/ca.pem"));
    }

    private static String run(int exitCode, String line, Map<String, String> environment) {
        RecordingTerminal terminal = new RecordingTerminal();
        int actual = RegistryCtl.commandLine(new ProcessContext(
                        environment, null, "registryctl", folder, terminal.terminal(), new SystemCliClock()))
                .execute(Stream.of((line + " --timeout 60s").split(" "))
                        .map(word -> word.replace("~", folder.toString()))
                        .toArray(String[]::new));
        String printed = terminal.out() + terminal.err();
        assertThat(actual).as("%s: %s", line, printed).isEqualTo(exitCode);
        return printed;
    }
}
