/**
 * Consistency checks and cluster-wide values. Each node records state digests, the leader compares them through the log, and a diverged
 * node quarantines itself. The leader also raises the feature level and sets the bootstrap id. The contents of the state are opaque here.
 */
@NullMarked
package io.serviceregistry.node.consistency;

import org.jspecify.annotations.NullMarked;
