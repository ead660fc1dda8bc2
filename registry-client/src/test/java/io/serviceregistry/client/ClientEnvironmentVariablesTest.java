package io.serviceregistry.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests the settings that a client reads from environment variables. */
class ClientEnvironmentVariablesTest {

    @Test
    void theNamespaceOfTheBuilderPrecedesTheVariable() {
        Map<String, String> variables = Map.of("REGISTRY_ADDRESSES", "127.0.0.1:1", "REGISTRY_NAMESPACE", " shop ");
        try (RegistryClient inherited =
                        RegistryClient.builder().fromEnvironment(variables).build();
                RegistryClient own = RegistryClient.builder()
                        .namespace("pay")
                        .fromEnvironment(variables)
                        .build()) {
            assertThat(inherited.namespace()).isEqualTo("shop");
            assertThat(own.namespace()).isEqualTo("pay");
        }
    }

    @Test
    void readsAddressesAndTlsFiles() {
        var settings = new EnvironmentSettings(Map.of(
                "REGISTRY_ADDRESSES",
                "a:1, b:2,",
                "REGISTRY_CA",
                "ca.pem",
                "REGISTRY_CERT",
                "own.pem",
                "REGISTRY_KEY",
                ""));

        assertThat(settings.addresses()).containsExactly("a:1", "b:2");
        assertThat(settings.findTls())
                .contains(
                        ClientTls.trusting(Path.of("ca.pem")).withCertificate(Path.of("own.pem"), Path.of("own.pem")));
        assertThat(new EnvironmentSettings(Map.of("REGISTRY_CA", "system")).findTls())
                .contains(ClientTls.trustingJvmRoots());
        assertThat(new EnvironmentSettings(Map.of()).findTls()).isEmpty();
    }

    @Test
    void rejectsVariablesThatCannotTakeEffect() {
        Map.of(
                        Map.of("REGISTRY_NAMESPACE", " "), "REGISTRY_NAMESPACE",
                        Map.of("REGISTRY_URLS", "http://a:7501"), "REGISTRY_ADDRESSES",
                        Map.of("REGISTRY_KEY", "own.key"), "REGISTRY_CERT",
                        Map.of("REGISTRY_REPORTED_SERVICE", "a b"), "REGISTRY_REPORTED_SERVICE",
                        Map.of("REGISTRY_TOKEN_FILE", "missing.token"), "token")
                .forEach((variables, named) -> assertThatIllegalArgumentException()
                        .isThrownBy(() -> RegistryClient.builder().fromEnvironment(variables))
                        .withMessageContaining(named));
    }
}
