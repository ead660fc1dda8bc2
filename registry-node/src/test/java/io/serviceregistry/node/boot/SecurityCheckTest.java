package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.NodeConfigLoader;
import io.serviceregistry.node.fault.ExitCode;
import io.serviceregistry.node.fault.StartException;
import io.serviceregistry.node.testkit.RecordingFaultHandler;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SecurityCheckTest {
    private static final String FILES = "cert: c, key: k, ca: a";
    private static final String TLS = "tls: {mode: required, " + FILES + "}\n";
    private static final String AUTH = "auth: {mode: closed, operators: o}\n";

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        192.0.2.1 |         |                                                          | 192.0.2.1:7401 is not a loopback address, so the node needs tls.mode: required and auth.mode: closed.
        127.0.0.1 | 0.0.0.0 |                                                          | 0.0.0.0:7401 is not a loopback address
        ::1       | ::      |                                                          | [::]:7401 is not a loopback address
        192.0.2.1 |         | tls: {mode: off}; auth: {mode: open}                     | 192.0.2.1:7401 is not
        192.0.2.1 |         | auth: {mode: closed, operators: o}                       | so the node needs tls.mode: required.
        192.0.2.1 |         | tls: {mode: required, FILES}                             | so the node needs auth.mode: closed.
        192.0.2.1 |         | tls: {mode: prefer, FILES}; auth: {mode: closed, operators: o} | so the node needs tls.mode: required.
        127.0.0.1 |         | tls: {FILES}                                             | tls.cert is set
        127.0.0.1 |         | auth: {operators: o}                                     | auth.operators is set
        127.0.0.1 |         | auth: {jwt-issuer: "https://i", jwt-audience: a, jwt-keys: k} | a JWT issuer is set
        127.0.0.1 |         | consul: {enabled: true, bridge: "http://:s3cret@c:8500"} | consul.bridge has a token
        127.0.0.1 |         | eureka: {enabled: true, peers: "http://u:s3cret@e/eureka"} | eureka.peers has a password
        """)
    void aNodeThatNeedsSecurityStartsWithoutItOnlyIfItIsDeclaredInsecure(
            String host, String bindHost, String settings, String cause) {
        String yaml = settings == null ? "" : settings.replace("FILES", FILES).replace("; ", "\n") + '\n';
        Map<String, String> bind = bindHost == null ? Map.of() : Map.of("REGISTRY_NODE_BIND_HOST", bindHost);

        assertThatThrownBy(() -> Node.start(config(host, yaml, bind), new RecordingFaultHandler()))
                .isInstanceOfSatisfying(
                        StartException.class, e -> assertThat(e.exitCode()).isEqualTo(ExitCode.CONFIG))
                .hasMessageContainingAll(cause, "registryctl cluster init", "insecure: true", "REGISTRY_INSECURE=true")
                .hasMessageNotContaining("s3cret");
        assertThat(directory).isEmptyDirectory();
        assertPasses(config(host, yaml + "insecure: true", bind));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        trusted-proxies: [10.0.0.0/8, 0.0.0.0/0] |                                                          | auth.trusted-proxies includes all
        proxy-protocol-sources: "::/0"           |                                                          | auth.proxy-protocol-sources includes all
        trusted-proxies: 10.0.0.0/8              | consul: {enabled: true, bridge: "http://:s3cret@c:8500"} | plaintext to http://c:8500
        trusted-proxies: 10.0.0.0/8              | eureka: {enabled: true, peers: "http://u:s3cret@e"}      | plaintext to http://e:80
        """)
    void aSecureNodeRejectsSettingsThatUndoItsSecurity(String auth, String more, String problem) {
        String yaml = TLS + AUTH.replace("}", ", " + auth + '}') + (more == null ? "" : more) + '\n';
        assertThatThrownBy(() -> SecurityCheck.require(config("192.0.2.1", yaml, Map.of())))
                .hasMessageContaining(problem)
                .hasMessageNotContaining("s3cret");
        assertPasses(config("192.0.2.1", yaml + "insecure: true", Map.of()));
    }

    @Test
    void aBridgeHasOneUrlWhoseTokenMayGoToLoopbackOrThroughTls() {
        for (String url : List.of("http://:t@127.0.0.1:8500", "https://:t@c:8501")) {
            assertPasses(config("192.0.2.1", TLS + AUTH + "consul: {enabled: true, bridge: '" + url + "'}", Map.of()));
        }
        assertThatThrownBy(() -> config("192.0.2.1", "consul: {bridge: 'https://:a@c,https://:b@d'}", Map.of()))
                .hasMessage("consul.bridge has several URLs (expected: one)");
    }

    @Test
    void aSecureNodeAndAnOpenOneOnLoopbackPass() {
        assertPasses(config("192.0.2.1", TLS + AUTH, Map.of()));
        assertPasses(config("127.0.0.1", "consul: {enabled: true, bridge: 'http://c:8500'}", Map.of()));
        assertPasses(config("localhost", "", Map.of()));
        assertPasses(config("192.0.2.1", "", Map.of("REGISTRY_INSECURE", "true")));
    }

    @Test
    void theBindHostDoesNotOpenPeerAndRaftPortsThatAreOnLoopback() {
        NodeConfig single = config("127.0.0.1", "", Map.of("REGISTRY_NODE_BIND_HOST", "0.0.0.0"));
        assertThat(single.self().addresses().byPort().values().stream()
                        .map(single::bind)
                        .map(Object::toString))
                .containsExactly("0.0.0.0:7401", "127.0.0.1:7701", "127.0.0.1:7601", "0.0.0.0:7501");

        NodeConfig named = config("n1", "", Map.of("REGISTRY_NODE_BIND_HOST", "0.0.0.0"));
        assertThat(named.bind(named.self().raft())).hasToString("0.0.0.0:7601");
    }

    private static void assertPasses(NodeConfig config) {
        assertThatCode(() -> SecurityCheck.require(config)).doesNotThrowAnyException();
    }

    private NodeConfig config(String host, String settings, Map<String, String> environment) {
        String required = """
                cluster: {id: test, members: [{id: n1, host: "%s"}]}
                node: {id: n1, data-dir: '%s'}
                """.formatted(host, directory.resolve("data"));
        return NodeConfigLoader.parse(required + settings, environment);
    }
}
