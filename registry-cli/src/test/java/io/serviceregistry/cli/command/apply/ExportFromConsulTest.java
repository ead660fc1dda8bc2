package io.serviceregistry.cli.command.apply;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.serviceregistry.cli.apply.InstanceResource;
import io.serviceregistry.cli.apply.file.ApplyFileReader;
import io.serviceregistry.cli.certs.CertsFolder;
import io.serviceregistry.cli.certs.NodeSubjectAltNames;
import io.serviceregistry.cli.command.RegistryCtl;
import io.serviceregistry.cli.command.common.ProcessContext;
import io.serviceregistry.cli.testkit.ManualClock;
import io.serviceregistry.cli.testkit.RecordingTerminal;
import io.serviceregistry.cli.testkit.StubConsul;
import io.serviceregistry.client.Check;
import io.serviceregistry.client.Probe;
import io.serviceregistry.internal.tls.ClientCertificateAndKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests {@code export --from-consul} with entries and files in the form that Consul 1.7.3 writes. */
class ExportFromConsulTest {
    private static final String EXPORT = "--from-consul URL --service web";
    private static final String HTTP_CHECK =
            "{'CheckID':'c','ServiceID':'w','Type':'http','Definition':{},'Output':'HTTP HEAD http://localhost:81/up?a=1: 200 OK Output: '}";

    @AutoClose
    private final StubConsul consul = new StubConsul();

    private final Map<String, String> environment = new HashMap<>();

    @TempDir
    private Path folder;

    ExportFromConsulTest() throws IOException {}

    @Test
    void takesTheWholeDefinitionOfACheckFromTheAgentsDataDirectory() throws IOException {
        Files.createDirectories(folder.resolve("data/checks/state"));
        Files.writeString(folder.resolve("data/checks/0a1b"), """
            {"Check": {"Node": "a", "CheckID": "c"}, "Token": "a-secret", "Source": "remote", "ChkType": {
              "CheckID": "", "Name": "", "Status": "", "ScriptArgs": null, "HTTP": "https://10.0.0.7:443/up", "Header": {"X-Key": ["k"]},
              "Method": "", "TCP": "", "Interval": 5000000000, "TLSSkipVerify": true, "Timeout": 1000000000, "TTL": 0,
              "FailuresBeforeCritical": 2, "ProxyHTTP": "", "DeregisterCriticalServiceAfter": 0, "OutputMaxSize": 4096}}""");
        consul.setEntries(entry("a", "w", HTTP_CHECK));

        assertThat(export(EXPORT + " --from-consul-data-dir ~/data", 0)).doesNotContain("warning");

        InstanceResource web = exported().get(0);
        assertThat(web.endpoints()).containsExactly("http://10.0.0.7:80", "check-http=https://10.0.0.7:443");
        assertThat(List.<Object>of(
                        web.spec().tags().toString(),
                        web.ownMetadata(),
                        web.spec().weight(),
                        web.spec().zone()))
                .containsExactly("[v1]", Map.of("team", "x"), 300, "z1");
        assertThat(web.spec().checks())
                .extracting(Check::probe)
                .containsExactly(Probe.http("/up")
                        .withEndpoint("check-http")
                        .withMethod("GET")
                        .withHeaders(Map.of("X-Key", "k"))
                        .withSkipVerify(true)
                        .withInterval(Duration.ofSeconds(5))
                        .withTimeout(Duration.ofSeconds(1))
                        .withSuccesses(1)
                        .withFailures(2));
        assertThat(folder.resolve("out/services.yaml")).content().doesNotContain("a-secret");
    }

