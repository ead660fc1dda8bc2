/** The read-only mirrors of remote clusters, as readers see them. They are local to each node, and are never written to the Raft log. */
@NullMarked
package io.serviceregistry.node.mirror;

import org.jspecify.annotations.NullMarked;
