package io.serviceregistry.node.config.section;

import io.serviceregistry.node.config.value.ConfigException;
import io.serviceregistry.node.config.value.ConfigKeys;
import io.serviceregistry.node.config.value.SettingsSection;
import io.serviceregistry.node.config.value.TypedConfigReader;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The settings with which the web UI and {@code registryctl} sign users in at an issuer of JWTs. Anyone can read them, so none is a secret.
 *
 * @param cliClientId the client of {@code registryctl login}
 * @param parameters additional parameters of the authorization request, each as {@code name=value}
 * @param origins the origins of the provider to which the web UI may connect
 */
public record OidcConfig(
        String issuer,
        String audience,
        String clientId,
        String cliClientId,
        List<String> scopes,
        List<String> parameters,
        List<String> origins) {
    private static final String CLIENT_ID = "ui.oidc-client-id";
    private static final String ISSUER = "ui.oidc-issuer";
    private static final String CLI_CLIENT_ID = "ui.oidc-cli-client-id";
    private static final String SCOPES = "ui.oidc-scopes";
    private static final String PARAMETERS = "ui.oidc-parameters";
    private static final String ORIGINS = "ui.oidc-origins";

    /** Matches a URL that cannot be spoofed, and whose origin (group 1) a Content-Security-Policy can list. */
    private static final Pattern URL = Pattern.compile(
            "(?i)((?:https://[a-z0-9.-]+|http://(?:localhost|127\\.0\\.0\\.1))(?::[0-9]{1,5})?)(?:/[^?#\\s]*)?");

    static Optional<OidcConfig> read(SettingsSection section, TypedConfigReader values) {
        String clientId = section.text(CLIENT_ID, "", """
                The id of a public client at `auth.jwt-issuer`. It enables [single sign-on](../guides/sign-on.md).""");
        String issuerName = section.text(ISSUER, "", """
                The `name` of the entry in `auth.jwt-issuers` at which users sign in, instead of `auth.jwt-issuer`.""");
        String cliClientId = section.text(CLI_CLIENT_ID, "", """
                The id of the public client for `registryctl login`, if it is not `ui.oidc-client-id`.""");
        List<String> scopes = section.list(SCOPES, "profile", "The scopes to request in addition to `openid`.");
        List<String> parameters = section.list(PARAMETERS, "", """
                Additional parameters of the authorization request, such as `[audience=registry]`. Anyone can read them.""");
        List<String> origins = section.list(
                ORIGINS, "", "The origin of the provider's token endpoint, if it is not that of the issuer.");
        if (clientId.isEmpty()) {
            for (String key : List.of(ISSUER, CLI_CLIENT_ID, SCOPES, PARAMETERS, ORIGINS)) {
                if (!values.isDefault(key)) {
                    throw new ConfigException(key, key + " is set, and needs " + CLIENT_ID + " too");
                }
            }
            return Optional.empty();
        }
        JwtConfig jwt = issuerNamed(issuerName, values);
        parameters.forEach(OidcConfig::checkParameter);
        return Optional.of(new OidcConfig(
                jwt.issuer(),
                jwt.audience(),
                clientId,
                cliClientId.isEmpty() ? clientId : cliClientId,
                Stream.concat(Stream.of("openid"), scopes.stream().flatMap(Pattern.compile("\\s+")::splitAsStream))
                        .distinct()
                        .toList(),
                parameters,
                Stream.concat(
                                Stream.of(origin(jwt.setting(JwtConfig.ISSUER), jwt.issuer())),
                                origins.stream().map(each -> origin(ORIGINS, each)))
                        .distinct()
                        .toList()));
    }

    private static JwtConfig issuerNamed(String name, TypedConfigReader values) {
        return JwtConfig.all(values).stream()
                .filter(issuer -> issuer.name().equals(name))
                .findFirst()
                .orElseThrow(() -> name.isEmpty()
                        ? new ConfigException(
                                CLIENT_ID, CLIENT_ID + " is set, and needs auth.jwt-issuer or " + ISSUER + " too")
                        : new ConfigException(ISSUER, name, "the name of an entry in " + ConfigKeys.JWT_ISSUERS));
    }

    private static void checkParameter(String text) {
        if (text.contains("client_secret")) {
            throw new ConfigException(
                    PARAMETERS,
                    PARAMETERS + " would publish a client_secret (expected: a public client, which has none)");
        }
        if (!text.matches("[\\w.-]+=.+")) {
            throw new ConfigException(PARAMETERS, text, "name=value");
        }
    }

    private static String origin(String key, String url) {
        var matcher = URL.matcher(url);
        if (!matcher.matches()) {
            throw new ConfigException(
                    key,
                    url.contains("@") ? "a URL with credentials" : url,
                    "for " + CLIENT_ID
                            + ", an https URL with a host name or IPv4 address, or an http URL of localhost");
        }
        return matcher.group(1);
    }
}
