package io.serviceregistry.node.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.section.AuthConfig;
import io.serviceregistry.node.config.value.NodeTlsMode;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.NodeConfigs;
import io.serviceregistry.node.testkit.NodeTlsFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AuthServicesTest {
    private final ManualClock clock = new ManualClock();

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({"audit.log, true", "existing.log, true", "data/audit.log, true", "absent/audit.log, false", "., false"})
    void aCheckAcceptsOnlyAnAuditFileThatAStartCanWrite(String file, boolean usable) throws Exception {
        Files.createFile(directory.resolve("existing.log"));
        NodeConfig config = new NodeTlsFiles(directory, "test", "n1")
                .config(
                        NodeTlsMode.OFF,
                        Map.of(
                                "REGISTRY_AUDIT_FILE", directory.resolve(file).toString(),
                                "REGISTRY_NODE_DATA_DIR",
                                        directory.resolve("data").toString()));

        if (usable) {
            AuthServices.check(config, clock);
        } else {
            assertThatThrownBy(() -> AuthServices.check(config, clock)).hasMessageContaining("cannot be written");
        }
        assertThat(directory.resolve("audit.log")).doesNotExist();
    }

    @Test
    void aNodeThatMustEnforceAccessControlDoesSoBeforeTheClusterDoes() throws Exception {
        Path operators = Files.createFile(directory.resolve("operators"));
        AuthConfig closed = NodeConfigs.with("auth: {mode: closed, operators: '" + operators + "'}")
                .auth();
        CatalogView view = new CatalogView(StateImage.empty());

        assertThat(AuthFixtures.auth(closed, AuthFixtures.NO_RATE_LIMITS, clock)
                        .effectiveAccess(view)
                        .enforced())
                .isTrue();
    }
}
