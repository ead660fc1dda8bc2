/** Starts, monitors and tears down the cluster and the workload of a robustness test, and builds its report. */
@NullMarked
package io.serviceregistry.bench.robustness.harness;

import org.jspecify.annotations.NullMarked;
