package io.serviceregistry.cli.agent.definition;

import io.serviceregistry.cli.text.Redacted;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Values by their keys, in any letter case and with {@code _} for {@code -}. A key that nobody asks for is a mistake. */
public final class Section {
    private static final int MAX_KEYS = 64;

    private final Value whole;
    private final Map<String, Value> values = new LinkedHashMap<>();
    private final Set<String> asked = new LinkedHashSet<>();

    /** Of a value that has keys. */
    public Section(Value whole) {
        this.whole = whole;
        for (Value value : whole.pairs(MAX_KEYS)) {
            if (values.put(value.key().toLowerCase(Locale.ROOT).replace('_', '-'), value) != null) {
                throw value.wrong("each key once");
            }
        }
    }

    /** A value that may be left out, or be null. */
    public Optional<Value> find(String key) {
        return findWritten(key).filter(value -> !value.isNothing());
    }

    /** Also of a key that stands alone. */
    Optional<Value> findWritten(String key) {
        asked.add(key);
        return Optional.ofNullable(values.get(key));
    }

    /** Returns a value without accepting its key. */
    Optional<Value> peek(String key) {
        return Optional.ofNullable(values.get(key));
    }

    /** A value that must be there. */
    public Value required(String key) {
        return findWritten(key)
                .orElseThrow(() -> new DefinitionException(
                        whole.place(),
                        "the key " + key + " is missing among "
                                + values.keySet().stream().map(Redacted::key).toList()));
    }

    /** A list whose key may be in the singular or the plural. */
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

    /** To be called last. */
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
