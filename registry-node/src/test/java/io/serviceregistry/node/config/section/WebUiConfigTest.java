package io.serviceregistry.node.config.section;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.config.value.ConfigException;
import io.serviceregistry.node.testkit.NodeConfigs;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class WebUiConfigTest {
    @ParameterizedTest
    @CsvSource({
        "https://Registry.Example.com/, https://registry.example.com",
        "https://lb:443, https://lb",
        "http://lb:80, http://lb",
        "http://lb:443, http://lb:443",
        "https://lb:8443, https://lb:8443",
        "http://[fd00::1]:80, http://[fd00::1]",
    })
    void formatsOriginsAsBrowsersSendThem(String configured, String origin) {
        assertThat(parse(configured).origins()).containsExactly(origin);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"*", "null", "lb.example.com", "https://*.example.com", "https://lb/ui", "https://a:s3cret@lb"})
    void rejectsAnythingButAnOrigin(String configured) {
        assertThatThrownBy(() -> parse(configured))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("ui.origins", "http[s]://host[:port]")
                .hasMessageNotContaining("s3cret");
    }

    @ParameterizedTest
    @ValueSource(strings = {"[groups, email]", "openid groups  email", "'groups, email'"})
    void signsInAtTheIssuerOfTheApi(String scopes) {
        OidcConfig oidc = oidc(
                "https://id.test:8443/realms/a/",
                "oidc-client-id: ui, oidc-origins: 'https://tokens.test/token', oidc-scopes: " + scopes);

        assertThat(oidc.issuer()).isEqualTo("https://id.test:8443/realms/a/");
        assertThat(oidc.cliClientId()).isEqualTo("ui");
        assertThat(oidc.scopes()).containsExactly("openid", "groups", "email");
        assertThat(oidc.origins()).containsExactly("https://id.test:8443", "https://tokens.test");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''              | oidc-client-id: ui                                        | needs auth.jwt-issuer
            https://id.test | oidc-scopes: groups                                       | needs ui.oidc-client-id
            https://id.test | oidc-cli-client-id: cli                                   | needs ui.oidc-client-id
            http://id.test  | oidc-client-id: ui                                        | an https URL
            https://id.test | oidc-client-id: ui, oidc-origins: "https://a;b"           | an https URL
            https://id.test | oidc-client-id: ui, oidc-parameters: audience             | name=value
            https://id.test | oidc-client-id: ui, oidc-parameters: client_secret=s3cret | a public client
            """)
    void rejectsASignInThatIsIncompleteOrUnsafe(String issuer, String ui, String message) {
        assertThatThrownBy(() -> oidc(issuer, ui)).hasMessageContaining(message).hasMessageNotContaining("s3cret");
    }

    private static OidcConfig oidc(String issuer, String ui) {
        String auth =
                "auth: {jwt-issuer: '" + issuer + "', jwt-audience: registry, jwt-keys: 'https://id.test/keys'}\n";
        return NodeConfigs.with((issuer.isEmpty() ? "" : auth) + "ui: {" + ui + "}")
                .ui()
                .oidc()
                .orElseThrow();
    }

    private static WebUiConfig parse(String origin) {
        return NodeConfigs.with("ui: {origins: '" + origin + "'}").ui();
    }
}
