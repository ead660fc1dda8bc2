/**
 * Benchmarks of the cost of TLS and access control, and of how well limits protect other clients. Results are ratios of interleaved runs on
 * clusters that this package starts on loopback. It cannot be pointed at any other address.
 */
@NullMarked
package io.serviceregistry.bench.benchmark.security;

import org.jspecify.annotations.NullMarked;
