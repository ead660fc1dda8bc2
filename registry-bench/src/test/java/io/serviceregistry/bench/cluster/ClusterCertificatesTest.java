package io.serviceregistry.bench.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterCertificatesTest {
    @Test
    void rotatesTheRootInThreeStepsWithNewCertificates(@TempDir Path directory) throws Exception {
        ClusterCertificates files = new ClusterCertificates(directory);
        files.add("test", "n1", "127.0.0.1");
        List<String> steps = new ArrayList<>();
        List<String> certificates = new ArrayList<>();
        for (int i = 0; i <= 2 * ClusterCertificates.ROTATION_STEPS; i++) {
            steps.add(issuers(directory.resolve("n1.pem")) + " of " + issuers(directory.resolve("ca.pem")));
            certificates.add(Files.readString(directory.resolve("n1.pem")));
            files.renew();
        }
        assertThat(steps).containsExactly("A of A", "A of AB", "B of AB", "B of B", "B of AB", "A of AB", "A of A");
        assertThat(certificates).doesNotHaveDuplicates();
    }

    private static String issuers(Path file) throws Exception {
        try (InputStream in = Files.newInputStream(file)) {
            return CertificateFactory.getInstance("X.509").generateCertificates(in).stream()
                    .map(each -> ((X509Certificate) each)
                            .getIssuerX500Principal()
                            .getName()
                            .replace("CN=root ", ""))
                    .collect(Collectors.joining());
        }
    }
}
