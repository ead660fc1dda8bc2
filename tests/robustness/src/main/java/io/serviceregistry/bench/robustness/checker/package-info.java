/**
 * Checkers for a recorded history. They compare responses, leases and watches with a replay of the Raft log on a model of the registry,
 * search for a linearization of the responses alone, and compare the state digests of the nodes.
 *
 * <p>The checkers are independent of processes and fault injection: a violation is a statement about the history only.
 */
@NullMarked
package io.serviceregistry.bench.robustness.checker;

import org.jspecify.annotations.NullMarked;
