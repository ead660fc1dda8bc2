package io.serviceregistry.bench.robustness.checker.linearizability;

import java.util.List;

/**
 * The sequential specification against which a history is checked for linearizability. States are values: equal states allow the same
 * operations.
 *
 * <p>An operation may involve several independent keys. It is then equivalent to its single-key parts, applied consecutively in any order.
 * An indeterminate operation must involve only one key.
 *
 * @param <S> the type of states
 * @param <O> the type of operations, including their results
 */
public interface SequentialSpecification<S, O> {
    S initial();

    /**
     * Returns the possible states after an operation, or an empty list if its result is impossible in {@code state}.
     *
     * @param byNanos the latest time at which the operation took effect
     */
    List<S> next(S state, O operation, long callNanos, long byNanos);

    /** Splits an operation into single-key parts. A single-key operation is its own only part. */
    List<O> parts(O operation);

    /** Returns true if two single-key operations involve the same key. Otherwise they commute, at least if one of them is indeterminate. */
    boolean sameKey(O one, O other);
}
