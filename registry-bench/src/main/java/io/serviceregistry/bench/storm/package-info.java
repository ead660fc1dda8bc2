/**
 * Fault injection (the nemesis, in Jepsen's terms) for processes, disks, clocks and the network. A
 * {@link io.serviceregistry.bench.storm.Kind} injects a fault into a {@link io.serviceregistry.bench.storm.Ground}, and returns an
 * {@link io.serviceregistry.bench.storm.Injury} that heals it. The checkers, not this package, verify the guarantees.
 */
@NullMarked
package io.serviceregistry.bench.storm;

import org.jspecify.annotations.NullMarked;
