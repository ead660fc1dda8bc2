package io.serviceregistry.node.config.value;

import io.serviceregistry.internal.spelling.EditDistance;
import java.util.Locale;
import java.util.Optional;

/** Maps configuration keys to environment variables, and finds the key that a misspelled one stands for. */
public final class ConfigKeys {

    public static final String MEMBERS = "cluster.members";
    public static final String JWT_ISSUERS = "auth.jwt-issuers";

    /** The only key for which an empty value has a meaning: listen on the hosts of the node's advertised addresses. */
    public static final String BIND_HOST = "node.bind-host";

    private ConfigKeys() {}

    /** Returns the name of the environment variable that overrides a key. */
    public static String envVariable(String key) {
        return "REGISTRY_" + key.toUpperCase(Locale.ROOT).replace('.', '_').replace('-', '_');
    }

    /** Returns the error for a key that does not exist, with the known key that it resembles. */
    public static ConfigException unknownKey(String key, Iterable<String> known) {
        String hint = nearest(key, known)
                .map(nearest -> " (did you mean " + nearest + "?)")
                .orElse("");
        return new ConfigException(key, ConfigException.redacted(firstWord(key)) + ": no such key" + hint);
    }

    /** Strips a value from a key. YAML parses both as one key if there is no space after the colon, or if the line is {@code KEY=value}. */
    private static String firstWord(String key) {
        return key.replaceFirst("(?s)([:=]).+", "$1...");
    }

    /** Returns the candidate that is most similar to a misspelled name, or empty if none is similar enough. */
    public static Optional<String> nearest(String written, Iterable<String> candidates) {
        String nearest = null;
        int least = Math.max(2, written.length() / 3) + 1;
        for (String candidate : candidates) {
            int editDistance = EditDistance.between(written, candidate);
            if (editDistance < least) {
                least = editDistance;
                nearest = candidate;
            }
        }
        return Optional.ofNullable(nearest);
    }
}
