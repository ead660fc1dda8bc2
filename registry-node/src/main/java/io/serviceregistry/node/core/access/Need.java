package io.serviceregistry.node.core.access;

import io.serviceregistry.node.core.model.ServiceKey;
import org.jspecify.annotations.Nullable;

/**
 * The right that a call needs.
 *
 * @param verb null when any grant will do
 * @param whileOpen true when an open registry asks for it too
 */
public record Need(@Nullable Verb verb, Scope scope, boolean whileOpen) {
    public static final Need ANY_GRANT = new Need(null, Scope.SOMETHING, false);

    /** To see and change rights. Else anybody could make himself a token for later, or lock all others out. */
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
