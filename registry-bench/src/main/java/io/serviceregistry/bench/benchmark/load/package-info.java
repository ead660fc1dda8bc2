/** The {@code load} command, which runs one workload against an existing cluster. */
@NullMarked
package io.serviceregistry.bench.benchmark.load;

import org.jspecify.annotations.NullMarked;
