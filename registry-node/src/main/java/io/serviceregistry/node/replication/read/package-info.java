/** Linearizable reads: the read barrier on every node, and the leader's side of the Raft ReadIndex protocol. */
@NullMarked
package io.serviceregistry.node.replication.read;

import org.jspecify.annotations.NullMarked;
