package io.serviceregistry.node.config.section;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.config.NodeConfigLoader;
import io.serviceregistry.node.config.value.ConfigException;
import io.serviceregistry.node.testkit.NodeConfigs;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JwtConfigTest {
    private static final String REQUIRED = "issuer: 'https://id.test', audience: registry, keys: 'https://id.test/k'";

    @Test
    void usersMaySignInAtANamedIssuerWhileKubernetesKeepsItsNames() {
        var config = NodeConfigs.with("""
                auth: {jwt-issuer: kubernetes, jwt-audience: api, jwt-keys: keys.json, jwt-issuers: [{name: corp, %s}]}
                ui: {oidc-client-id: ui, oidc-issuer: corp}
                """.formatted(REQUIRED));

        assertThat(config.auth().jwtIssuers()).extracting(JwtConfig::name).containsExactly("", "corp");
        assertThat(config.ui().oidc().orElseThrow())
                .returns("https://id.test", OidcConfig::issuer)
                .returns("registry", OidcConfig::audience);
        assertThatThrownBy(() -> NodeConfigs.with("ui: {oidc-client-id: ui, oidc-issuer: corp}"))
                .hasMessageContaining("ui.oidc-issuer: \"corp\" (expected: the name of an entry in auth.jwt-issuers)");
    }

    @Test
    void theVariableTakesTheListAsJson() {
        var config = NodeConfigLoader.parse("""
                cluster: {id: t, members: [{id: n1, grpc: 'a:1', peer: 'a:2', raft: 'a:3'}]}
                node: {id: n1, data-dir: d}
                """, Map.of("REGISTRY_AUTH_JWT_ISSUERS", """
                [{"name": "k8s", "issuer": "i", "audience": "a", "keys": "https://k.test", "user-claim": "upn"}]"""));

        assertThat(config.auth().jwtIssuers())
                .singleElement()
                .returns("sub", JwtConfig::claim)
                .returns("upn", JwtConfig::userClaim);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {k8s: {%s}}                                        | auth.jwt-issuers: a mapping (expected: a list of mappings
            [https://id.test]                                  | auth.jwt-issuers: a list (expected: a list of mappings
            [{%s}]                                             | auth.jwt-issuers[0].name: "" (expected: 1..32 of a-z
            [{name: "a:b", %s}]                                | auth.jwt-issuers[0].name: "a:b" (expected: 1..32 of a-z
            [{name: a, issuer: i}]                             | needs auth.jwt-issuers[0].audience and auth.jwt-issuers[0].keys too
            [{name: a, %s, jwt-claim: groups}]                 | no such key (did you mean auth.jwt-issuers[0].claim?)
            [{name: a, %s, claim: [a, b]}]                     | auth.jwt-issuers[0].claim: a list (expected: a single value)
            [{name: a, %s}, {name: a, %<s}]                    | auth.jwt-issuers[1].name: "a" (expected: a name that differs
            [{name: a, %s}, {name: b, %<s}]                    | auth.jwt-issuers[1].issuer repeats auth.jwt-issuers[0].issuer
            [{name: a, issuer: i, audience: a, keys: "http://h"}] | auth.jwt-issuers[0].keys: "http://h" (expected: the path of a file
            """)
    void anInvalidEntryIsRejectedWithItsPath(String issuers, String message) {
        assertThatThrownBy(() -> NodeConfigs.with("auth: {jwt-issuers: " + issuers.formatted(REQUIRED) + "}"))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(message);
    }
}
