/** Benchmark of the cost of running health checks, either on the nodes of a cluster or on one agent. */
@NullMarked
package io.serviceregistry.bench.benchmark.health;

import org.jspecify.annotations.NullMarked;
