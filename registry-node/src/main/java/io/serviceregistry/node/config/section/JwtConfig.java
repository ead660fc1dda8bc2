package io.serviceregistry.node.config.section;

import io.serviceregistry.node.config.value.ConfigException;
import io.serviceregistry.node.config.value.SettingsSection;
import io.serviceregistry.node.config.value.TypedConfigReader;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Settings for authenticating callers with the JWTs of one issuer.
 *
 * @param audience the expected audience; required, or a JWT issued for any other service could be replayed here
 * @param keys the location of the issuer's JWK set: a file, or a URL that cannot be spoofed (HTTPS or loopback)
 */
public record JwtConfig(
        String issuer, String audience, URI keys, Optional<Path> keysCa, Optional<Path> keysTokenFile, String claim) {
    public static final String KEYS = "auth.jwt-keys";
    public static final String KEYS_CA = "auth.jwt-keys-ca";
    public static final String KEYS_TOKEN_FILE = "auth.jwt-keys-token-file";
    static final String ISSUER = "auth.jwt-issuer";
    static final String AUDIENCE = "auth.jwt-audience";
    static final String CLAIM = "auth.jwt-claim";

    private static final Set<String> LOOPBACK = Set.of("localhost", "127.0.0.1", "[::1]");

    public JwtConfig {
        if (keysCa.isPresent() && !"https".equalsIgnoreCase(keys.getScheme())) {
            throw new ConfigException(KEYS_CA, KEYS_CA + " is set, but " + KEYS + " is not an https URL");
        }
        if (keysTokenFile.isPresent() && "file".equals(keys.getScheme())) {
            throw new ConfigException(KEYS_TOKEN_FILE, KEYS_TOKEN_FILE + " is set, but " + KEYS + " is not a URL");
        }
    }

    static Optional<JwtConfig> read(SettingsSection section, TypedConfigReader values) {
        String issuer = section.text(ISSUER, "", """
                The required `iss` claim of JWTs, such as the URL of an OIDC provider.""");
        String audience = section.text(AUDIENCE, "", "The required `aud` claim of JWTs.");
        section.text(KEYS, "", "The issuer's keys as a JWK set: a file or an https URL.");
        section.text(KEYS_CA, "", """
                A PEM file with the CA certificate that verifies the server in `auth.jwt-keys`. Without it, the JDK's trust store is used.""");
        section.text(KEYS_TOKEN_FILE, "", """
                A file with a bearer token that the node sends when it fetches `auth.jwt-keys`.""");
        String claim = section.text(CLAIM, "sub", """
                The claim with the caller's name, or with a list of names. Dots select a nested claim: `realm_access.roles`.""");
        List<String> all = List.of(ISSUER, AUDIENCE, KEYS);
        List<String> missing =
                all.stream().filter(key -> values.text(key).isEmpty()).toList();
        Optional<String> given = Stream.of(ISSUER, AUDIENCE, KEYS, KEYS_CA, KEYS_TOKEN_FILE, CLAIM)
                .filter(key -> !values.isDefault(key))
                .findFirst();
        if (given.isEmpty()) {
            return Optional.empty();
        }
        if (!missing.isEmpty()) {
            throw new ConfigException(
                    given.get(), given.get() + " is set, and needs " + String.join(" and ", missing) + " too");
        }
        return Optional.of(new JwtConfig(
                issuer, audience, keys(values), values.findFile(KEYS_CA), values.findFile(KEYS_TOKEN_FILE), claim));
    }

    public boolean hasKeysFile() {
        return "file".equals(keys.getScheme());
    }

    private static URI keys(TypedConfigReader values) {
        String text = values.text(KEYS);
        if (!text.contains("://")) {
            return values.findFile(KEYS).orElseThrow().toUri();
        }
        try {
            URI url = new URI(text);
            if (url.getUserInfo() != null) {
                throw new ConfigException(KEYS, KEYS + " contains credentials (expected: a URL of public keys)");
            }
            if (url.getHost() != null
                    && ("https".equalsIgnoreCase(url.getScheme())
                            || ("http".equalsIgnoreCase(url.getScheme()) && LOOPBACK.contains(url.getHost())))) {
                return url;
            }
        } catch (URISyntaxException e) {
            throw new ConfigException(KEYS, text, "a URL: " + e.getReason());
        }
        throw new ConfigException(KEYS, text, "the path of a file, an https URL, or an http URL of localhost");
    }
}
