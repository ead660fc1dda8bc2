package io.serviceregistry.cli.command.access;

import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.internal.admin.Rules;
import io.serviceregistry.internal.AccessSyntax;
import io.serviceregistry.proto.v1.Rule;
import io.serviceregistry.proto.v1.Verb;
import java.util.ArrayList;
import java.util.List;

/** Finds valid rules that probably do not mean what a user of Consul's ACLs expects. */
final class GrantWarnings {

    private static final String CONSUL_SESSIONS = "consul/";

    private GrantWarnings() {}

    /** Returns the messages for the rules of one grant. */
    static List<String> of(List<Rule> rules) {
        List<String> messages = new ArrayList<>();
        for (Rule rule : rules) {
            if (mayBeMeantAsPrefix(rule.getNamespace(), rules)) {
                Rule prefix = Rules.of(
                        rule.getVerbsList(),
                        InstanceKey.DEFAULT_NAMESPACE,
                        rule.getNamespace() + "/" + rule.getService());
                messages.add("Warning: in '%s', %s is a namespace. If you mean a prefix, write '%s'."
                        .formatted(Rules.format(rule), rule.getNamespace(), Rules.format(prefix)));
            }
        }
        List<Rule> locks = rules.stream()
                .filter(rule -> rule.getVerbsList().contains(Verb.VERB_LOCK))
                .toList();
        // A Consul lock is a key, so a grant without kv-write is not meant for one.
        boolean writesKeys = rules.stream().anyMatch(rule -> rule.getVerbsList().contains(Verb.VERB_KV_WRITE));
        if (writesKeys && !locks.isEmpty() && locks.stream().noneMatch(GrantWarnings::coversAConsulSession)) {
            messages.add(
                    "Note: to create sessions, a Consul client also needs 'lock:%s/consul/NODE', where NODE is its node."
                            .formatted(locks.get(0).getNamespace()));
        }
        return messages;
    }

    /** Returns false if a rule for services shows that the user means a namespace. */
    private static boolean mayBeMeantAsPrefix(String namespace, List<Rule> rules) {
        return !namespace.equals(InstanceKey.DEFAULT_NAMESPACE)
                && !namespace.endsWith("*")
                && rules.stream()
                        .filter(rule -> rule.getNamespace().equals(namespace))
                        .allMatch(rule -> Rules.LOCK_AND_KEY_VERBS.containsAll(rule.getVerbsList()));
    }

    private static boolean coversAConsulSession(Rule rule) {
        return rule.getService().startsWith(CONSUL_SESSIONS)
                || AccessSyntax.matches(rule.getService(), CONSUL_SESSIONS);
    }
}
