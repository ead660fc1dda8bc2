package io.serviceregistry.client;

import java.util.List;

/**
 * Who the caller is.
 *
 * @param header where and when
 * @param names as grants have them, or {@code operator:NAME}; none when he is anonymous
 * @param rules of all his grants; while the registry is open he may do more
 * @param mode whether the node that answers asks for rights
 */
public record Identity(AnswerHeader header, List<String> names, List<Rule> rules, AccessMode mode) {
    public Identity {
        names = List.copyOf(names);
        rules = List.copyOf(rules);
    }
}
