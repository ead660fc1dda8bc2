package io.serviceregistry.node.api.validation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.core.federation.RemoteCluster;
import io.serviceregistry.node.testkit.TestCertificateAuthority;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RemoteValidatorTest {
    private static final String BEGIN = "-----BEGIN CERTIFICATE-----";
    private static final String END = "-----END CERTIFICATE-----";

    private String name = "west";
    private List<String> addresses = List.of("localhost:1");
    private String caPem = "";
    private String token = "";
    private List<String> namespaces = List.of("default");

    @Test
    void removesDuplicatesAndSortsOnlyNamespaces() {
        addresses = List.of(" B.example:7401\n", "[FD00::1]:7401", "b.example:07401", "[fe80::1%Eth0]:1");
        namespaces = List.of("shop", "default", "shop");

        assertThat(validated().addresses()).containsExactly("b.example:7401", "[fd00::1]:7401", "[fe80::1%Eth0]:1");
        assertThat(validated().namespaces()).containsExactly("default", "shop");
    }

    @ParameterizedTest
    @CsvSource({
        "West,lower-case",
        "eu west,lower-case",
        "eu.west,hyphens",
        "-a,inner hyphens",
        "east,cluster.id",
        "dc1,consul.datacenter"
    })
    void explainsAnInvalidName(String given, String explanation) {
        name = given;
        assertRejected(explanation);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "h|host:port",
                "h:0|1..65535",
                "fd00::1:7401|[::1]:7401",
                "[1.2]:1|host:port",
                "a:1,b:1|one address",
                "https://h:1|a URL",
                "me:secret@h:1|a URL"
            })
    void explainsAnInvalidAddress(String given, String explanation) {
        addresses = List.of(given);
        assertRejected(explanation);
    }

    @ParameterizedTest
    @ValueSource(strings = {"secret", "secret\r\n", " Bearer secret", "REGISTRY_TOKEN=secret\n", "\"secret\""})
    void extractsTheToken(String given) {
        token = given;
        assertThat(validated().token()).isEqualTo("secret");
    }

    @ParameterizedTest
    @ValueSource(strings = {"secret\nsecret2", "secret two", "secreté", "secret\0x"})
    void rejectsATokenThatAHeaderCannotCarry(String given) {
        token = given;
        assertRejected("HTTP header");
    }

    @Test
    void acceptsATokenWithoutTlsOnlyIfAllAddressesAreLoopback() {
        token = "secret";
        addresses = List.of("localhost:1", "127.0.0.2:1", "[::1]:1");
        assertThat(validated().token()).isEqualTo("secret");

        for (String other : List.of("h:1", "192.0.2.1:1", "127.0.0.1.example:1", "localhost.example:1")) {
            addresses = List.of("localhost:1", other);
            assertRejected(other + " is not a loopback address");
        }
    }

    @Test
    void storesOnlyTheCertificatesOfAPemText() throws Exception {
        String pem =
                new TestCertificateAuthority().root().getRootCertificatePEM().replace("\r", "");
        caPem = pem;
        String stored = validated().caPem();
        assertThat(stored).isEqualToIgnoringWhitespace(pem);
        assertThat(validated().tls()).isTrue();

        for (String given : List.of(
                stored,
                "\uFEFFsubject=CN=ü\n" + pem + "end",
                pem.replace("\n", "\r\n"),
                pem.replace("\n", "\\n"),
                pem.replace('\n', ' '))) {
            caPem = given;
            assertThat(validated().caPem()).isEqualTo(stored);
        }
        caPem = pem + pem;
        assertThat(validated().caPem()).isEqualTo(stored + stored);
    }

    @ParameterizedTest
    @CsvSource({
        "-----BEGIN EC PRIVATE KEY-----secret,a private key",
        "/etc/secret/ca.pem,the contents of the CA file",
        BEGIN + "secret,without its END line",
        BEGIN + "secret" + END + ",malformed",
        BEGIN + END + ",malformed",
        BEGIN + "END CERTIFICATE-----,without its END line"
    })
    void explainsAnInvalidCa(String given, String explanation) {
        caPem = given;
        assertRejected(explanation);
    }

    private void assertRejected(String explanation) {
        assertThatThrownBy(this::validated)
                .isInstanceOfSatisfying(
                        FieldValidationException.class,
                        e -> assertThat(e.getMessage() + e.value())
                                .contains(explanation)
                                .doesNotContain("secret"));
    }

    private RemoteCluster validated() {
        return RemoteValidator.command(
                        new RemoteCluster(name, addresses, false, caPem, "", token, namespaces, List.of(), 0, 0),
                        Map.of("cluster.id", "East", "consul.datacenter", "dc1"))
                .remote();
    }
}
