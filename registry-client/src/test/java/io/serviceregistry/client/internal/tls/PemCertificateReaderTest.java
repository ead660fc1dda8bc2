package io.serviceregistry.client.internal.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.pkitesting.X509Bundle;
import io.serviceregistry.internal.tls.ClientCertificateAndKey;
import io.serviceregistry.internal.tls.PemCertificateReader;
import io.serviceregistry.node.testkit.TestCertificateAuthority;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PemCertificateReaderTest {
    @TempDir
    private Path folder;

    @Test
    void aCertificateThatWasAppendedInUtf16IsNotSkipped() throws Exception {
        String pem = new TestCertificateAuthority().root().getCertificatePEM();
        Path file = Files.writeString(folder.resolve("ca.pem"), pem);
        Files.writeString(file, pem, StandardCharsets.UTF_16LE, StandardOpenOption.APPEND);

        assertThatThrownBy(() -> PemCertificateReader.read(file))
                .hasMessageContainingAll(file.toString(), "is not UTF-8");
    }

    @Test
    void aFileFromWindowsWithNotesBetweenItsCertificatesIsRead() throws Exception {
        X509Bundle first = new TestCertificateAuthority().root();
        X509Bundle second = new TestCertificateAuthority().root();
        String text = '\uFEFF' + first.getCertificatePEM() + "subject=B\u00fcro\n" + second.getCertificatePEM();
        Path file = Files.writeString(folder.resolve("ca.pem"), text.replaceAll("\\R", "\r\n"));
        assertThat(PemCertificateReader.read(file)).containsExactly(first.getCertificate(), second.getCertificate());
    }

    @Test
    void trustedCertificatesEscapedLineBreaksAndAReversedChainAreRead() throws Exception {
        TestCertificateAuthority intermediate = new TestCertificateAuthority().intermediate();
        X509Bundle own = intermediate.node("test", "n1");
        String text = intermediate.root().getCertificatePEM().replace("CERTIFICATE", "TRUSTED CERTIFICATE")
                + own.getCertificatePEM()
                + own.getPrivateKeyPEM();
        Path file = Files.writeString(
                folder.resolve("own.pem"), text.replace("\r", "\\r").replace("\n", "\\n"));

        assertThat(ClientCertificateAndKey.read(file, file).chain())
                .containsExactly(own.getCertificate(), intermediate.root().getCertificate());
    }

    @ParameterizedTest
    @CsvSource({
        "'', contains no certificate",
        "-----END PRIVATE KEY-----, contains a private key",
        "-----BEGIN CERTIFICATE-----AAAA, ends within a certificate",
        "-----BEGIN CERTIFICATE-----AAAA-----END CERTIFICATE-----, is damaged in certificate 1"
    })
    void errorNamesTheFileAndTheProblem(String text, String problem) throws Exception {
        Path file = Files.writeString(folder.resolve("ca.pem"), text);
        assertThatThrownBy(() -> PemCertificateReader.read(file))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(file + " " + problem);
    }
}
