package io.serviceregistry.client.internal.admin;

import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.proto.v1.Rule;
import io.serviceregistry.proto.v1.Verb;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Creates access control rules, and converts them from and to the text that commands and files use. */
public final class Rules {

    /** The verbs whose rules name locks or keys instead of services. */
    public static final Set<Verb> LOCK_AND_KEY_VERBS = Set.of(Verb.VERB_LOCK, Verb.VERB_KV_READ, Verb.VERB_KV_WRITE);

    private Rules() {}

    /**
     * Returns a rule with sorted verbs, so that rules that allow the same are equal.
     *
     * @param namespace a namespace name, or a prefix followed by {@code *}
     * @param service a service name, lock name or key, or a prefix followed by {@code *}
     */
    public static Rule of(Collection<Verb> verbs, String namespace, String service) {
        if (verbs.isEmpty()) {
            throw new IllegalArgumentException("verbs: none (expected: at least one)");
        }
        return Rule.newBuilder()
                .addAllVerbs(EnumSet.copyOf(verbs))
                .setNamespace(namespace)
                .setService(service)
                .build();
    }

    /**
     * Parses a rule of the form {@code VERB[,VERB]:[NAMESPACE/]SERVICE}, such as {@code register,discover:payments}. Only {@code admin} and {@code backup} may
     * omit the service, so that a forgotten service never grants access to everything.
     *
     * <p>Lock names and keys may contain slashes. The text before the first slash is always the namespace, so the keys that start with
     * {@code config/} in the default namespace are {@code kv-read:default/config/*}.
     *
     * @throws IllegalArgumentException if the text is not a valid rule
     */
    public static Rule parse(String text) {
        String[] parts = text.split(":", 2);
        Set<Verb> verbs = Stream.of(parts[0].split(",", -1))
                .map(word -> verb(word.strip(), text))
                .collect(Collectors.toSet());
        if (parts.length == 1 && Set.of(Verb.VERB_ADMIN, Verb.VERB_BACKUP).containsAll(verbs)) {
            return of(verbs, "*", "*");
        }
        List<String> names = parts.length == 1
                ? List.of()
                : Stream.of(parts[1].split("/", LOCK_AND_KEY_VERBS.containsAll(verbs) ? 2 : -1))
                        .map(String::strip)
                        .toList();
        if (names.isEmpty() || names.size() > 2 || names.contains("")) {
            throw invalidRule(text, "VERB[,VERB]:[NAMESPACE/]SERVICE, such as register,discover:payments");
        }
        return of(verbs, names.size() == 1 ? InstanceKey.DEFAULT_NAMESPACE : names.get(0), names.get(names.size() - 1));
    }

    /** Returns a rule in the format that {@link #parse} accepts. */
    public static String format(Rule rule) {
        String verbs = rule.getVerbsList().stream()
                .sorted()
                .map(Rules::word)
                .distinct()
                .collect(Collectors.joining(","));
        return verbs + ':' + rule.getNamespace() + '/' + rule.getService();
    }

    private static Verb verb(String word, String text) {
        return Stream.of(Verb.values())
                .filter(verb -> isKnown(verb) && word(verb).equalsIgnoreCase(word.replace('_', '-')))
                .findFirst()
                .orElseThrow(() -> invalidRule(
                        text,
                        "the verbs discover, register, operate, inspect, admin, backup, lock, kv-read, kv-write"));
    }

    private static String word(Verb verb) {
        String name = isKnown(verb) ? verb.name().substring("VERB_".length()) : "UNRECOGNIZED";
        return name.toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static boolean isKnown(Verb verb) {
        return verb != Verb.VERB_UNSPECIFIED && verb != Verb.UNRECOGNIZED;
    }

    private static IllegalArgumentException invalidRule(String text, String expected) {
        return new IllegalArgumentException("rule: '" + text + "' (expected: " + expected + ')');
    }
}
