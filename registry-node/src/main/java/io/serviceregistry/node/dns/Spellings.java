package io.serviceregistry.node.dns;

import io.serviceregistry.node.core.model.ServiceKey;
import io.serviceregistry.node.service.ReadView;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * Finds a service whatever its letter case. The sorted names of the catalog serve as a trie, so there is no index to keep.
 *
 * <p>Of {@code orders} and {@code Orders} the lower case wins. They are never merged: the right to register one is no right to the
 * other's calls. Nor does the spelling of a question count, which resolvers choose at random.
 */
final class Spellings {
    /** Four times what the longest name needs; reached only where hundreds of names differ in nothing but case. */
    private static final int MAX_STEPS = 2_048;

    private Spellings() {}

    /** Among those that the caller may see; {@code wanted} is in lower case. */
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
