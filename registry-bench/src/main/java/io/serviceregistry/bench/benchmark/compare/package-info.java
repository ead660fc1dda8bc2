/**
 * Benchmarks that compare the registry with other systems. Each system runs as three processes on one machine, and they are measured
 * alternately with the same client stack and workload.
 *
 * <p>The main baseline is etcd, where a registration is a lease with an attached key. Consul is compared through its HTTP API.
 */
@NullMarked
package io.serviceregistry.bench.benchmark.compare;

import org.jspecify.annotations.NullMarked;
