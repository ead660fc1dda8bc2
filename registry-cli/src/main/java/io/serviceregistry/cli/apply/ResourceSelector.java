package io.serviceregistry.cli.apply;

import io.serviceregistry.internal.AccessSyntax;

/**
 * Selects resources of one kind in one namespace.
 *
 * @param pattern a key prefix. For other kinds, a name that may end in {@code *}; the name of a service includes its instances
 */
public record ResourceSelector(ResourceKind kind, String namespace, String pattern) {

    public boolean matches(ResourceId id) {
        return (id.kind() == kind || (id.kind() == ResourceKind.WEIGHT && kind == ResourceKind.OVERRIDE))
                && id.namespace().equals(namespace)
                && (kind == ResourceKind.KEY
                        ? id.name().startsWith(pattern)
                        : AccessSyntax.matches(pattern, id.name())
                                || (kind != ResourceKind.GRANT && id.name().startsWith(pattern + '/')));
    }

    @Override
    public String toString() {
        return kind + (kind == ResourceKind.KEY ? " with the prefix '" : " that matches '") + pattern + "'"
                + (namespace.isEmpty() ? "" : " in namespace " + namespace);
    }
}
