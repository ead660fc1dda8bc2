package io.serviceregistry.client.internal.channel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.handler.ssl.SslContext;
import io.netty.pkitesting.CertificateBuilder;
import io.serviceregistry.client.internal.tls.ClientTlsContexts;
import io.serviceregistry.client.internal.tls.ClientTlsFiles;
import io.serviceregistry.client.testkit.ScriptedNode;
import io.serviceregistry.client.testkit.TestServerTls;
import io.serviceregistry.node.testkit.TestCertificateAuthority;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.StatusRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which hosts and root CAs a new TLS connection accepts. Every host name resolves to one node on loopback. */
@Timeout(120)
class TlsChannelsIntegrationTest {
    private Path roots;
    private ClientTlsContexts tls;
    private ScriptedNode node;

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        TestCertificateAuthority ca = new TestCertificateAuthority();
        roots = Files.writeString(folder.resolve("ca.pem"), ca.root().getCertificatePEM());
        tls = new ClientTlsContexts(new ClientTlsFiles(roots, null, null));
        SslContext server = TestServerTls.of(ca.issue(request()));
        node = new ScriptedNode("n1", builder -> builder.sslContext(server));
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"localhost.", "127.0.0.1", "[::1]", "[::1%lo]", "Registry_N1", "n1.nodes.test"})
    void acceptsAHostInTheCertificate(String host) {
        assertThat(isReady(host)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"other.test", "127.0.0.2", "[::2]", "registry_n2", "n_1.nodes.test"})
    void rejectsAnyOtherHost(String host) {
        assertThatThrownBy(() -> isReady(host))
                .hasMessageContainingAll("is not for the host", "it names localhost, 127.0.0.1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"localhost", "registry_n1"})
    void sessionResumptionDoesNotBypassARemovedRoot(String host) throws Exception {
        assertThat(isReady(host)).isTrue();
        Files.writeString(roots, new TestCertificateAuthority().root().getCertificatePEM());
        tls.reload();
        assertThatThrownBy(() -> isReady(host)).hasMessageContaining("is not trusted");
    }

    @Test
    void keepsThePreviousRootsIfTheFileIsTruncatedOrDeleted() throws Exception {
        Files.writeString(
                roots,
                new TestCertificateAuthority().root().getCertificatePEM()
                        + Files.readString(roots).substring(0, 100));
        tls.reload();
        Files.delete(roots);
        tls.reload();
        assertThat(isReady("localhost")).isTrue();
    }

    /** Builds the subject alternative names directly, because Netty's builder accepts neither underscores nor wildcards. */
    private static CertificateBuilder request() throws IOException {
        GeneralNames names = new GeneralNames(new GeneralName[] {
            new GeneralName(GeneralName.dNSName, "localhost"),
            new GeneralName(GeneralName.iPAddress, "127.0.0.1"),
            new GeneralName(GeneralName.iPAddress, "::1"),
            new GeneralName(GeneralName.dNSName, "registry_n1"),
            new GeneralName(GeneralName.dNSName, "*.nodes.test")
        });
        return new CertificateBuilder()
                .subject("CN=leaf")
                .addExtensionOctetString(Extension.subjectAlternativeName.getId(), false, names.getEncoded());
    }

    private boolean isReady(String host) {
        try (NodeChannelPool channels = new NodeChannelPool(List.of(), Runnable::run, tls, null, options -> {}, name ->
                new InetAddress[] {InetAddress.getLoopbackAddress()})) {
            String address = host + ':' + NodeAddress.of(node.address()).port();
            return channels.send(
                            address,
                            AdminServiceGrpc.getStatusMethod(),
                            StatusRequest.getDefaultInstance(),
                            TimeUnit.MINUTES.toNanos(1))
                    .join()
                    .getReady();
        }
    }
}
