/**
 * Log replication independent of the Raft library: the interfaces to Raft and to other nodes, applying entries, and publishing views. The
 * write path and linearizable reads are in the subpackages.
 */
@NullMarked
package io.serviceregistry.node.replication;

import org.jspecify.annotations.NullMarked;
