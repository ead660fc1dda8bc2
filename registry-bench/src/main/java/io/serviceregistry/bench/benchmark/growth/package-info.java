/** Benchmark of how the cost of one change and one read grows with the size of a service, in each API. */
@NullMarked
package io.serviceregistry.bench.benchmark.growth;

import org.jspecify.annotations.NullMarked;
