package io.serviceregistry.cli.agent.consul.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.cli.certs.CertsFolder;
import io.serviceregistry.cli.certs.NodeSubjectAltNames;
import io.serviceregistry.cli.definition.DefinitionException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CheckTlsSettingsTest {
    private static final String ENABLED = "enable_agent_tls_for_checks = true\n";

    @TempDir
    private static Path folder;

    /** Issues certificates that have expired, with which an agent must still start. */
    @BeforeAll
    static void issueCertificates() {
        new CertsFolder(folder)
                .init(
                        List.of(
                                new NodeSubjectAltNames("c", "a", List.of("a")),
                                new NodeSubjectAltNames("c", "b", List.of("b"))),
                        Instant.now().minus(Duration.ofDays(365)));
    }

    @Test
    void theMostSpecificBlockNamesTheCertificate() {
        String a = "cert_file = '~/a/node.pem', key_file = '~/a/node.key'";
        String b = "cert_file = '~/b/node.pem', key_file = '~/b/node.key'";

        assertThat(certificate(ENABLED + a)).endsWith("/node/a");
        assertThat(certificate(ENABLED + "tls { defaults { " + b + " } }\n" + a))
                .endsWith("/node/b");
        assertThat(certificate(ENABLED + "tls { internal_rpc { " + a + " }\ndefaults { " + b + " } }"))
                .endsWith("/node/a");
    }

    @Test
    void theFilesAreNotReadUnlessChecksUseThem() {
        ConsulAgentConfig config = parse("cert_file = '~/missing', key_file = '~/missing'");

        assertThat(config.checkTls().findCertificate()).isEmpty();
        assertThat(String.join("\n", config.warnings())).contains("cert_file", "key_file");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        cert_file = '~/a/node.pem'                            | both cert_file and key_file
        cert_file = '~/a/node.pem', key_file = '~/b/node.key' | does not match the certificate
        ca_file = '~/missing'                                 | does not exist
        ca_file = '~/a/node.key'                              | contains a private key
        ca_path = '~/ca.pem'                                  | is not a readable directory
        """)
    void anUnusableFileIsAnError(String settings, String message) {
        assertThatThrownBy(() -> parse(ENABLED + settings))
                .isInstanceOf(DefinitionException.class)
                .hasMessageContainingAll("a.hcl:2", message);
    }

    /** Returns the URI of the client certificate. */
    private static String certificate(String settings) {
        return parse(settings)
                .checkTls()
                .findCertificate()
                .orElseThrow()
                .toString()
                .replaceFirst("(?s).*(spiffe://\\S+).*", "$1");
    }

    private static ConsulAgentConfig parse(String settings) {
        return ConsulAgentConfig.parse(
                Path.of("a.hcl"),
                settings.replace('\'', '"').replace("~", folder.toString().replace('\\', '/')));
    }
}
