/**
 * Deterministic simulation of whole clusters, in one thread and in virtual time. It runs the real state machine, write path, lease expiry
 * and read barrier over a simulated Raft log and network, injects faults from a seed, and checks invariants continuously.
 */
@NullMarked
package io.serviceregistry.node.sim;

import org.jspecify.annotations.NullMarked;
