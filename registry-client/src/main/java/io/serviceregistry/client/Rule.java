package io.serviceregistry.client;

import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An access control rule that allows operations on the matching services, locks or keys.
 *
 * @param verbs the allowed operations, at least one
 * @param namespace a namespace name, or a prefix followed by {@code *}
 * @param service a service name, lock name or key, or a prefix followed by {@code *}
 */
public record Rule(Set<Verb> verbs, String namespace, String service) {
    private static final Set<Verb> LOCK_AND_KEY_VERBS = Set.of(Verb.LOCK, Verb.KV_READ, Verb.KV_WRITE);

    public Rule {
        if (verbs.isEmpty()) {
            throw new IllegalArgumentException("verbs: none (expected: at least one)");
        }
        verbs = Collections.unmodifiableSet(EnumSet.copyOf(verbs));
        Objects.requireNonNull(namespace, "namespace");
        Objects.requireNonNull(service, "service");
    }

    /**
     * Parses a rule of the form {@code VERB[,VERB]:[NAMESPACE/]SERVICE}, such as {@code register,discover:payments}. Only {@code admin} may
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
        if (parts.length == 1 && verbs.equals(Set.of(Verb.ADMIN))) {
            return new Rule(verbs, "*", "*");
        }
        List<String> names = parts.length == 1
                ? List.of()
                : Stream.of(parts[1].split("/", LOCK_AND_KEY_VERBS.containsAll(verbs) ? 2 : -1))
                        .map(String::strip)
                        .toList();
        if (names.isEmpty() || names.size() > 2 || names.contains("")) {
            throw invalidRule(text, "VERB[,VERB]:[NAMESPACE/]SERVICE, such as register,discover:payments");
        }
        return new Rule(
                verbs, names.size() == 1 ? InstanceKey.DEFAULT_NAMESPACE : names.get(0), names.get(names.size() - 1));
    }

    /** Returns this rule in the format that {@link #parse} accepts. */
    @Override
    public String toString() {
        return verbs.stream().map(Rule::word).collect(Collectors.joining(",")) + ':' + namespace + '/' + service;
    }

    private static Verb verb(String word, String text) {
        return Stream.of(Verb.values())
                .filter(verb -> verb != Verb.UNRECOGNIZED && word(verb).equalsIgnoreCase(word.replace('_', '-')))
                .findFirst()
                .orElseThrow(() -> invalidRule(
                        text, "the verbs discover, register, operate, inspect, admin, lock, kv-read, kv-write"));
    }

    private static String word(Verb verb) {
        return verb.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static IllegalArgumentException invalidRule(String text, String expected) {
        return new IllegalArgumentException("rule: '" + text + "' (expected: " + expected + ')');
    }
}
