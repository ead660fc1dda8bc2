package io.serviceregistry.node.dns;

import io.serviceregistry.node.core.model.ServiceKey;
import io.serviceregistry.node.service.ReadView;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * Finds a service by name, ignoring case. The sorted names of the catalog serve as a trie, so no index is needed.
 *
 * <p>If both {@code orders} and {@code Orders} exist, lower case wins. They are never merged, because permission to register one must not
 * attract the other's traffic. The case of the query is ignored, because resolvers randomize it.
 */
final class Spellings {
    /** Maximum number of search steps, four times what the longest name needs. Reached only if hundreds of names differ only in case. */
    private static final int MAX_STEPS = 2_048;

    private Spellings() {}

    /** Returns the matching service among those that the caller may see. {@code wanted} must be in lower case. */
    static Optional<ServiceKey> find(ReadView from, ServiceKey wanted) {
        if (isShown(from, wanted)) {
            return Optional.of(wanted);
        }
        Deque<String> beginnings = new ArrayDeque<>(List.of(""));
        for (int step = 0; step < MAX_STEPS && !beginnings.isEmpty(); step++) {
            String beginning = beginnings.pop();
            ServiceKey key = new ServiceKey(wanted.namespace(), beginning);
            if (beginning.length() == wanted.service().length()) {
                if (isShown(from, key)) {
                    return Optional.of(key);
                }
            } else if (from.view().hasServiceBeginning(key)) {
                char next = wanted.service().charAt(beginning.length());
                if (next >= 'a' && next <= 'z') {
                    beginnings.push(beginning + Character.toUpperCase(next));
                }
                beginnings.push(beginning + next);
            }
        }
        return Optional.empty();
    }

    private static boolean isShown(ReadView from, ServiceKey key) {
        return from.view().findService(key).isPresent() && from.rights().show(key);
    }
}
