/** Benchmark of how the cost of daily work grows with the size of the whole registry. */
@NullMarked
package io.serviceregistry.bench.benchmark.scaling;

import org.jspecify.annotations.NullMarked;
