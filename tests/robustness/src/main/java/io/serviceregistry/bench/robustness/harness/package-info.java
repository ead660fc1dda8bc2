/** Starts, monitors and tears down the cluster and the workload of a robustness test, for all scenarios. */
@NullMarked
package io.serviceregistry.bench.robustness.harness;

import org.jspecify.annotations.NullMarked;
