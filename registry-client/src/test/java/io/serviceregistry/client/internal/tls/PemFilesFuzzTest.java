package io.serviceregistry.client.internal.tls;

import io.netty.pkitesting.X509Bundle;
import io.serviceregistry.internal.tls.ClientCertificateAndKey;
import io.serviceregistry.internal.tls.PemCertificateReader;
import io.serviceregistry.node.testkit.ParserFuzzer;
import io.serviceregistry.node.testkit.TestCertificateAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A fuzzed PEM certificate or key file is either read, or rejected with an IllegalArgumentException. */
class PemFilesFuzzTest {
    @TempDir
    private Path directory;

    private X509Bundle own;

    @BeforeEach
    void issue() throws Exception {
        own = new TestCertificateAuthority().node("test", "n1");
    }

    @Test
    void roots() {
        ParserFuzzer.text(getClass(), own.getCertificatePathPEM(), IllegalArgumentException.class, this::readRoots);
    }

    @Test
    void theBytesOfARoot() throws Exception {
        ParserFuzzer.bytes(
                getClass(),
                own.getCertificate().getEncoded(),
                IllegalArgumentException.class,
                der -> readRoots("-----BEGIN CERTIFICATE-----\n"
                        + Base64.getEncoder().encodeToString(der) + "\n-----END CERTIFICATE-----\n"));
    }

    @Test
    void keys() throws IOException {
        Path certificate = Files.writeString(directory.resolve("own.pem"), own.getCertificatePEM());

        ParserFuzzer.text(
                getClass(),
                own.getPrivateKeyPEM(),
                IllegalArgumentException.class,
                text -> ClientCertificateAndKey.read(
                        certificate, Files.writeString(directory.resolve("own.key"), text)));
    }

    private void readRoots(String text) throws IOException {
        PemCertificateReader.read(Files.writeString(directory.resolve("ca.pem"), text));
    }
}
