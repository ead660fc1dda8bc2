/** Benchmark of each feature through each interface, in a small and a large registry, beside Consul. */
@NullMarked
package io.serviceregistry.bench.benchmark.features;

import org.jspecify.annotations.NullMarked;
