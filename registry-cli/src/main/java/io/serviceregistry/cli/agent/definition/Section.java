package io.serviceregistry.cli.agent.definition;

import io.serviceregistry.cli.text.Redacted;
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
public final class Section {
    private static final int MAX_KEYS = 64;

    private final Value whole;
    private final Map<String, Value> values = new LinkedHashMap<>();
    private final Set<String> asked = new LinkedHashSet<>();

    /** Wraps a value, which must be a mapping without duplicate keys. */
    public Section(Value whole) {
        this.whole = whole;
        for (Value value : whole.pairs(MAX_KEYS)) {
            if (values.put(value.key().toLowerCase(Locale.ROOT).replace('_', '-'), value) != null) {
                throw value.wrong("each key once");
            }
        }
    }

    /** Returns the value of a key, or empty if the key is absent or its value is null. */
    public Optional<Value> find(String key) {
        return findWritten(key).filter(value -> !value.isNothing());
    }

    /** Returns the value of a key even if it is null, or empty if the key is absent. */
    Optional<Value> findWritten(String key) {
        asked.add(key);
        return Optional.ofNullable(values.get(key));
    }

    /** Returns the value of a key without marking the key as known. */
    Optional<Value> peek(String key) {
        return Optional.ofNullable(values.get(key));
    }

    /** Returns the value of a key, or throws {@link DefinitionException} if the key is absent. */
    public Value required(String key) {
        return findWritten(key)
                .orElseThrow(() -> new DefinitionException(
                        whole.place(),
                        "the key " + key + " is missing among "
                                + values.keySet().stream().map(Redacted::key).toList()));
    }

    /** Returns the list under either the singular or the plural form of a key, such as {@code tag} or {@code tags}. */
    List<Value> list(String singular, int max) {
        Optional<Value> one = find(singular);
        Optional<Value> many = find(singular + 's');
        if (one.isPresent() && many.isPresent()) {
            throw many.get().wrong("either " + singular + " or " + singular + 's');
        }
        if (many.isPresent() && many.get().isText() && many.get().text().contains(",")) {
            throw many.get().wrong("a list in brackets, such as [a, b]");
        }
        return one.or(() -> many).map(value -> value.list(max)).orElse(List.of());
    }

    /** Throws {@link DefinitionException} if the mapping has a key that was never looked up. Call after all lookups. */
    public void refuseOtherKeys() {
        values.forEach((key, value) -> {
            if (!asked.contains(key)) {
                throw new DefinitionException(
                        value.place(),
                        "unknown key '" + Redacted.key(value.key()) + "' (expected: " + String.join(", ", asked) + ')');
            }
        });
    }
}
