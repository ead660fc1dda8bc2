package io.serviceregistry.client.balance;

import io.serviceregistry.client.Instance;
import java.util.List;

/**
 * A filter in the pipeline of a {@link Balancer}. Each stage receives the instances that the previous stage kept.
 *
 * <p>A stage does not run for every call, but only if the snapshot or the {@link #epoch} of any stage has changed. A balancer runs its
 * stages on the calling threads, one thread at a time. Implementations must be thread-safe.
 */
@FunctionalInterface
public interface Stage {

    /** Returns the subset of the instances that may be called, with the reason. An empty input yields an empty selection. */
    Selection select(List<Instance> instances);

    /**
     * Returns a counter that increases whenever {@link #select} may return a different result for the same input, and never decreases. It
     * is read before every call, so it must be fast. The default of 0 suits a stateless stage.
     */
    default long epoch() {
        return 0;
    }
}
