/**
 * Cluster membership: bootstrapping a cluster, and adding, removing and replacing members. Decides whether a node belongs to the cluster
 * before it has a Raft log, and ensures that a node that lost its disk does not vote until it is added again. Does not depend on the Raft
 * implementation.
 */
@NullMarked
package io.serviceregistry.node.membership;

import org.jspecify.annotations.NullMarked;
