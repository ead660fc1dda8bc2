/**
 * Test cluster support shared by benchmarks and robustness tests, on top of the test kit's node processes: TLS and tokens, leader
 * discovery, network namespaces and slow links, process statistics, and clients that keep instances registered.
 */
@NullMarked
package io.serviceregistry.bench.cluster;

import org.jspecify.annotations.NullMarked;
