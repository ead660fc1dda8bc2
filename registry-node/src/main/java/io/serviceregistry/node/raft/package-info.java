/**
 * The adapter to Apache Ratis: proposes and applies log entries, exposes the Raft state, configures Ratis, and takes snapshots. Only this
 * package and its subpackages depend on Ratis. They contain no logic about leases or instances.
 *
 * <p>docs/internals/ratis.md lists the defects of Ratis with their workarounds, and the in-process calls that bypass the interceptors of
 * the Raft port. Add every new defect or call there.
 */
@NullMarked
package io.serviceregistry.node.raft;

import org.jspecify.annotations.NullMarked;
