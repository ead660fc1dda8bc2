package io.serviceregistry.node.core.access;

import io.serviceregistry.node.core.model.ServiceKey;
import org.jspecify.annotations.Nullable;

/**
 * The permission that a request requires.
 *
 * @param verb the required verb, or null if any grant is sufficient
 * @param whileOpen true if the permission is required even when access control is not enforced
 */
public record Need(@Nullable Verb verb, Scope scope, boolean whileOpen) {
    public static final Need ANY_GRANT = new Need(null, Scope.SOMETHING, false);

    /**
     * The permission to read and change grants. It is always enforced; otherwise any caller could create a token for later use, or lock out
     * all other callers.
     */
    public static final Need TO_GRANT = new Need(Verb.ADMIN, Scope.EVERYTHING, true);

    public static Need of(Verb verb, Scope scope) {
        return new Need(verb, scope, false);
    }

    public static Need of(Verb verb, ServiceKey service) {
        return of(verb, Scope.of(service));
    }

    @Override
    public String toString() {
        return verb == null ? "a grant" : verb + " on " + scope;
    }
}
