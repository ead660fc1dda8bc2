package io.serviceregistry.node.api.view;

import io.serviceregistry.node.core.catalog.InstanceKey;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Thrown if a requested instance is not registered. Like a successful read, it can identify the state that was read. */
public final class NoSuchInstanceException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient @Nullable AuthorizedReadView from;

    /** Creates an exception that refers to no particular catalog view. */
    public NoSuchInstanceException(InstanceKey key) {
        this(key, null);
    }

    /**
     * @param from the catalog view that does not contain the instance
     */
    public NoSuchInstanceException(InstanceKey key, @Nullable AuthorizedReadView from) {
        super("no instance " + key, null, false, false);
        this.from = from;
    }

    /** Returns the catalog view that did not contain the instance, if known. */
    public Optional<AuthorizedReadView> from() {
        return Optional.ofNullable(from);
    }
}
