/** Batching of lease renewals on every node, and the leader tasks that propose to expire leases and remove critical instances. */
@NullMarked
package io.serviceregistry.node.lease;

import org.jspecify.annotations.NullMarked;
