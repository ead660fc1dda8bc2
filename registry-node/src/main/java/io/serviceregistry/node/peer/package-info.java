/**
 * Node-to-node communication over gRPC: writes and reads that are forwarded to the leader, state digests, membership, addresses and health
 * checks. Raft uses a separate port and protocol.
 */
@NullMarked
package io.serviceregistry.node.peer;

import org.jspecify.annotations.NullMarked;
