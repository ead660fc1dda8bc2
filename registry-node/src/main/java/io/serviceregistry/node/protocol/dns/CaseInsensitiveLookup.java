package io.serviceregistry.node.protocol.dns;

import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.core.common.ServiceKey;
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
final class CaseInsensitiveLookup {
    /** Maximum number of search steps, four times what the longest name needs. Reached only if hundreds of names differ only in case. */
    private static final int MAX_STEPS = 2_048;

    private CaseInsensitiveLookup() {}

    /** Returns the matching service among those that the caller may see. {@code wanted} must be in lower case. */
    static Optional<ServiceKey> find(AuthorizedReadView from, ServiceKey wanted) {
        if (isVisible(from, wanted)) {
            return Optional.of(wanted);
        }
        Deque<String> prefixes = new ArrayDeque<>(List.of(""));
        for (int step = 0; step < MAX_STEPS && !prefixes.isEmpty(); step++) {
            String prefix = prefixes.pop();
            ServiceKey key = new ServiceKey(wanted.namespace(), prefix);
            if (prefix.length() == wanted.service().length()) {
                if (isVisible(from, key)) {
                    return Optional.of(key);
                }
            } else if (from.view().hasServiceWithPrefix(key)) {
                char next = wanted.service().charAt(prefix.length());
                if (next >= 'a' && next <= 'z') {
                    prefixes.push(prefix + Character.toUpperCase(next));
                }
                prefixes.push(prefix + next);
            }
        }
        return Optional.empty();
    }

    private static boolean isVisible(AuthorizedReadView from, ServiceKey key) {
        return from.view().findService(key).isPresent() && from.permissions().canDiscover(key);
    }
}
