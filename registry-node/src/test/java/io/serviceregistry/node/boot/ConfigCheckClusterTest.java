package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.datadir.DataDirectory;
import io.serviceregistry.node.fault.ExitCode;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.node.testkit.TestCertificateAuthority;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code registry-node --check} as a process. */
class ConfigCheckClusterTest {
    @TempDir
    private Path directory;

    @Test
    void aValidConfigurationCreatesNoFiles() throws Exception {
        assertThat(check(tls("test") + "audit: {file: '~/audit.log'}").exitCode())
                .isZero();

        assertThat(new NodeProcessRunner(directory).output()).content().contains("is valid for node n1", "valid until");
        assertThat(directory.resolve("data")).doesNotExist();
        assertThat(directory.resolve("audit.log")).doesNotExist();
    }

    @Test
    void comparesTheSettingsWithEachOtherAndWithTheMachine() throws Exception {
        assertRejected("""
                backup: {dir: '~/node.yaml/backups'}
                dns: {enabled: true, port: 8600}
                consul: {enabled: true, port: 8600}
                """, ExitCode.PORT_BUSY, "dns.port");
        assertThat(new NodeProcessRunner(directory).output()).content().contains("WARN", "backup.dir");
    }

    @Test
    @LongForm
    void namesAnUnusableFile() throws Exception {
        assertRejected(tls("drill"), ExitCode.CONFIG, "spiffe://drill/node/n1");
        assertRejected("auth: {operators: '~/missing'}", ExitCode.CONFIG, "auth.operators");
        assertRejected("audit: {file: '~/node.yaml'}", ExitCode.CONFIG, "for nothing else");
        assertRejected("audit: {file: '~/./ops'}\nauth: {operators: '~/ops'}", ExitCode.CONFIG, "for nothing else");
        assertRejected("audit: {file: '~/missing/audit.log'}", ExitCode.CONFIG, "audit.file");
    }

    @Test
    @SuppressWarnings("try") // the lock is held but never referenced
    void readsTheOwnerOfADirectoryThatIsInUse() throws Exception {
        try (DataDirectory locked = DataDirectory.open(directory.resolve("data"), "test", "n2")) {
            assertRejected("", ExitCode.DATA_DIRECTORY, "belongs to node.id 'n2'");
        }
    }

    private void assertRejected(String settings, ExitCode code, String cause) throws Exception {
        NodeProcessRunner.ExitResult result = check(settings);
        assertThat(result.exitCode()).isEqualTo(code.number());
        assertThat(result.errorLines()).anyMatch(line -> line.contains(cause));
    }

    private NodeProcessRunner.ExitResult check(String settings) throws Exception {
        NodeProcessRunner runner = new NodeProcessRunner(directory);
        Path config = runner.config("data", settings.replace("~", directory.toString()));
        return runner.run("--config", config.toString(), "--check");
    }

    private String tls(String clusterId) throws Exception {
        var node = new TestCertificateAuthority().node(clusterId, "n1");
        Files.writeString(directory.resolve("node.pem"), node.getCertificatePEM());
        Files.writeString(directory.resolve("node.key"), node.getPrivateKeyPEM());
        Files.writeString(directory.resolve("ca.pem"), node.getRootCertificatePEM());
        return "tls: {mode: required, cert: '~/node.pem', key: '~/node.key', ca: '~/ca.pem'}\n";
    }
}
