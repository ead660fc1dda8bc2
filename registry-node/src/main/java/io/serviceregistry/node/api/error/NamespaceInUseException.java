package io.serviceregistry.node.api.error;

import java.util.Optional;

/** Thrown if a remote cluster cannot become the home of a namespace. Nothing was changed. */
public final class NamespaceInUseException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String namespace;

    /** Creates the error. {@code otherHome} is empty if the namespace has data in this cluster. */
    public NamespaceInUseException(String namespace, Optional<String> otherHome) {
        super(
                "the namespace " + namespace
                        + otherHome
                                .map(home -> " already has the home " + home
                                        + "; remove it from the homes of that remote first")
                                .orElse(
                                        " has instances, status overrides, sessions or keys in this cluster; remove them first"),
                null,
                false,
                false);
        this.namespace = namespace;
    }

    public String namespace() {
        return namespace;
    }
}
