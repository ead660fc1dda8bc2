/** Benchmark of a registry with a very large number of instances: memory, snapshots, restarts, and the catch-up time of an empty node. */
@NullMarked
package io.serviceregistry.bench.benchmark.size;

import org.jspecify.annotations.NullMarked;
