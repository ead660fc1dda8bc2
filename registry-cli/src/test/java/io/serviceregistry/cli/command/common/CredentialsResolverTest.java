package io.serviceregistry.cli.command.common;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.cli.local.LocalCluster;
import io.serviceregistry.cli.local.LocalClusterFolder;
import io.serviceregistry.cli.local.LocalClusterSpec;
import io.serviceregistry.cli.testkit.ManualClock;
import io.serviceregistry.cli.testkit.RecordingTerminal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that the operator token of a secure local cluster is sent only to that cluster. */
class CredentialsResolverTest {
    @TempDir
    private Path folder;

    @BeforeEach
    void secureCluster() throws IOException {
        LocalCluster.findOrCreate(
                new LocalClusterFolder(folder), new LocalClusterSpec(3, 0).secured(), new ManualClock());
        Files.writeString(Files.createDirectory(folder.resolve("certs")).resolve("operator.token"), "local");
    }

    @Test
    void usesTheLocalTokenForTheLocalCluster() {
        assertThat(resolve(Map.of()).tokenFile()).hasContent("local");
    }

    @ParameterizedTest
    @CsvSource({
        "REGISTRY_ADDRESSES,prod:7401",
        "REGISTRY_ADDRESSES,127.0.0.1:7401",
        "REGISTRY_CA,system",
        "REGISTRY_CERT,client.pem",
        "REGISTRY_TOKEN,mine"
    })
    void omitsTheLocalTokenForOtherNodesOrOtherCredentials(String variable, String value) {
        assertThat(resolve(Map.of(variable, value)).tokenFile()).isNull();
    }

    private CliCredentials resolve(Map<String, String> variables) {
        Map<String, String> environment = new HashMap<>(variables);
        environment.put("REGISTRY_HOME_DIR", folder.toString());
        return new CliInvocationContext(
                        new GlobalOptions(),
                        new ProcessContext(
                                environment,
                                null,
                                "registryctl",
                                folder,
                                new RecordingTerminal().terminal(),
                                new ManualClock()))
                .credentialsResolver()
                .forDefaultNodes();
    }
}
