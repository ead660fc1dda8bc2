package io.serviceregistry.node.identity;

import java.util.Collection;
import org.jspecify.annotations.Nullable;

/**
 * Why this node must not serve.
 *
 * @param conflict null if a stored refusal does not name it
 * @param message the cause and the remedy, for the operator
 */
public record Refusal(@Nullable IdentityConflict conflict, String message) {

    static Refusal of(IdentityConflict conflict, String nodeId, Collection<String> reporters) {
        return new Refusal(conflict, conflict.explain(nodeId, reporters));
    }
}
