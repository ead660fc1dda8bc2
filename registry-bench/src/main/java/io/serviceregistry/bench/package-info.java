/**
 * The {@code registry-bench} tool: load tests, and benchmarks against other systems on the same machine.
 *
 * <p>{@link io.serviceregistry.bench.Main} is the entry point. Only the fault tests depend on this module. It runs the nodes as separate processes
 * from their distribution, as an operator would.
 */
@NullMarked
package io.serviceregistry.bench;

import org.jspecify.annotations.NullMarked;
