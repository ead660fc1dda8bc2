package io.serviceregistry.cli.command.xds;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the options of {@code xds bootstrap}, and its files for gRPC. The CI lane {@code xds} gives such files to real clients. */
class XdsBootstrapCommandTest {
    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir
    private Path directory;

    private XdsBootstrapRunner command;

    @BeforeEach
    void createRunner() throws IOException {
        command = new XdsBootstrapRunner(directory);
    }

    @Test
    void printsTheServerTheZoneAndTheToken() throws IOException {
        String file =
                command.print("--client node --address localhost:7401 --zone a --id shop-1 --token-file shop.token");

        assertThat(JSON.readTree(file)).isEqualTo(JSON.readTree("""
                {"xds_servers": [
                   {"server_uri": "dns:///localhost:7401", "channel_creds": [{"type": "insecure"}], "server_features": ["xds_v3"]}],
                 "node": {"id": "shop-1", "locality": {"zone": "a"}, "metadata": {"namespace": "default", "token": "shop-secret"}}}
                """));
        assertThat(command.err()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            node --address 10.0.0.1:1,10.0.0.2:2               | ipv4:10.0.0.1:1,10.0.0.2:2
            python --address [::1]:1,[2001:DB8:0::2]:2         | ipv6:[::1]:1,[2001:db8::2]:2
            java --address 10.0.0.1:1,10.0.0.1:1               | 10.0.0.1:1
            go --address unix:1                                | dns:///unix:1
            java --address 127.0.0.1:1,localhost:2             | 127.0.0.1:1 dns:///localhost:2
            """)
    void joinsAddressesIfTheClientCanResolveAList(String options, String uris) throws IOException {
        JsonNode bootstrap = JSON.readTree(command.print("--client " + options));

        assertThat(bootstrap.findValuesAsText("server_uri")).containsExactly(uris.split(" "));
    }

    @Test
    void hasALocalityEvenWithoutAZoneBecauseNodeJsRequiresOne() throws IOException {
        JsonNode bootstrap = JSON.readTree(command.print("--client node --address n1:7401"));

        assertThat(bootstrap.at("/node/locality").isObject()).isTrue();
    }

    @Test
    void refersToTlsFilesByAbsolutePaths() throws IOException {
        String file = command.print("--client go --address n1:7401 --ca ca.pem --cert shop.pem --key shop.key");

        assertThat(JSON.readTree(file).at("/xds_servers/0/channel_creds/0"))
                .isEqualTo(JSON.readTree("""
                        {"type": "tls", "config": {
                          "ca_certificate_file": "DIR/ca.pem", "certificate_file": "DIR/shop.pem", "private_key_file": "DIR/shop.key"}}
                        """.replace("DIR", directory.toString())));
    }

    @Test
    void explainsThatJavaNeedsTheCaInItsTrustStore() throws IOException {
        String file = command.print("--client java --address n1:7401 --ca ca.pem");

        assertThat(JSON.readTree(file).at("/xds_servers/0/channel_creds")).hasToString("[{\"type\":\"tls\"}]");
        assertThat(command.err()).contains("trust store. Add " + directory.resolve("ca.pem"));
    }

    @ParameterizedTest
    @CsvSource({"REGISTRY_TOKEN, shop-secret", "REGISTRY_TOKEN_FILE, shop.token", "REGISTRY_CERT, shop.pem"})
    void doesNotCopyCredentialsFromTheEnvironment(String variable, String value) {
        command.environment.put("REGISTRY_ADDRESSES", "n1:7401");
        command.environment.put("REGISTRY_CA", "ca.pem");
        command.environment.put(variable, value);

        assertThat(command.print("--client python"))
                .contains("n1:7401", "ca.pem")
                .doesNotContain("shop");
        assertThat(command.err()).contains("the client is anonymous");
    }

    @Test
    void writesAFileThatOnlyItsOwnerCanRead() throws IOException {
        Path file = directory.resolve("xds.json");
        String options = "--client go --address 127.0.0.1:7401 --token-file shop.token --out " + file;

        assertThat(command.print(options)).isEmpty();
        assertThat(file).content().contains("shop-secret");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
        assertThat(command.reject(options)).contains("use --force");
        assertThat(command.print(options + " --force -o json")).isEqualTo("{\"file\":\"" + file + "\"}\n");
    }

    @Test
    void printsOneLineInJsonMode() {
        assertThat(command.print("--client java --address n1:1 -o json")).hasLineCount(1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            node --address n1:1 --ca ca.pem                               | local TLS tunnel
            java --address n1:1 --ca ca.pem --cert shop.pem               | pass --token-file instead
            envoy --address n1:1 --ca system                              | a PEM file
            go --address 127.0.0.1:1,10.0.0.1:1 --token-file shop.token   | a token requires TLS
            envoy --address n1:1 --token-file shop.token                  | a token requires TLS
            go --address localhost:1 --token-file missing.token           | missing.token is not a readable
            go --address localhost:1 --token-file two.token               | has no token
            go --address n1                                               | expected: host:port
            go --address n1:65536                                         | expected: host:port
            go --address ::1:7401                                         | in brackets
            go --address n1/x:7401                                        | expected: a host name
            go --address 0.0.0.0:7401                                     | unicast
            go --address [fe80::1%eth0]:7401                              | without a zone id
            go --address n1:1 --id=                                       | expected: a name
            go --address n1:1 --port 8080                                 | needs --client envoy
            envoy --address n1:1 --namespace a/b                          | namespace: 'a/b'
            envoy --address n1:1 --port 0                                 | expected: 1..65535
            java --address 10.0.0.1:1,10.0.0.2:2                          | one host name that resolves to all nodes
            go --address 127.0.0.1:1,10.0.0.2:2                           | one host name that resolves to all nodes
            node --address n1:1,10.0.0.2:2                                | one host name that resolves to all nodes
            node --address [::1]:1,10.0.0.2:2                             | one host name that resolves to all nodes
            python --address 10.0.0.1:1,10.0.0.2:2 --ca ca.pem            | one host name that resolves to all nodes
            go --address n1:1 --failover                                  | --failover needs --client envoy
            go --address n1:1 --near                                      | --near needs --client envoy
            envoy --address n1:1 --near                                   | --near needs --zone
            envoy --address n1:1 --zone a --near 0                        | expected: 1..99999
            envoy --address n1:1 --listen edge.example.com                | expected: an IP address
            envoy --address n1:1 --listen ::1:8080                        | write [::1]:8080 or [::1:8080]
            envoy --address n1:1 --listen :8080                           | such as 0.0.0.0
            envoy --address n1:1 --listen 0.0.0.0:80 --port 81            | omit --port
            envoy --address n1:1 --admin-port 10000                       | not the listener's port
            envoy --address n1:1 --max-connections 0                      | expected: > 0
            envoy --address n1:1 --tcp-user-timeout 1s                    | 0s, or 2s..1h
            envoy --address n1:1 --instance-name a                        | needs --instance-ca
            envoy --address n1:1 --instance-ca system                     | a PEM file
            envoy --address n1:1 --instance-ca c --instance-name {name}.a | {service} and {namespace}
            envoy --address n1:1 --instance-ca c --instance-name 10.0.0.1 | not an IP address
            rust --address n1:1                                           | rust
            """)
    void rejectsSettingsThatTheClientCouldNotUse(String options, String message) throws IOException {
        Files.writeString(directory.resolve("two.token"), "shop-secret\nanother\n");

        assertThat(command.reject("--client " + options)).contains(message).doesNotContain("shop-secret");
    }
}
