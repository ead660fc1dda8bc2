/**
 * What benchmarks and fault runs add to the test kit's node processes: TLS and tokens, network namespaces, clock and
 * disk faults, and finding the leader.
 */
@NullMarked
package io.serviceregistry.bench.cluster;

import org.jspecify.annotations.NullMarked;
