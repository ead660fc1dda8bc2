/**
 * Benchmarks of propagation latency: the time from a registration call, a lease expiry or the readiness of a Kubernetes pod until watches
 * and reads on each node reflect it.
 *
 * <p>The writer, watches and readers run in one process and share one monotonic clock, so their timestamps are comparable. Calls are made
 * at a fixed rate far below the registry's capacity, so the results do not include queueing.
 */
@NullMarked
package io.serviceregistry.bench.benchmark.visibility;

import org.jspecify.annotations.NullMarked;
