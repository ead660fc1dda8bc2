package io.serviceregistry.node.config.section;

import io.serviceregistry.internal.GrantSyntax;
import io.serviceregistry.node.config.value.ConfigException;
import io.serviceregistry.node.config.value.ConfigKeys;
import io.serviceregistry.node.config.value.SettingsSection;
import io.serviceregistry.node.config.value.TypedConfigReader;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Settings for authenticating callers with the JWTs of one issuer: either the keys {@code auth.jwt-*}, or an entry of
 * {@code auth.jwt-issuers}.
 *
 * @param keyPrefix precedes the constants of this class in the full name of a setting
 * @param name the name of the entry, or empty for the keys {@code auth.jwt-*}
 * @param audience the expected audience; required, or a JWT issued for any other service could be replayed here
 * @param keys the location of the issuer's JWK set: a file, or a URL that cannot be spoofed (HTTPS or loopback)
 * @param userClaim empty to use the standard claims of OpenID Connect
 */
public record JwtConfig(
        String keyPrefix,
        String name,
        String issuer,
        String audience,
        URI keys,
        Optional<Path> keysCa,
        Optional<Path> keysTokenFile,
        String claim,
        String userClaim) {
    public static final String NAME = "name";
    public static final String ISSUER = "issuer";
    public static final String AUDIENCE = "audience";
    public static final String KEYS = "keys";
    public static final String KEYS_CA = "keys-ca";
    public static final String KEYS_TOKEN_FILE = "keys-token-file";
    public static final String CLAIM = "claim";
    public static final String USER_CLAIM = "user-claim";

    public static final List<String> REQUIRED_KEYS = List.of(ISSUER, AUDIENCE, KEYS);
    public static final List<String> OPTIONAL_KEYS = List.of(KEYS_CA, KEYS_TOKEN_FILE, CLAIM, USER_CLAIM);

    /** Maximum number of entries in {@code auth.jwt-issuers}. Each has a thread that fetches its keys. */
    public static final int MAX_NAMED_ISSUERS = 16;

    static final String UNNAMED_PREFIX = "auth.jwt-";

    private static final Set<String> LOOPBACK = Set.of("localhost", "127.0.0.1", "[::1]");

    public JwtConfig {
        if (keysCa.isPresent() && !"https".equalsIgnoreCase(keys.getScheme())) {
            String key = keyPrefix + KEYS_CA;
            throw new ConfigException(key, key + " is set, but " + keyPrefix + KEYS + " is not an https URL");
        }
        if (keysTokenFile.isPresent() && "file".equals(keys.getScheme())) {
            String key = keyPrefix + KEYS_TOKEN_FILE;
            throw new ConfigException(key, key + " is set, but " + keyPrefix + KEYS + " is not a URL");
        }
    }

    /** Returns the full name of one of this issuer's settings, for messages. */
    public String setting(String key) {
        return keyPrefix + key;
    }

    public boolean hasKeysFile() {
        return "file".equals(keys.getScheme());
    }

    static List<JwtConfig> read(SettingsSection section, TypedConfigReader values) {
        declare(section, UNNAMED_PREFIX);
        section.issuers(ConfigKeys.JWT_ISSUERS, """
                [Further issuers](../operations/security.md#several-issuers), as a list. Each entry has a `name`, and the seven keys
                above without `jwt-`. Its callers are named `jwt@NAME:VALUE`. The environment variable takes the list as JSON or YAML.""");
        return all(values);
    }

    /** Returns the issuers, starting with the unnamed one if it is configured. Their settings must have been declared. */
    static List<JwtConfig> all(TypedConfigReader values) {
        List<JwtConfig> all = new ArrayList<>();
        parse(values, UNNAMED_PREFIX, "").ifPresent(all::add);
        List<TypedConfigReader> entries = values.mappings(ConfigKeys.JWT_ISSUERS);
        if (entries.size() > MAX_NAMED_ISSUERS) {
            throw new ConfigException(
                    ConfigKeys.JWT_ISSUERS, entries.size() + " entries", "at most " + MAX_NAMED_ISSUERS);
        }
        for (int i = 0; i < entries.size(); i++) {
            JwtConfig entry = parseEntry(entries.get(i), ConfigKeys.JWT_ISSUERS + '[' + i + "].");
            all.forEach(entry::checkDiffersFrom);
            all.add(entry);
        }
        return List.copyOf(all);
    }

    private static void declare(SettingsSection section, String prefix) {
        section.text(prefix + ISSUER, "", """
                The required `iss` claim of JWTs, such as the URL of an OIDC provider.""");
        section.text(prefix + AUDIENCE, "", "The required `aud` claim of JWTs.");
        section.text(prefix + KEYS, "", "The issuer's keys as a JWK set or SPIFFE bundle: a file or an https URL.");
        section.text(prefix + KEYS_CA, "", """
                A PEM file with the CA certificate that verifies the server in `auth.jwt-keys`. Without it, the JDK's trust store is used.""");
        section.text(prefix + KEYS_TOKEN_FILE, "", """
                A file with a bearer token that the node sends when it fetches `auth.jwt-keys`.""");
        section.text(prefix + CLAIM, "sub", """
                The claim that grants apply to: the caller's name, or a list of groups or roles. Dots select a nested claim:
                `realm_access.roles`.""");
        section.text(prefix + USER_CLAIM, "", """
                The claim with the [user](../reference/credentials.md#the-user) whom the audit log, the history and overrides name. It
                gives no permissions. Without it, the first of `preferred_username`, `email` and `sub` is used.""");
    }

    private static JwtConfig parseEntry(TypedConfigReader entry, String prefix) {
        SettingsSection section = entry.section("auth", "", "");
        String name = section.text(prefix + NAME, "", "");
        declare(section, prefix);
        entry.rejectUndeclared();
        if (!name.matches(GrantSyntax.ISSUER_NAME)) {
            throw new ConfigException(prefix + NAME, name, "1..32 of a-z, 0-9 and -, such as k8s");
        }
        return parse(entry, prefix, name).orElseThrow();
    }

    /** Returns empty if the issuer has no name, and none of its keys is set. */
    private static Optional<JwtConfig> parse(TypedConfigReader values, String prefix, String name) {
        Optional<String> given = name.isEmpty()
                ? Stream.concat(REQUIRED_KEYS.stream(), OPTIONAL_KEYS.stream())
                        .map(prefix::concat)
                        .filter(key -> !values.isDefault(key))
                        .findFirst()
                : Optional.of(prefix + NAME);
        if (given.isEmpty()) {
            return Optional.empty();
        }
        List<String> missing = REQUIRED_KEYS.stream()
                .map(prefix::concat)
                .filter(key -> values.text(key).isEmpty())
                .toList();
        if (!missing.isEmpty()) {
            throw new ConfigException(
                    given.get(), given.get() + " is set, and needs " + String.join(" and ", missing) + " too");
        }
        return Optional.of(new JwtConfig(
                prefix,
                name,
                values.text(prefix + ISSUER),
                values.text(prefix + AUDIENCE),
                keys(values, prefix + KEYS),
                values.findFile(prefix + KEYS_CA),
                values.findFile(prefix + KEYS_TOKEN_FILE),
                values.text(prefix + CLAIM),
                values.text(prefix + USER_CLAIM)));
    }

    /** Allows the same {@code iss} twice, because Kubernetes clusters have the same default, and differ only in their keys. */
    private void checkDiffersFrom(JwtConfig earlier) {
        if (name.equals(earlier.name)) {
            throw new ConfigException(setting(NAME), name, "a name that differs from " + earlier.setting(NAME));
        }
        if (issuer.equals(earlier.issuer) && audience.equals(earlier.audience) && keys.equals(earlier.keys)) {
            throw new ConfigException(
                    setting(ISSUER),
                    setting(ISSUER) + " repeats " + earlier.setting(ISSUER)
                            + " with the same audience and keys, so it would never be used");
        }
    }

    private static URI keys(TypedConfigReader values, String key) {
        String text = values.text(key);
        if (!text.contains("://")) {
            return values.findFile(key).orElseThrow().toUri();
        }
        try {
            URI url = new URI(text);
            if (url.getUserInfo() != null) {
                throw new ConfigException(key, key + " contains credentials (expected: a URL of public keys)");
            }
            if (url.getHost() != null
                    && ("https".equalsIgnoreCase(url.getScheme())
                            || ("http".equalsIgnoreCase(url.getScheme()) && LOOPBACK.contains(url.getHost())))) {
                return url;
            }
        } catch (URISyntaxException e) {
            throw new ConfigException(key, text, "a URL: " + e.getReason());
        }
        throw new ConfigException(key, text, "the path of a file, an https URL, or an http URL of localhost");
    }
}
