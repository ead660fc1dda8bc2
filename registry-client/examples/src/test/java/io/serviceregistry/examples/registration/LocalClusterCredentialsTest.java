package io.serviceregistry.examples.registration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests for which addresses the examples automatically use the local cluster's CA and operator token. */
class LocalClusterCredentialsTest {
    private static final String PROPERTY = "example.local-cluster";
    private static final String MEMBERS = "cluster:\n  members:\n    - {id: n1, grpc: \"127.0.0.1:7401\"}\n";
    private static final List<String> OWN = List.of("localhost:7401");

    @TempDir
    private Path folder;

    private Path token;

    @BeforeEach
    void secureCluster() throws IOException {
        System.setProperty(PROPERTY, folder.toString());
        Files.writeString(Files.createDirectory(folder.resolve("n1")).resolve("node.yaml"), MEMBERS + "tls:\n");
        token = Files.createFile(Files.createDirectory(folder.resolve("certs")).resolve("operator.token"));
    }

    @AfterEach
    void clearProperty() {
        System.clearProperty(PROPERTY);
    }

    @Test
    void findsCaAndTokenForLocalClusterNodes() {
        assertThat(LocalClusterCredentials.findCa(OWN)).contains(folder.resolve("certs/ca.pem"));
        assertThat(LocalClusterCredentials.findToken(OWN)).contains(token);
    }

    @Test
    void findsNoTokenForOtherNodes() {
        assertThat(LocalClusterCredentials.findCa(List.of("127.0.0.1:740"))).isEmpty();
        assertThat(LocalClusterCredentials.findToken(List.of("127.0.0.1:7401", "127.0.0.1:8401")))
                .isEmpty();
    }

    @Test
    void aClusterWithTlsAloneHasNoToken() throws IOException {
        Files.delete(token);

        assertThat(LocalClusterCredentials.findCa(OWN)).isPresent();
        assertThat(LocalClusterCredentials.findToken(OWN)).isEmpty();
    }

    @Test
    void aPlaintextClusterHasNoCaOrToken() throws IOException {
        Files.writeString(folder.resolve("n1/node.yaml"), MEMBERS);

        assertThat(LocalClusterCredentials.findCa(OWN)).isEmpty();
        assertThat(LocalClusterCredentials.findToken(OWN)).isEmpty();
    }
}