    @Test
    void takesTheTargetOfACheckFromItsOutputAndSaysWhatIsUnknown() {
        consul.setEntries(entry("a", "w", HTTP_CHECK));

        assertThat(export(EXPORT, 0))
                .contains("only the target of its check c is known", "10.0.0.7 instead of localhost");
        assertThat(exported().get(0).fields().get("check http"))
                .asString()
                .startsWith("HTTP HEAD /up?a=1 at http://10.0.0.7:81, interval 10s");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        'TCP':'10.0.0.7:5432','TCPUseTLS':true | check-tcp=tcp+tls://10.0.0.7:5432
        'HTTP':'https://10.0.0.7:443/up','TLSServerName':'web.example' | check-http=https://10.0.0.7:443/?tls-server-name=web.example
        """)
    void keepsTheTlsOptionsOfACheck(String definition, String endpoint) {
        consul.setEntries(
                entry("a", "w", "{'CheckID':'c','ServiceID':'w','Definition':{'Interval':'5s'," + definition + "}}"));

        assertThat(export(EXPORT, 0)).contains("1 exported");
        assertThat(exported().get(0).endpoints()).containsExactly("http://10.0.0.7:80", endpoint);
    }

    @Test
    void takesTheDefinitionOfAnExternalNodesCheckFromTheCatalog() {
        consul.setEntries(entry(
                "a",
                "w",
                "{'CheckID':'c','ServiceID':'','Definition':{'TCP':'10.0.0.7:5432','Interval':'30s','Timeout':'0s'}}"));

        assertThat(export(EXPORT, 0)).doesNotContain("warning");
        assertThat(exported().get(0).fields().get("check tcp"))
                .asString()
                .startsWith("TCP at tcp://10.0.0.7:5432, interval 30s");
    }

    @Test
    void qualifiesOnlyAmbiguousIdsAndOmitsTheCopiesOfTheBridge() {
        consul.setEntries(
                entry("a", "w", ""),
                entry("b", "w", ""),
                entry("b", "only", ""),
                entry("registry-t-c", "only", "").replace("'zone'", "'registry-bridge'"));

        export(EXPORT, 0);

        assertThat(exported())
                .extracting(each -> each.spec().key().instanceId())
                .containsExactlyInAnyOrder("a:w", "b:w", "only");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        'CheckID':'c','ServiceID':'w','Type':'ttl' | 0 | the cluster cannot run its check c
        'CheckID':'c','ServiceID':'w','Type':'script','Output':'TCP connect a:1: Success' | 0 | the cluster cannot run its check c
        'CheckID':'c','ServiceID':'w','Type':'tcp','Output':'connection refused' | 0 | pass --from-consul-data-dir
        'CheckID':'c','ServiceID':'w','Definition':{'HTTP':'http://a/','Body':'x'} | 0 | the cluster cannot run its check c
        'CheckID':'c','ServiceID':'w','Definition':{'HTTP':'a'} | 0 | must be a URL
        'CheckID':'c','ServiceID':'w','Status':'critical' | 0 | skip instance default/web/w
        'CheckID':'_node_maintenance' | 0 | maintenance mode
        'CheckID':'c','ServiceID':'w','Status':'passing' | 1 | has only a status
        'CheckID':'disk','Type':'script' | 1 | the check disk of its node no longer applies
        'CheckID':'serfHealth' | 1 | stays UP after its host has died
        """)
    void neverDropsACheckSilently(String check, int exported, String message) {
        consul.setEntries(entry("a", "w", '{' + check + '}'));

        assertThat(export(EXPORT, 0)).contains(message, exported + " exported");
    }

