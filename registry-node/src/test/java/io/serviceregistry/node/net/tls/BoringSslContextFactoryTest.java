package io.serviceregistry.node.net.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.ssl.OpenSslSessionContext;
import io.netty.handler.ssl.SslContext;
import io.netty.pkitesting.CertificateBuilder;
import io.serviceregistry.node.config.value.NodeTlsMode;
import io.serviceregistry.node.net.listener.ReloadingSslContext;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.NodeTlsFiles;
import io.serviceregistry.node.testkit.TestCertificateAuthority;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX) // The library is shipped for no other system.
class BoringSslContextFactoryTest {
    @Test
    void aKeyThatBoringSslCannotUseSwitchesToTheJdkUntilItIsReplaced(@TempDir Path directory) throws Exception {
        TestCertificateAuthority authority = new TestCertificateAuthority();
        NodeTlsFiles files = NodeTlsFiles.issued(directory, authority, "test", "n1");
        NodeTls tls = new NodeTls(
                files.config(NodeTlsMode.REQUIRED, Map.of("REGISTRY_TLS_PROVIDER", "boringssl")), new ManualClock());
        SslContext port = ReloadingSslContext.forClients(tls, "h2");
        assertThat(port.sessionContext())
                .isInstanceOfSatisfying(
                        OpenSslSessionContext.class,
                        sessions -> assertThat(sessions.isSessionCacheEnabled()).isFalse());

        files.use(authority.issue(TestCertificateAuthority.request("spiffe://test/node/n1")
                .algorithm(CertificateBuilder.Algorithm.ed25519)));
        tls.reload();
        assertThat(port.sessionContext()).isSameAs(tls.forClients().getServerSessionContext());

        files.use(authority.node("test", "n1"));
        tls.reload();
        assertThat(port.sessionContext()).isInstanceOf(OpenSslSessionContext.class);
    }
}
