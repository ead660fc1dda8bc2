/** The soak benchmark, which runs the clients of the benchmarks on the monitored clusters of the fault runs to find leaks. */
@NullMarked
package io.serviceregistry.bench.soak;

import org.jspecify.annotations.NullMarked;
