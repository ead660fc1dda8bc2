/** Workloads of the robustness tests: clients that write, read, watch and renew leases during faults, and the recorder of their history. */
@NullMarked
package io.serviceregistry.bench.robustness.workload;

import org.jspecify.annotations.NullMarked;
