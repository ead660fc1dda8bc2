package io.serviceregistry.cli.agent.consul.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.checks.HttpProbeSpec;
import io.serviceregistry.checks.ProbeTarget;
import io.serviceregistry.cli.definition.CheckKind;
import io.serviceregistry.cli.definition.DefinitionException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ConsulAgentConfigTest {
    static final String HCL = """
        # The web tier.
        node_name = "web-1" // trailing
        node_meta { rack = "r1", "a.b" = "\\u00e4\\x41\\t" }
        /* several
           lines */
        service {
          name = "web"
          id = "web-1"
          port = 0x50
          tags = ["a", "rule=Host(`x`) ${upper("y")}",]
          meta = { version = 1.10 }
          weights { passing = 5 }
          tagged_addresses "wan" { address = "192.0.2.1"
            port = 8080 }
          check {
            http = "https://user:pw@localhost/health?a=1"
            method = "POST"
            header { X-Probe = ["1", "2"] }
            body = <<-EOT
              {"deep": true}
              EOT
            tls_server_name = "web.example"
            interval = "1m30s"
          }
          checks = [{ id = "alive", args = ["/bin/check", "-v"], interval = "100ms" }]
        }
        check = { name = "disk", ttl = "1.5s", status = "passing" }
        """;
    static final String JSON = """
        {"NodeName": "web-1", "node_meta": {"rack": "r1", "a.b": "äA\\t"},
         "Services": [{"Name": "web", "ID": "web-1", "Port": 80, "Tags": ["a", "rule=Host(`x`) ${upper(\\"y\\")}"],
           "Meta": {"version": "1.10"}, "Weights": {"Passing": 5, "Warning": 1}, "Kind": "", "Connect": null,
           "TaggedAddresses": {"wan": {"Address": "192.0.2.1", "Port": 8080}},
           "Checks": [{"HTTP": "https://user:pw@localhost/health?a=1", "Method": "POST", "Header": {"X-Probe": ["1", "2"]},
                       "Body": "{\\"deep\\": true}\\n", "TLSServerName": "web.example", "Interval": "90s", "TTL": ""},
                      {"CheckID": "alive", "ScriptArgs": ["/bin/check", "-v"], "Interval": "100ms"}]}],
         "checks": [{"Name": "disk", "TTL": "1500ms", "Status": "passing"}]}
        """;

    @Test
    void namedPortsAndTheLocalityReachTheRegistration() {
        ConsulAgentConfig config = ConsulAgentConfig.parse(Path.of("web.hcl"), """
            service {
              name = "web"
              ports = [{ name = "admin", port = 81 }, { name = "http", port = 80, default = true }]
              locality { zone = "eu-1a" }
            }
            """);

        assertThat(config.services().iterator().next().json().toString().replace('"', '\''))
                .contains(
                        "'Address':'','Port':80,",
                        "'Ports':[{'Name':'admin','Port':81,'Default':false},{'Name':'http','Port':80,'Default':true}]",
                        "'Locality':{'Region':'','Zone':'eu-1a'}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"hcl", "crlf", "json"})
    void hclAndJsonDefineTheSame(String form) {
        ConsulAgentConfig config = form.equals("json")
                ? ConsulAgentConfig.parse(Path.of("web.json"), JSON)
                : ConsulAgentConfig.parse(Path.of("web.hcl"), form.equals("crlf") ? HCL.replace("\n", "\r\n") : HCL);

        assertThat(config.nodeName()).isEqualTo("web-1");
        assertThat(config.nodeMeta()).isEqualTo(Map.of("rack", "r1", "a.b", "äA\t"));
        assertThat(config.warnings()).isEmpty();
        assertThat(config.services())
                .singleElement()
                .extracting(service -> service.json().toString().replace('"', '\''))
                .isEqualTo(
                        "{'ID':'web-1','Name':'web','Address':'','Port':80,'EnableTagOverride':false,"
                                + "'Tags':['a','rule=Host(`x`) ${upper(\\'y\\')}'],'Meta':{'version':'1.10'},"
                                + "'TaggedAddresses':{'wan':{'Address':'192.0.2.1','Port':8080}},'Weights':{'Passing':5,'Warning':1}}");
        assertThat(config.checks())
                .extracting(check -> check.id() + " " + check.serviceId() + " " + check.type() + " "
                        + check.schedule().interval() + " " + check.initial())
                .containsExactly(
                        "service:web-1:1 web-1 http PT1M30S CRITICAL",
                        "alive web-1 script PT1S CRITICAL",
                        "disk  ttl PT1S PASSING");
        assertThat(config.checks())
                .extracting(AgentCheckDefinition::kind)
                .containsExactly(
                        new CheckKind.Http(
                                new ProbeTarget("localhost", 443, true, false, "web.example"),
                                new HttpProbeSpec(
                                        "POST",
                                        "/health?a=1",
                                        Map.of("X-Probe", "1, 2", "Authorization", "Basic dXNlcjpwdw=="),
                                        List.of(),
                                        "",
                                        "{\"deep\": true}\n")),
                        new CheckKind.Command(
                                List.of("/bin/check", "-v"), Path.of("").toAbsolutePath()),
                        new CheckKind.Ttl(Duration.ofMillis(1_500)));
    }

    @Test
    void mergesTheFilesOfAFolderInAlphabeticalOrder(@TempDir Path folder) throws IOException {
        Files.writeString(folder.resolve("consul.hcl"), """
            datacenter = "dc1"
            encrypt = "a-secret"
            retry_join = ["provider=aws tag_key=consul"]
            bind_addr = "{{ GetPrivateIP }}"
            node_name = "first"
            node_meta { a = "1" }
            ports { http = 8501, grpc = -1 }
            acl = { enabled = true, tokens = { default = "for-callers" } }
            enable_local_script_checks = true
            services { name = "a" }
            services { name = "b" }
            """);
        Files.writeString(
                folder.resolve("z.json"),
                "\uFEFF{\"node_name\": \"last\", \"node_meta\": {\"b\": \"2\"}, \"service\": {\"name\": \"b\", \"port\": 2}}");
        Files.writeString(folder.resolve("empty.hcl"), "# nothing\n");
        Files.writeString(folder.resolve("consul.env"), "A=b");
        Files.writeString(folder.resolve("z.json.bak"), "{");

        ConsulAgentConfig config = ConsulAgentConfig.read(List.of(folder));

        assertThat(config.services())
                .extracting(service -> service.id() + service.json().get("Port"))
                .containsExactly("a0", "b2");
        assertThat(List.<Object>of(
                        config.nodeName(),
                        config.nodeMeta(),
                        config.address(),
                        config.findHttpPort().orElseThrow(),
                        config.defaultToken()))
                .containsExactly("last", Map.of("a", "1", "b", "2"), "", 8501, "for-callers");
        assertThat(config.localScripts()).isTrue();
        assertThat(config.remoteScripts()).isFalse();
        assertThat(String.join("\n", config.warnings()))
                .contains("not needed: datacenter, encrypt, retry_join", "z.json:1: replaces an earlier service b")
                .doesNotContain("a-secret");
    }

    @Test
    void warnsOfEveryIgnoredSettingAtAnyDepth() {
        ConsulAgentConfig config = ConsulAgentConfig.parse(Path.of("a.hcl"), """
            ports { http = 8080.0, https = 8501 }
            ports { dns = 0 }
            acl { default_policy = "deny", tokens { default = "a", replication = "b" } }
            server = false
            """);

        assertThat(config.findHttpPort()).contains(8080);
        assertThat(config.warnings())
                .containsExactly(
                        "a.hcl: ignoring settings that are not needed: ports.dns, acl.tokens.replication, server",
                        "a.hcl:1: ignoring ports.https changes behavior: the agent's Consul API has no TLS; give its callers an http address",
                        "a.hcl:3: ignoring acl.default_policy changes behavior: Consul's ACLs protect nothing; only the registry's own access control applies");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        data_dir = "d", retry_join = ["a"], limits { http_max_conns_per_client = 9 }, Log_Level = "info" | ``
        watches = [{ type = "key", key = "a", args = ["reload"] }] | watches
        watches = [] | ``
        ports { dns = 53, serf_lan = 8301 } | ports.dns
        ports { dns = -1, grpc = -1 } | ``
        ports { dns = 53 }, ports { dns = -1 } | ``
        Ports { DNS = 53 } | Ports.DNS
        connect { enabled = true, ca_provider = "consul" } | connect.enabled
        connect { enabled = false, ca_provider = "consul" } | ``
        {"tls": [{"defaults": [{"verify_outgoing": true, "tls_min_version": "TLSv1_2"}]}]} | tls.defaults.verify_outgoing
        acl { enabled = false, default_policy = "allow", down_policy = "deny" } | ``
        acl { enabled = true } | acl.enabled
        datacenter = "east" | datacenter
        disable_remote_exec = false | disable_remote_exec
        disable_remote_exec = true | ``
        dns_config { allow_stale = false } | dns_config
        client_addr = "0.0.0.0" | client_addr
        addresses { http = "unix:///run/c.sock" } | addresses.http
        bind_addr = "{{ GetPublicIP }}" | bind_addr
        node_nmae = "a" | node_nmae
        """)
    void onlySettingsThatChangeBehaviorAreLost(String text, String name) {
        assertThat(ConsulAgentConfig.parse(Path.of("a.hcl"), text).lostSettings())
                .extracting(LostConsulSetting::name)
                .isEqualTo(name.isEmpty() ? List.of() : List.of(name));
    }

    @ParameterizedTest
    @ValueSource(strings = {"ports { http = -1 }", "ports { http = 0 }", "addresses { http = \"unix:///run/c.sock\" }"})
    void aFileCanDisableTheHttpPort(String text) {
        ConsulAgentConfig config = ConsulAgentConfig.parse(Path.of("a.hcl"), text);

        assertThat(config.findHttpPort()).isEmpty();
        assertThat(config.warnings()).anyMatch(warning -> warning.contains("--consul-port"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        service {~name = "a"~prot = 80 } | a.hcl:3: the key prot is unknown
        service {~name = "a" | the { of line 1 is not closed
        service { name = web } | needs straight double quotes
        service { name: "web" } | expected = or {
        service { name = "a~" } | a.hcl:1: a string is not closed
        service { name = "a\\d" } | invalid escape
        service { port = 80 } | Missing service name
        service { name = "a", port = 70000 } | 0 to 65535
        service { name = "a", connect { sidecar_service {} } } | Connect is not supported
        check { name = "a", tcp = "db:1" } | Interval must be > 0
        check { name = "a", tcp = "db:1", interval = 10 } | such as 500ms
        check { name = "a", tcp = "db", interval = "1s" } | expected: host:port
        check { name = "a", http = "db/health", interval = "1s" } | expected: a URL
        check { name = "a", htpp = "http://db", interval = "1s" } | the key htpp is unknown
        check { name = "a", tcp = "db:1", ttl = "1s" } | exactly one of
        check { name = "a", script = "true", interval = "1s" } | expected: args
        {"Name": "web", "Port": 80} | like the body of an API request
        """)
    void anErrorNamesItsLineAndCause(String text, String message) {
        assertThatThrownBy(() -> ConsulAgentConfig.parse(Path.of("a.hcl"), text.replace('~', '\n')))
                .isInstanceOf(DefinitionException.class)
                .hasMessageContaining(message);
    }

    @Test
    void aCarriageReturnEndsAComment() {
        assertThat(ConsulAgentConfig.parse(Path.of("a.hcl"), "# web\rservice { name = \"web\" }\r")
                        .services())
                .hasSize(1);
    }

    @Test
    void repeatedListsShareOneLimitSoThatTheSavedFormCanBeReadAgain() {
        String tags = "[" + "1,".repeat(6_000) + "1]";
        ConsulFields fields =
                ConsulFields.ofRequest("{\"Name\": \"a\", \"Tags\": " + tags + ", \"tags\": " + tags + "}");

        assertThatThrownBy(() -> AgentServiceDefinition.read(fields)).hasMessageContaining("tags: 12002 entries");
    }

    @Test
    void aCheckOfARequestCanBeReadAgainFromItsSavedForm() {
        AgentCheckDefinition check = AgentCheckDefinition.read(ConsulFields.ofRequest("""
            {"Name": "rpc", "ServiceID": "a", "GRPC": "[::1]:9000/shop.Cart", "GRPCUseTLS": true, "Interval": 2000000000, "Header": null}"""));

        assertThat(check.kind()).isEqualTo(new CheckKind.Grpc(new ProbeTarget("::1", 9000, true, false), "shop.Cart"));
        assertThat(check.schedule().interval()).hasSeconds(2);
        assertThat(AgentCheckDefinition.read(ConsulFields.ofRequest(check.json())))
                .isEqualTo(check);
    }
}
