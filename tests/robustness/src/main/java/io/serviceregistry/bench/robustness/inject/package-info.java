/**
 * Fault injection (the nemesis, in Jepsen's terms) for processes, disks, clocks and the network. A
 * {@link io.serviceregistry.bench.robustness.inject.FaultType} injects a fault into a {@link io.serviceregistry.bench.robustness.inject.FaultTargetCluster}, and returns an
 * {@link io.serviceregistry.bench.robustness.inject.InjectedFault} that heals it. The checkers, not this package, verify the guarantees.
 */
@NullMarked
package io.serviceregistry.bench.robustness.inject;

import org.jspecify.annotations.NullMarked;
