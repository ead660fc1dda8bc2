package io.serviceregistry.client.balance;

import java.util.List;

/**
 * A load balancing algorithm that picks one of the candidates for each call. {@link Policies} provides the built-in ones.
 *
 * <p>A policy creates a new {@link Picker} whenever the candidates change. Values that depend on the list, such as the sum of the weights,
 * are thus computed once per list, and a picker never has to detect changes.
 *
 * <p>Implementations must be thread-safe. Several balancers may share a policy, so per-list state belongs in the picker.
 */
@FunctionalInterface
public interface PickPolicy {

    /** Returns a picker for the given candidates. The list is never empty and never changes. */
    Picker over(List<Candidate> candidates);
}
