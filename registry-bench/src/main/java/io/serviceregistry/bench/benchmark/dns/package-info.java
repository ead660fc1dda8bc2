/** Benchmark of the latency and CPU cost of the DNS API at a fixed query rate. */
@NullMarked
package io.serviceregistry.bench.benchmark.dns;

import org.jspecify.annotations.NullMarked;
