/**
 * Robustness test scenarios in the style of Jepsen. Each runs a real cluster of processes under load, injects faults, and verifies the
 * guarantees, mostly by running the checkers on the recorded client history.
 *
 * <p>{@link io.serviceregistry.bench.robustness.scenario.FaultScheduleRunner} injects the faults of a {@link io.serviceregistry.bench.robustness.harness.FaultSchedule} into the
 * cluster that a {@link io.serviceregistry.bench.robustness.harness.FaultTestSettings} describes. The workload has dedicated connections to each node, so that a
 * faulty node keeps receiving requests. Auto-renewed leases use the client library, as applications do.
 */
@NullMarked
package io.serviceregistry.bench.robustness.scenario;

import org.jspecify.annotations.NullMarked;
