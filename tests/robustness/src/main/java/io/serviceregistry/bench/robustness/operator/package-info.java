/**
 * The {@code operator} scenario, which injects the mistakes of people instead of the failures of machines.
 *
 * <p>One thread uses all classes of this package. They throw {@link java.lang.IllegalStateException} if the cluster does not respond as
 * expected in time, and {@code ViolationException} if it violates another guarantee. Either ends the run.
 */
@NullMarked
package io.serviceregistry.bench.robustness.operator;

import org.jspecify.annotations.NullMarked;
