/**
 * Health checks that the cluster runs. Each check is owned by one available node, and becomes critical only if a second node confirms the
 * failure. Only changes of check results are written to the Raft log.
 */
@NullMarked
package io.serviceregistry.node.health;

import org.jspecify.annotations.NullMarked;
