/**
 * Benchmarks of the Eureka and Consul APIs under fleets of simulated clients. The load generator sends the same requests as real clients
 * but does not parse most responses, because it shares the machine with the servers.
 */
@NullMarked
package io.serviceregistry.bench.benchmark.compat;

import org.jspecify.annotations.NullMarked;
