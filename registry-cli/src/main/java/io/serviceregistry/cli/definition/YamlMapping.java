package io.serviceregistry.cli.definition;

import io.serviceregistry.cli.text.SecretRedactor;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A mapping in a YAML or JSON document. Keys are case-insensitive, and {@code _} equals {@code -}. A key that is never looked up is
 * rejected as unknown.
 */
public final class YamlMapping {
    private static final int MAX_KEYS = 64;

    private final YamlValue mapping;
    private final Map<String, YamlValue> values = new LinkedHashMap<>();
    private final Set<String> knownKeys = new LinkedHashSet<>();

    /** Wraps a value, which must be a mapping without duplicate keys. */
    public YamlMapping(YamlValue mapping) {
        this.mapping = mapping;
        for (YamlValue value : mapping.pairs(MAX_KEYS)) {
            if (values.put(value.key().toLowerCase(Locale.ROOT).replace('_', '-'), value) != null) {
                throw value.invalid("each key once");
            }
        }
    }

    /** Returns the value of a key, or empty if the key is absent or its value is null. */
    public Optional<YamlValue> find(String key) {
        return findIncludingNull(key).filter(value -> !value.isNull());
    }

    /** Returns the value of a key even if it is null, or empty if the key is absent. */
    public Optional<YamlValue> findIncludingNull(String key) {
        knownKeys.add(key);
        return Optional.ofNullable(values.get(key));
    }

    /** Returns the value of a key without marking the key as known. */
    Optional<YamlValue> peek(String key) {
        return Optional.ofNullable(values.get(key));
    }

    /** Returns the value of a key, or throws {@link DefinitionException} if the key is absent. */
    public YamlValue required(String key) {
        return findIncludingNull(key)
                .orElseThrow(() -> new DefinitionException(
                        mapping.location(),
                        "the key " + key + " is missing among "
                                + values.keySet().stream()
                                        .map(SecretRedactor::key)
                                        .toList()));
    }

    /** Returns the list under either the singular or the plural form of a key, such as {@code tag} or {@code tags}. */
    List<YamlValue> list(String singular, int max) {
        Optional<YamlValue> one = find(singular);
        Optional<YamlValue> many = find(singular + 's');
        if (one.isPresent() && many.isPresent()) {
            throw many.get().invalid("either " + singular + " or " + singular + 's');
        }
        if (many.isPresent() && many.get().isText() && many.get().text().contains(",")) {
            throw many.get().invalid("a list in brackets, such as [a, b]");
        }
        return one.or(() -> many).map(value -> value.list(max)).orElse(List.of());
    }

    /** Throws {@link DefinitionException} if the mapping has a key that was never looked up. Call after all lookups. */
    public void rejectUnknownKeys() {
        values.forEach((key, value) -> {
            if (!knownKeys.contains(key)) {
                throw new DefinitionException(
                        value.location(),
                        "unknown key '" + SecretRedactor.key(value.key()) + "' (expected: "
                                + String.join(", ", knownKeys) + ')');
            }
        });
    }
}
