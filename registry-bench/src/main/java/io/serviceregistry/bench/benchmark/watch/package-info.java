/** Benchmarks of fan-out: the cost and notification latency of many watches or xDS clients of one service on one node. */
@NullMarked
package io.serviceregistry.bench.benchmark.watch;

import org.jspecify.annotations.NullMarked;
