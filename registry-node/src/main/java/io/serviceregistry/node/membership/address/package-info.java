/** Discovers the current addresses of the cluster's nodes by gossip, so that nodes can move to other hosts or ports. */
@NullMarked
package io.serviceregistry.node.membership.address;

import org.jspecify.annotations.NullMarked;
