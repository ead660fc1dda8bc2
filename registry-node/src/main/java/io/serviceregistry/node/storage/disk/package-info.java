/**
 * Monitors the latency of this node's disk writes, and decides when to transfer leadership away from a slow disk and when to stop the node.
 * The Raft adapter supplies the measurements through an interface.
 */
@NullMarked
package io.serviceregistry.node.storage.disk;

import org.jspecify.annotations.NullMarked;
