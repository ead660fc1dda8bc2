/**
 * The {@code registry-bench} tool: load tests, benchmarks against other systems on the same machine, and fault injection runs whose
 * histories are verified by checkers.
 *
 * <p>{@link io.serviceregistry.bench.Main} is the entry point. No other module depends on this one. It runs the nodes as separate processes
 * from their distribution, as an operator would.
 */
@NullMarked
package io.serviceregistry.bench;

import org.jspecify.annotations.NullMarked;