    @Test
    void reportsFieldsThatAnInstanceCannotHave() {
        consul.setEntries(
                entry("a", "tagged", "").replace("'v1'", "'urlprefix-/a strip=/a'"),
                entry("a", "racked", "").replace("'zone'", "'rack'"));

        assertThat(export(EXPORT, 0))
                .contains(
                        "tags [urlprefix-/a strip=/a], which are omitted",
                        "node-meta queries for [rack] miss it",
                        "2 exported");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        'Address':'https://shop.example/health' | https://shop.example:80 | its Address has a scheme
        'Address':'192.0.2.4:9100' | http://192.0.2.4:9100 | its Address has a scheme
        'Address':'[fd00::5]' | http://[fd00::5]:80 | 1 exported
        'TaggedAddresses':{'lan_ipv4':{'Address':'10.0.0.7','Port':80},'wan':{'Address':'h','Port':80}} | http://10.0.0.7:80 | tagged addresses [wan]
        'Ports':[{'Name':'a','Port':80,'Default':true}] | http://10.0.0.7:80 | named ports [a]
        'SocketPath':'/run/w','EnableTagOverride':true | http://10.0.0.7:80 | [SocketPath, EnableTagOverride]
        """)
    void exportsWhatTheConsulApiAcceptsAndNamesEachLoss(String fields, String endpoint, String message) {
        consul.setEntries(entry("a", "w", "").replace("'Address':''", fields));

        assertThat(export(EXPORT, 0)).contains(message);
        assertThat(exported().get(0).endpoints()).containsExactly(endpoint);
    }

    @Test
    void encodesAnIdAndNamesEachSkippedEntry() {
        consul.setEntries(
                entry("a", "pg 1", ""),
                entry("a", "proxy", "").replace("'Address':''", "'Kind':'connect-proxy'"),
                entry("a", "nowhere", "").replace("'Address':''", "'Address':'a b'"));

        assertThat(export(EXPORT, 0)).contains("web/proxy: Connect is not supported", "web/nowhere: service address");
        assertThat(exported())
                .extracting(each -> each.spec().key().instanceId())
                .containsExactly("pg%201");
    }

    @Test
    void sendsTheTokenOfTheEnvironment() {
        consul.setEntries(entry("a", "w", ""));
        consul.requireToken("a-secret");
        assertThat(export(EXPORT, 7)).contains("CONSUL_HTTP_TOKEN");

        environment.put("CONSUL_HTTP_TOKEN", "a-secret");
        assertThat(export(EXPORT, 0)).contains("1 exported");
    }

    @Test
    void usesTheTlsSettingsAndTheTokenFileOfTheEnvironment() throws Exception {
        CertsFolder certs = new CertsFolder(folder.resolve("certs"));
        certs.init(List.of(new NodeSubjectAltNames("c", "a", List.of("server.dc1.consul"))), Instant.now());
        ClientCertificateAndKey own = ClientCertificateAndKey.read(certs.certificateOf("a"), certs.keyOf("a"));
        SSLContext tls = ((JdkSslContext) SslContextBuilder.forServer(own.key(), own.chain())
                        .sslProvider(SslProvider.JDK)
                        .trustManager(certs.roots().toFile())
                        .build())
                .context();
        HttpsServer server = HttpsServer.create();
        server.setHttpsConfigurator(new HttpsConfigurator(tls) {
            @Override
            public void configure(HttpsParameters parameters) {
                SSLParameters mutual = tls.getDefaultSSLParameters();
                mutual.setNeedClientAuth(true);
                parameters.setSSLParameters(mutual);
            }
        });
        try (StubConsul secure = new StubConsul(server)) {
            secure.setEntries(entry("a", "w", ""));
            secure.requireToken("a-secret");
            String options = "--service web --from-consul " + secure.url().replace("http://", "");
            environment.put("CONSUL_HTTP_SSL", "true");
            environment.put(
                    "CONSUL_HTTP_TOKEN_FILE",
                    Files.writeString(folder.resolve("token"), "a-secret\n").toString());
            environment.put("CONSUL_CLIENT_CERT", certs.certificateOf("a").toString());
            assertThat(export(options, 2)).contains("both or neither");
            environment.put("CONSUL_CLIENT_KEY", certs.keyOf("a").toString());
            assertThat(export(options, 1)).contains("CONSUL_CACERT").doesNotContain("Exception");
            environment.put("CONSUL_CACERT", certs.roots().toString());
            environment.put("CONSUL_TLS_SERVER_NAME", "other.dc1.consul");
            assertThat(export(options, 1)).contains("CONSUL_TLS_SERVER_NAME");

            environment.put("CONSUL_TLS_SERVER_NAME", "server.dc1.consul");
            assertThat(export(options, 0)).contains("1 exported");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        --from-consul URL | 2 | needs --service
        --from-consul URL --service web --keys a | 2 | no keys or grants
        --from-consul-data-dir ~ | 2 | needs --from-consul
        --from-consul URL --service web --from-consul-data-dir ~ | 2 | the data_dir of a Consul agent
        --from-consul http://:a-secret@127.0.0.1:1 --service web | 2 | belongs in CONSUL_HTTP_TOKEN
        --from-consul URL --service wbe | 3 | has no instance that matches 'wbe'
        """)
    void aMistakeWritesNoFiles(String options, int exitCode, String message) {
        assertThat(export(options, exitCode)).contains(message).doesNotContain("a-secret");
        assertThat(folder.resolve("out")).doesNotExist();
    }

    private static String entry(String node, String id, String checks) {
        return """
            {'Node':{'Node':'%s','Address':'10.0.0.7','Meta':{'consul-network-segment':'','zone':'z1'}},
             'Service':{'Service':'web','ID':'%s','Address':'','Port':80,'Tags':['v1'],'Meta':{'team':'x'},'Weights':{'Passing':3,'Warning':3}},
             'Checks':[%s]}""".formatted(node, id, checks);
    }

    private String export(String options, int exitCode) {
        RecordingTerminal printed = new RecordingTerminal();
        String[] words = Stream.of(("export ~/out --set old " + options).split(" "))
                .map(word -> word.equals("URL") ? consul.url() : word.replace("~", folder.toString()))
                .toArray(String[]::new);
        int code = RegistryCtl.commandLine(new ProcessContext(
                        environment, null, "registryctl", folder, printed.terminal(), new ManualClock()))
                .execute(words);
        assertThat(code).as(printed::err).isEqualTo(exitCode);
        return printed.out() + printed.err();
    }

    private List<InstanceResource> exported() {
        return ApplyFileReader.read(folder.resolve("out"), null).resources().stream()
                .map(InstanceResource.class::cast)
                .toList();
    }
}
