package io.serviceregistry.client.internal.call;

import io.serviceregistry.client.RegistryException;
import java.util.Optional;

/**
 * Supplies a registration or a watch with the dependencies of the cluster that serves its namespace. The defaults never change the cluster.
 * Confined to the thread of its user. No method blocks.
 */
@FunctionalInterface
public interface HomeRoute<T> {

    /** Returns the dependencies of the cluster in use. */
    T current();

    /** Switches to the home that the client currently knows, and returns true if that is another cluster. */
    default boolean refresh() {
        return false;
    }

    /**
     * Switches to the cluster that a WRONG_CLUSTER error names. If that is impossible, returns the reason and starts over at the cluster
     * that the client was configured with.
     */
    default Optional<RegistryException> follow(RegistryException redirect) {
        return Optional.of(redirect);
    }

    /** Records that the cluster in use has accepted a request, so that a later redirect to an earlier cluster is no loop. */
    default void onAccepted() {}
}
