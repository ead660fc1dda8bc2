package io.serviceregistry.internal;

import java.util.List;
import java.util.stream.Collectors;

/**
 * The name of a service as users write it: {@code SERVICE} or {@code NAMESPACE/SERVICE}. The registry validates the characters.
 *
 * @param namespace the namespace, or empty if the name has none
 */
public record ServiceName(String namespace, String service) {

    /** The namespace of a list or a watch that covers all namespaces. */
    public static final String ALL_NAMESPACES = "*";

    /**
     * Splits a name.
     *
     * @throws IllegalArgumentException if it has a slash, but not exactly two parts
     */
    public static ServiceName parse(String name) {
        int slash = name.indexOf('/');
        if (slash < 0) {
            return new ServiceName("", name);
        }
        if (slash == 0 || slash == name.length() - 1 || name.indexOf('/', slash + 1) >= 0) {
            throw new IllegalArgumentException("service: " + name + " (expected: SERVICE or NAMESPACE/SERVICE)");
        }
        return new ServiceName(name.substring(0, slash), name.substring(slash + 1));
    }

    /** Converts a namespace for the lists of overrides and incidents, in which an empty one selects all. */
    public static String emptyIfAll(String namespace) {
        return namespace.equals(ALL_NAMESPACES) ? "" : namespace;
    }

    /** Returns the namespace of this name, or the given one if it has none. */
    public String namespaceOr(String otherwise) {
        return namespace.isEmpty() ? otherwise : namespace;
    }

    /**
     * Returns the namespace that the caller has also given in another way.
     *
     * @throws IllegalArgumentException if this name has a different one
     */
    public String requireIn(String given) {
        if (!namespaceOr(given).equals(given)) {
            throw new IllegalArgumentException(
                    "service: " + this + " (expected: a service of the namespace " + given + ", which is also given)");
        }
        return given;
    }

    /** Returns the clause for a message about a missing service that names the services of the same name, or an empty string. */
    public static String elsewhere(String service, List<String> namespaces) {
        return namespaces.isEmpty()
                ? ""
                : namespaces.stream()
                        .map(namespace -> namespace + '/' + service)
                        .collect(
                                Collectors.joining(", ", "; a service of that name exists in another namespace: ", ""));
    }

    @Override
    public String toString() {
        return namespace.isEmpty() ? service : namespace + '/' + service;
    }
}
