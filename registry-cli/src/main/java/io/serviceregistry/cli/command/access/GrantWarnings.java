package io.serviceregistry.cli.command.access;

import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.Rule;
import io.serviceregistry.client.Verb;
import io.serviceregistry.internal.AccessSyntax;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Finds valid rules that probably do not mean what a user of Consul's ACLs expects. */
final class GrantWarnings {
    private static final Set<Verb> LOCK_AND_KEY_VERBS = Set.of(Verb.LOCK, Verb.KV_READ, Verb.KV_WRITE);
    private static final String CONSUL_SESSIONS = "consul/";

    private GrantWarnings() {}

    /** Returns the messages for the rules of one grant. */
    static List<String> of(List<Rule> rules) {
        List<String> messages = new ArrayList<>();
        for (Rule rule : rules) {
            if (mayBeMeantAsPrefix(rule.namespace(), rules)) {
                Rule prefix =
                        new Rule(rule.verbs(), InstanceKey.DEFAULT_NAMESPACE, rule.namespace() + "/" + rule.service());
                messages.add("Warning: in '%s', %s is a namespace. If you mean a prefix, write '%s'."
                        .formatted(rule, rule.namespace(), prefix));
            }
        }
        List<Rule> locks =
                rules.stream().filter(rule -> rule.verbs().contains(Verb.LOCK)).toList();
        // A Consul lock is a key, so a grant without kv-write is not meant for one.
        boolean writesKeys = rules.stream().anyMatch(rule -> rule.verbs().contains(Verb.KV_WRITE));
        if (writesKeys && !locks.isEmpty() && locks.stream().noneMatch(GrantWarnings::coversAConsulSession)) {
            messages.add(
                    "Note: to create sessions, a Consul client also needs 'lock:%s/consul/NODE', where NODE is its node."
                            .formatted(locks.get(0).namespace()));
        }
        return messages;
    }

    /** Returns false if a rule for services shows that the user means a namespace. */
    private static boolean mayBeMeantAsPrefix(String namespace, List<Rule> rules) {
        return !namespace.equals(InstanceKey.DEFAULT_NAMESPACE)
                && !namespace.endsWith("*")
                && rules.stream()
                        .filter(rule -> rule.namespace().equals(namespace))
                        .allMatch(rule -> LOCK_AND_KEY_VERBS.containsAll(rule.verbs()));
    }

    private static boolean coversAConsulSession(Rule rule) {
        return rule.service().startsWith(CONSUL_SESSIONS) || AccessSyntax.matches(rule.service(), CONSUL_SESSIONS);
    }
}
